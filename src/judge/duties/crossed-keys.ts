/**
 * Finds a deadlock of a lock that consists of several keys: c1 has `orders` and waits for `stock`,
 * while c2 has `stock` and waits for `orders`. It ends with their leases, so it is no stall. The
 * test watches only one of the keys, and the replies therefore serve as the evidence.
 */

import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import { span } from '../../model/phrases.ts';
import { leastRemaining } from '../../model/tolerances.ts';
import { type Accusation, exchangeLine } from './proof.ts';

/** A waiter that keeps one key while it is refused another. */
interface PartialGrant {
  readonly turn: Turn;
  readonly grant: Exchange;
  readonly lastRefusal: Exchange;
}

const keyOf = ({ keys }: Exchange): string | undefined =>
  keys?.length === 1 ? keys[0] : undefined;

const partialGrantsOf = (
  turn: Turn,
  askShapes: ReadonlySet<string>,
  run: RunState,
): PartialGrant[] => {
  const queries = run.traffic
    .lockQueriesOf(turn.process, turn.from, turn.entered?.at ?? turn.to)
    .filter(keyOf);
  const isRefusal = ({ shape, reply }: Exchange): boolean =>
    askShapes.has(shape) && reply?.refused === true;
  return queries.flatMap((grant, index) => {
    if (!askShapes.has(grant.shape) || !grant.reply || grant.reply.error || grant.reply.refused) {
      return [];
    }
    // Any other query may give the key back, or complete the lock.
    const later = queries.slice(index + 1);
    const end = later.findIndex((query) => !isRefusal(query) || keyOf(query) === keyOf(grant));
    const lastRefusal = (end < 0 ? later : later.slice(0, end)).at(-1);
    return lastRefusal ? { turn, grant, lastRefusal } : [];
  });
};

const needs = ({ lastRefusal }: PartialGrant, { grant }: PartialGrant): boolean =>
  keyOf(lastRefusal) === keyOf(grant) && lastRefusal.node === grant.node;

export function* takeKeysInOrder(run: RunState): Generator<Accusation> {
  const { lease } = run.lock;
  if (lease === undefined) return;
  const askShapes = new Set(
    run.traffic.all.filter((query) => isFor('ask', query)).map(({ shape }) => shape),
  );
  const partialGrants = run.turns.all
    .flatMap((turn) => partialGrantsOf(turn, askShapes, run))
    .filter(({ grant, lastRefusal }) => lastRefusal.at - grant.at > leastRemaining(lease));
  for (const [index, one] of partialGrants.entries()) {
    for (const other of partialGrants.slice(index + 1)) {
      const isPair = one.turn.process !== other.turn.process;
      if (!isPair || !needs(one, other) || !needs(other, one)) continue;
      const from = Math.max(one.grant.at, other.grant.at);
      const to = Math.min(one.lastRefusal.at, other.lastRefusal.at);
      if (to - from <= leastRemaining(lease)) continue;
      yield {
        name: 'liveness:deadlock',
        contenders: [one.turn.asker, other.turn.asker],
        key: one.turn.key,
        text: `${one.turn.asker} and ${other.turn.asker} waited for each other for ${span(from, to)}. Each kept a key that the other needed.`,
        advice: 'Take the keys in the same order in every caller, or all of them in one script.',
        proof: [one, other].flatMap(({ grant, lastRefusal }) => [
          exchangeLine(grant, 'and it keeps that key'),
          exchangeLine(lastRefusal, 'and it still waits'),
        ]),
      };
    }
  }
}
