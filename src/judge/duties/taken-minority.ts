/**
 * Finds a lock on independent servers whose attempt waits for a server that another contender has,
 * instead of going on to the next. Two contenders that each have one server then keep each other
 * and everybody else out, although a majority is free.
 */

import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import { fullTimes, stallsOutside } from '../../history/waits.ts';
import { list, span } from '../../model/phrases.ts';
import { leastRemaining, REACTION_TIME } from '../../model/tolerances.ts';
import { type Accusation, askLine, exchangeLine } from './proof.ts';
import { FEWEST_FAILURES } from './unused-majority.ts';

interface StuckAttempt {
  readonly turn: Turn;
  readonly refusal: Exchange;
  /** The servers that it has not asked, and that were free and reachable throughout. */
  readonly unasked: readonly string[];
}

/** Empty unless the attempt asked no further server after a refusal, and could have won there. */
const stuckAttemptOf = (turn: Turn, run: RunState): StuckAttempt[] => {
  const { process, key, from, to, entered, died } = turn;
  const { traffic, entries, servers, faults, pauses } = run;
  if (entered || died || to > entries.end) return [];
  const asks = traffic.lockQueriesOf(process, from, to).filter((query) => isFor('ask', query));
  const refusal = asks.find(
    ({ node, meaning }) => node === asks.at(-1)?.node && meaning?.outcome === 'refused',
  );
  if (!refusal?.reply) return [];
  const waited = to - refusal.reply.at - pauses.timePausedWithProxy(process, refusal.at, to);
  if (waited < Math.max(leastRemaining(REACTION_TIME), (to - from) / 2)) return [];
  const unusable = [
    ...asks.map(({ node }) => node),
    ...entries.ofKey(key, refusal.at, to).map(({ node }) => node),
    ...faults.disturbing(process, 'servers', from, to).flatMap((fault) => servers.hitBy(fault)),
  ];
  const unasked = servers.nodes.filter((node) => !unusable.includes(node));
  const granting = asks
    .filter(({ meaning }) => meaning?.outcome === 'done')
    .map(({ node }) => node);
  const couldHaveWon = new Set([...unasked, ...granting]).size >= servers.grantsNeeded;
  return unasked.length > 0 && couldHaveWon ? [{ turn, refusal, unasked }] : [];
};

export function* skipTakenServers(run: RunState): Generator<Accusation> {
  if (!run.servers.areIndependent) return;
  const held = () => fullTimes(run, ({ to }) => to);
  for (const { from, to, turns } of stallsOutside(held, run)) {
    const attempts = turns.filter((turn) => turn.from >= from && turn.to <= to);
    const stuck = attempts.flatMap((turn) => stuckAttemptOf(turn, run));
    const [first] = stuck;
    if (!first || stuck.length < FEWEST_FAILURES || 2 * stuck.length <= attempts.length) continue;
    const { turn, refusal, unasked } = first;
    yield {
      name: 'liveness:unused-majority',
      title: 'An attempt spends its wait on one taken server, although a majority is free',
      contenders: [turn.asker],
      key: turn.key,
      text: `Nobody got the lock for ${span(from, to)}. ${stuck.length} attempts of ${turn.asker} waited for a server that another instance had, and gave up without asking the free ones, such as ${list(unasked)}.`,
      advice:
        'Count a refusal as one lost vote, and go on to the next server at once. Wait only between two attempts.',
      proof: [
        ...askLine(turn),
        exchangeLine(
          refusal,
          `which is a refusal, and it asks no other in ${span(refusal.at, turn.to)}`,
        ),
      ],
    };
  }
}
