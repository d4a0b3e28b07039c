/**
 * Finds a lock on independent servers whose attempt waits for a server that another contender has,
 * instead of going on to the next. The key of a contender that has died or is held up then keeps
 * everybody out, although a majority is free. So do two contenders that each have one server.
 */

import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import { fullTimes, stallsOutside } from '../../history/waits.ts';
import { list, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { leastRemaining, REACTION_TIME } from '../../model/tolerances.ts';
import { type Accusation, askLine, exchangeLine } from './proof.ts';
import { FEWEST_FAILURES } from './unused-majority.ts';

interface StuckAttempt {
  readonly turn: Turn;
  readonly refusal: Exchange;
  /** The servers that it has not asked, and that were free and reachable throughout. */
  readonly unasked: readonly string[];
  /** The key in its way was not about to become a grant, since its owner had stopped asking. */
  readonly isBlockerIdle: boolean;
}

/** The longest time in which the process neither sent nor awaited a query, nor was paused. */
const longestSleep = ({ process, to }: Turn, since: Nanos, run: RunState): Nanos => {
  const sent = run.traffic.sentBy(process, since, to);
  let idleSince = since;
  let longest = 0;
  for (const { at, reply } of [...sent, { at: to, reply: undefined }]) {
    const pausedFor = run.pauses.timePausedWithProxy(process, idleSince, at);
    longest = Math.max(longest, at - idleSince - pausedFor);
    idleSince = Math.max(idleSince, reply?.at ?? to);
  }
  return longest;
};

/** Empty unless the attempt asked no further server after a refusal, and could have won there. */
const stuckAttemptOf = (turn: Turn, run: RunState): StuckAttempt[] => {
  const { process, key, from, to, entered, died } = turn;
  const { traffic, entries, servers, faults } = run;
  if (entered || died || to > entries.end || to - from < leastRemaining(REACTION_TIME)) return [];
  const asks = traffic.lockQueriesOf(process, from, to).filter((query) => isFor('ask', query));
  const refusal = asks.find(
    ({ node, meaning }) => node === asks.at(-1)?.node && meaning?.outcome === 'refused',
  );
  if (!refusal?.reply) return [];
  // A lock may give each server a small share of its wait.
  const sleep = longestSleep(turn, refusal.at, run);
  if (sleep < Math.max(leastRemaining(REACTION_TIME), (to - from) / 3)) return [];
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
  if (unasked.length === 0 || !couldHaveWon) return [];
  const blocker = entries.ofKey(key, refusal.reply.at).find(({ node }) => node === refusal.node);
  const isBlockerIdle =
    blocker?.owner !== undefined &&
    run.turns.ofOwner(blocker, blocker.created.earliestAt).every(({ entered }) => !entered) &&
    !traffic
      .lockQueriesOf(blocker.owner, refusal.at, to)
      .some(({ meaning }) => meaning?.purpose === 'ask' && meaning.outcome === 'done');
  return [{ turn, refusal, unasked, isBlockerIdle }];
};

/** Among contenders that all go on asking, only a lasting pattern of such attempts is a proof. */
const livelockedAttempts = (run: RunState): StuckAttempt[] =>
  stallsOutside(() => fullTimes(run, ({ to }) => to), run).flatMap(({ from, to, turns }) => {
    const attempts = turns.filter((turn) => turn.from >= from && turn.to <= to);
    const stuck = attempts.flatMap((turn) => stuckAttemptOf(turn, run));
    return stuck.length >= FEWEST_FAILURES && 2 * stuck.length > attempts.length ? stuck : [];
  });

export function* skipTakenServers(run: RunState): Generator<Accusation> {
  if (!run.servers.areIndependent) return;
  const behindIdleKeys = run.turns.all
    .flatMap((turn) => stuckAttemptOf(turn, run))
    .filter(({ isBlockerIdle }) => isBlockerIdle);
  for (const { turn, refusal, unasked } of [...behindIdleKeys, ...livelockedAttempts(run)]) {
    yield {
      name: 'liveness:unused-majority',
      title: 'An attempt spends its wait on one taken server, although a majority is free',
      contenders: [turn.asker],
      key: turn.key,
      text: `${turn.asker} waited ${span(refusal.at, turn.to)} for ${refusal.node}, where another instance had the key, and then gave up. It did not ask ${list(unasked)}, which were free.`,
      advice:
        'Count a refusal as one lost vote, and go on to the next server at once. Wait only between two attempts.',
      proof: [...askLine(turn), exchangeLine(refusal, 'which is a refusal')],
    };
  }
}
