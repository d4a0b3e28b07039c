/**
 * A history of many turns in which a number of contenders wait inside acquire all the time, as at a
 * lock that queues.
 */
import { HistoryBuilder, KEY } from '../../src/history/history-builder.fixture.ts';
import { randomFrom } from '../../src/model/random.ts';

interface Contention {
  readonly turns: number;
  /** How many wait at once. */
  readonly waiting: number;
  /** The last to enter does so while the one before is inside. */
  readonly overlap: boolean;
}

export const contendedHistory = ({ turns, waiting, overlap }: Contention): HistoryBuilder => {
  const random = randomFrom('contended', turns, waiting);
  const story = new HistoryBuilder({ ttl: null });
  const queue: { readonly name: string; readonly op: number }[] = [];
  const joins = (name: string): void =>
    void queue.push({ name, op: story.invoke(name, 'acquire') });
  for (let index = 1; index <= waiting; index += 1) joins(`c${index}`);
  const enters = () => {
    const [next] = queue.splice(Math.floor(random() * queue.length), 1);
    if (!next) throw new Error('nobody waits');
    const { name, op } = next;
    story
      .line(name, { type: 'ok', op, f: 'acquire', key: KEY })
      .line(name, { type: 'enter', op, key: KEY });
    return next;
  };
  const leaves = ({ name, op }: { readonly name: string; readonly op: number }): void => {
    story.line(name, { type: 'exit', op, key: KEY });
    const release = story.invoke(name, 'release');
    story.line(name, { type: 'ok', op: release, f: 'release', key: KEY });
  };
  let inside = enters();
  for (let turn = 1; turn < turns; turn += 1) {
    const early = overlap && turn === turns - 1 ? enters() : undefined;
    leaves(inside);
    joins(inside.name);
    inside = early ?? enters();
  }
  leaves(inside);
  // Whoever still waits is refused.
  for (const { name, op } of queue) {
    story.line(name, { type: 'fail', op, f: 'acquire', key: KEY, reason: 'held by another' });
  }
  return story;
};
