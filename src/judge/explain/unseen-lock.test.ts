/** Verdicts and reasons when servers are killed under a lock that none of them shows. */
import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { missedInWords, RECOVERY } from '../../history/recovery.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { Milestone } from '../../model/stored/conductor-lines.ts';
import { checkHistory } from '../check-history.ts';

class Run extends HistoryBuilder {
  constructor() {
    super({ ttl: null, nodes: ['a', 'b', 'c'], topology: 'other' });
    this.holds('c1').waits('c2').exitAndRelease('c1');
  }

  holds(contender: string): this {
    return this.wait(10).acquireAndEnter(contender, { nodes: [] }).wait(10);
  }

  /** The program is still inside its attempt, and a server answers a knock. */
  waits(contender: string): this {
    const op = this.wait(10).invoke(contender, 'acquire');
    const answers = [{ node: 'b', said: 'refused', at: this.now }] as const;
    return this.line(contender, {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: '',
      waits: true,
      answers,
    });
  }

  down(step: string, ...nodes: string[]): this {
    return this.fault(step, 'inject', { nodes }).fault(step, 'proved', { nodes }).wait(10);
  }

  up(step: string, ...nodes: string[]): this {
    return this.fault(step, 'heal', { nodes }).fault(step, 'healed', { nodes }).wait(10);
  }

  milestone(step: string, what: Milestone['what'], detail = ''): this {
    return this.line('nemesis', { type: 'milestone', step, what, detail });
  }

  async judged(
    lease: Pick<Begin, 'session' | 'renewed'> = { session: 20_000, renewed: true },
  ): Promise<string> {
    const [first, ...events] = this.finish();
    const begin = {
      ...first,
      keys: [],
      unseen: true,
      coverage: { faultsMeetLiveLock: ['crash'] },
      ...lease,
    } as HistoryEvent;
    const { verdict, outcome, doubts } = await checkHistory(bytesOf([begin, ...events]));
    return [verdict, ...outcome, ...doubts].join(' ');
  }
}

const crashed = (): Run => new Run().holds('c1').down('crash', 'a');
const nextHolder = (run: Run, after: number): Promise<string> =>
  run.exitAndRelease('c1').wait(after).holds('c2').exitAndRelease('c2').judged();

it('passes only if clients have shown that the servers were ready', async () => {
  expect(await nextHolder(crashed().waits('c2'), 100)).toMatch(
    /^holds .*The lock was held when a went down/,
  );
  expect(await nextHolder(crashed().refused('c2').waits('c2'), 5_000)).toMatch(/^holds/);
  expect(await nextHolder(crashed().waits('c2'), 5_000)).toMatch(
    /^inconclusive .*nothing showed that the servers were ready/,
  );
  expect(await nextHolder(crashed().refused('c2').up('crash', 'a').waits('c2'), 5_000)).toMatch(
    /^inconclusive/,
  );
});

it('passes if the last server granted nothing, and says what that leaves open', async () => {
  const run = new Run()
    .down('alone', 'b', 'c')
    .milestone('crash', 'refused')
    .down('crash', 'a')
    .up('alone', 'b', 'c')
    .holds('c1');
  expect(await nextHolder(run, 100)).toMatch(
    /^holds .*a granted nothing .* may never have been the last one/,
  );
});

it('warns if the last server granted the lock, though no two holders met', async () => {
  const run = new Run()
    .down('alone', 'b', 'c')
    .holds('c1')
    .down('crash', 'a')
    .up('alone', 'b', 'c')
    .waits('c2');
  expect(await nextHolder(run, 100)).toMatch(
    /^holds .*a granted the lock while the other servers were down/,
  );
});

it.each([
  ['b and c went on. Afterwards the lock was free', crashed()],
  ['and came back. Afterwards the lock was free', crashed().up('crash', 'a')],
  ['or its lease ended without a renewal', crashed().wait(19_000)],
  [
    'Only a ran when c1 got the lock',
    new Run().down('alone', 'b', 'c').holds('c1').down('crash', 'a').up('alone', 'b', 'c'),
  ],
  ['The two grants came within', new Run().holds('c1')],
])('explains two holders: %s', async (why, run) => {
  expect(await run.holds('c2').exitAndRelease('c2').exitAndRelease('c1').judged()).toMatch(
    new RegExp(`^violated .*${why}`),
  );
});

const stuck = (run: Run): Run =>
  run
    .wait(12_000)
    .waits('c2')
    .milestone(RECOVERY, 'missed', missedInWords({ seen: 0, wanted: 2, within: 12_000 }));

it('is unavailable if the next turn never comes because the lock does not recover', async () => {
  expect(
    await stuck(
      crashed().exitAndRelease('c1').up('crash', 'a').milestone('works-b', 'missed'),
    ).judged(),
  ).toMatch(/^unavailable/);
});

it('excuses the lock of a dead holder for one lease, and not for ever', async () => {
  const dead = (): Run => stuck(crashed().up('crash', 'a').kill('c1').death('c1'));
  expect(await dead().judged()).toMatch(/^inconclusive .*may have left its key/);
  expect(await dead().judged({})).toMatch(/^unavailable/);
});
