/**
 * Explains why nobody had a Redlock for a long time. For example, two of five servers are down, two
 * grant the lock, and one refuses it. Neither answer has a majority, and the attempt waits for the
 * dead servers instead of trying again.
 */

import { isFor } from '../../../history/meaning.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { TimeSpan } from '../../../history/time-span.ts';
import type { Turn } from '../../../history/turn.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { list, span } from '../../../model/phrases.ts';

const undecidedVoteOf = (turn: Turn, { from, to }: TimeSpan, run: RunState): string | undefined => {
  const { nodes, grantsNeeded } = run.servers;
  const middle = (from + to) / 2;
  const asks = run.traffic
    .lockQueriesOf(turn.process, turn.from, to)
    .filter((query) => isFor('ask', query));
  const earlier = asks.filter(({ at }) => at < middle);
  const askedAt = earlier.at(-1)?.at ?? to;
  const nextAt = asks.find(({ at }) => at >= middle)?.at ?? Math.min(turn.to, to);
  if (nextAt - Math.max(askedAt, from) < (to - from) / 2) return undefined;
  const silent = run.faults
    .disturbing(turn.process, 'servers', askedAt, nextAt)
    .filter(({ kind, healAt }) => effectsOf(kind).silencesNode && healAt >= nextAt)
    .flatMap((fault) => fault.nodes);
  const votes = nodes
    .filter((node) => !silent.includes(node))
    .map((node) => earlier.findLast((query) => query.node === node)?.meaning?.outcome);
  const grants = votes.filter((outcome) => outcome === 'done').length;
  const refusals = votes.filter((outcome) => outcome === 'refused').length;
  const isUndecided = grants < grantsNeeded && nodes.length - refusals >= grantsNeeded;
  return isUndecided && grants + refusals === votes.length && votes.length >= grantsNeeded
    ? `${turn.asker} had ${grants} of the ${grantsNeeded} votes that it needs, and did not ask again for ${span(askedAt, nextAt)}, while ${list(silent)} did not answer. Give each query a timeout that is far below the lease.`
    : undefined;
};

/** Undefined unless an attempt has spent most of this time in that way. */
export const undecidedVoteIn = (wait: TimeSpan, run: RunState): string | undefined => {
  const middle = (wait.from + wait.to) / 2;
  return run.turns.all
    .filter(
      ({ asked, from, to, entered }) => asked && from < middle && (entered?.at ?? to) > middle,
    )
    .flatMap((turn) => undecidedVoteOf(turn, wait, run) ?? [])[0];
};
