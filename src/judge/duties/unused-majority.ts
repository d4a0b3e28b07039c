/**
 * Explains a stall of a lock on independent servers, such as Redlock, while a minority of them is
 * down, frozen or out of reach. Such a lock must go on with the others. It fails to do so if:
 *
 * - an attempt waits for the silent servers until the grants of the majority have expired;
 * - the servers that are up split their votes, and an attempt waits for the silent servers to
 *   decide;
 * - the error of one server ends the whole attempt;
 * - an attempt waits for a silent server before it asks any for the lock, as a health check does.
 *
 * taken-minority.ts has the rule for a minority that answers, but has another's key.
 */

import { type Entry, storesOf } from '../../history/entries.ts';
import type { FaultSpan } from '../../history/fault-spans.ts';
import { settledAt } from '../../history/inferred/attempts.ts';
import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Turn } from '../../history/turn.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import { list, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { BACKOFF, leastRemaining, REACTION_TIME } from '../../model/tolerances.ts';
import { type Accusation, askLine, changeLine, exchangeLine, faultLine } from './proof.ts';

/** Fewer failed attempts than this may be a client that has yet to notice the outage. */
export const FEWEST_FAILURES = 3;

/** A time in which nothing hindered a process but a minority of silent servers. */
interface MinorityOutage extends TimeSpan {
  readonly process: string;
  readonly faults: readonly FaultSpan[];
  readonly silent: readonly string[];
}

const outageOf = (
  process: string,
  { from, to }: TimeSpan,
  run: RunState,
): MinorityOutage | undefined => {
  const faults = run.faults.disturbing(process, 'servers', from, to);
  const silent = [...new Set(faults.flatMap(({ nodes }) => nodes))];
  const { nodes, grantsNeeded } = run.servers;
  const isOutage = faults.every(
    ({ kind }) => effectsOf(kind).silencesNode || effectsOf(kind).losesQueries,
  );
  return isOutage && silent.length > 0 && nodes.length - silent.length >= grantsNeeded
    ? { process, faults, silent, from, to }
    : undefined;
};

/** Whether the query that created this entry was answered at once, and the entry later expired. */
const wasLeftToExpire = ({ created, ended }: Entry): boolean => {
  const { exchange } = created;
  const isPrompt = exchange?.reply !== undefined && exchange.reply.at - exchange.at < REACTION_TIME;
  return isPrompt && ended?.what === 'expired';
};

/** A majority granted the lock at once, and the attempt waited until those grants had expired. */
const unusedMajorityOf = (turn: Turn, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered, to } = turn;
  const waitedUntil = entered?.at ?? to;
  const expiredGrants = run.entries
    .ofKey(key, from, waitedUntil)
    .filter((entry) => entry.owner === process && entry.from >= from && entry.to < waitedUntil)
    .filter(wasLeftToExpire);
  const grantsAtTimeOf = (first: Entry): Entry[] =>
    expiredGrants.filter((entry) => Math.abs(entry.from - first.from) < REACTION_TIME);
  const grants = expiredGrants
    .map(grantsAtTimeOf)
    .find((simultaneousGrants) => storesOf(simultaneousGrants).size >= run.servers.grantsNeeded);
  const [grant] = grants ?? [];
  if (!grants || !grant?.ended || !run.stallWaits.gaveUpOn(process, grant.from)) return undefined;
  const outage = outageOf(process, grant, run);
  const wasRunning = run.pauses.timePausedWithProxy(process, grant.from, grant.to) < REACTION_TIME;
  if (!outage || !wasRunning || grants.some(({ node }) => outage.silent.includes(node)))
    return undefined;
  const { faults, silent } = outage;
  return {
    name: 'liveness:unused-majority',
    contenders: [asker],
    key,
    text: `${asker} had the grants of a majority for ${span(grant.from, grant.to)}, and let them expire without entering, while ${list(silent)} did not answer.`,
    proof: [
      ...faults.map(faultLine),
      ...grants.map(({ created }) => changeLine(created)),
      changeLine(grant.ended, `and ${asker} has not entered`),
    ],
  };
};

/**
 * The outage in which nobody got the lock until the test gave up. It begins a moment after the last
 * hold, or after the last start or end of a fault, and must be longer than a waiter may sleep.
 */
const stalledOutageOf = (
  process: string,
  gaveUpAt: Nanos,
  run: RunState,
): MinorityOutage | undefined => {
  const holds = run.turns.held.filter(({ entered }) => entered.at < gaveUpAt);
  const faultChanges = run.faults.all.flatMap(({ provedAt, healedAt }) => [provedAt, healedAt]);
  const from =
    REACTION_TIME +
    Math.max(
      holds.reduce((latest, { exited }) => Math.max(latest, exited?.at ?? gaveUpAt), 0),
      ...faultChanges.filter((at) => at < gaveUpAt),
    );
  return gaveUpAt - from > BACKOFF ? outageOf(process, { from, to: gaveUpAt }, run) : undefined;
};

/**
 * The lock had become free on the servers that were up, and the attempt still waited for the
 * replies of the silent ones.
 */
const waitsForSilentServers = (
  { process, faults, silent, to }: MinorityOutage,
  run: RunState,
): Accusation | undefined => {
  const turn = run.turns
    .ofProcess(process, to, to)
    .find(({ asked, entered }) => asked && (entered?.at ?? to) >= to);
  if (!turn) return undefined;
  const sent = run.traffic.lockQueriesOf(process, turn.from, to);
  const lastQueryToEachNode = [...new Map(sent.map((query) => [query.node, query])).values()];
  const pending = lastQueryToEachNode.filter((query) => settledAt(query, run.traffic) > to);
  const lastAt = sent.at(-1)?.at ?? to;
  const isFree = run.entries
    .ofKey(turn.key, to - BACKOFF, to)
    .every(({ node }) => silent.includes(node));
  const waitsOnlyForSilent =
    pending.length > 0 && pending.every(({ node }) => silent.includes(node));
  if (!waitsOnlyForSilent || !isFree || to - lastAt < run.lock.longestWait) return undefined;
  return {
    name: 'liveness:unused-majority',
    title:
      'An attempt waits for the silent servers without a time limit, although a majority is up',
    contenders: [turn.asker],
    key: turn.key,
    text: `${turn.asker} waited for ${list(pending.map(({ node }) => node))} for ${span(lastAt, to)}, and did not ask again, although the lock had become free on all servers that were up.`,
    advice:
      'Give each request a timeout that is far below the lease, and count a timeout as a refusal.',
    proof: [...faults.map(faultLine), ...lastQueryToEachNode.map((query) => exchangeLine(query))],
  };
};

/** What a process asked of the servers within some time, and what the live ones answered. */
interface Votes {
  readonly triedSilentNode: boolean;
  readonly didLiveNodesAccept: boolean;
  readonly liveNodesAsked: number;
  readonly grants: number;
  readonly duration: Nanos;
}

const votesIn = (
  { from, to }: TimeSpan,
  { process, silent }: Pick<MinorityOutage, 'process' | 'silent'>,
  { traffic }: RunState,
): Votes => {
  const contacts = [
    ...traffic.sentBy(process, from, to),
    ...traffic.connectionsOf(process, from, to),
  ];
  const asks = traffic
    .lockQueriesOf(process, from, to)
    .filter((query) => isFor('ask', query) && !silent.includes(query.node));
  const didLiveNodesAccept = asks.every(
    ({ meaning, reply }) => meaning?.outcome === 'done' && (reply?.at ?? NEVER) <= to,
  );
  const grants = asks.filter(({ changes }) => changes.some(({ what }) => what === 'created'));
  return {
    triedSilentNode: contacts.some(({ node }) => silent.includes(node)),
    didLiveNodesAccept,
    liveNodesAsked: new Set(asks.map(({ node }) => node)).size,
    grants: grants.length,
    duration: to - from,
  };
};

/** Whether nothing but a silent server explains why these votes did not lead to a hold. */
const isSilentServerToBlame = (votes: Votes, { servers, lock }: RunState): boolean => {
  if (!votes.triedSilentNode || !votes.didLiveNodesAccept) return false;
  const stoppedBeforeMajority = votes.liveNodesAsked < servers.grantsNeeded;
  // A lock rightly gives up a majority that has taken it much of the lease to collect.
  const gaveUpTimelyMajority =
    votes.grants >= servers.grantsNeeded && votes.duration < leastRemaining(lock.outlivesOwner);
  return stoppedBeforeMajority || gaveUpTimelyMajority;
};

/** The attempts within the outage, if a silent server has made most of them fail. */
const failedTurnsIn = (outage: MinorityOutage, run: RunState): Turn[] => {
  const { process, from, to } = outage;
  const attempts = run.turns
    .ofProcess(process, from, to)
    .filter((turn) => turn.asked && turn.from >= from && turn.to <= to);
  const failed = attempts.filter((turn) => isSilentServerToBlame(votesIn(turn, outage, run), run));
  return 2 * failed.length > attempts.length ? failed : [];
};

/**
 * A lock may also retry within one call, which then never returns. Nothing separates those
 * attempts, so the votes of the whole outage are counted together.
 */
const retriesInVain = (outage: MinorityOutage, run: RunState): boolean => {
  const { process, silent, from, to } = outage;
  if (run.traffic.lockQueriesOf(process, from, to).length < FEWEST_FAILURES) return false;
  return isSilentServerToBlame(votesIn({ from, to }, { process, silent }, run), run);
};

/** The attempts kept failing because of a silent server, although no other had refused them. */
const needsEveryServer = (outage: MinorityOutage, run: RunState): Accusation | undefined => {
  const { process, faults, silent, from, to } = outage;
  const failedTurns = failedTurnsIn(outage, run);
  if (failedTurns.length < FEWEST_FAILURES && !retriesInVain(outage, run)) return undefined;
  const shownSpan = failedTurns.at(-1) ?? outage;
  const { nodes } = run.servers;
  const queries = run.traffic.sentBy(process, shownSpan.from, shownSpan.to).slice(-nodes.length);
  const liveNodes = nodes.filter((node) => !silent.includes(node));
  const unasked = liveNodes.filter((node) => queries.every((query) => query.node !== node));
  return {
    name: 'liveness:needs-every-server',
    contenders: [process],
    key: failedTurns[0]?.key ?? run.begin.keys[0] ?? '',
    text: `Nobody got the lock for ${span(from, to)}, while ${list(silent)} did not answer. ${process} kept giving up, ${unasked.length > 0 ? `without asking ${list(unasked)}` : `although ${list(liveNodes)} had not refused it`}.`,
    proof: [
      ...faults.map(faultLine),
      ...queries.map((query) =>
        exchangeLine(query, query === queries.at(-1) ? 'and the attempt ends' : undefined),
      ),
    ],
  };
};

/** The attempt has turned to a silent server, and has asked no server for the lock. */
const neverAsks = (outage: MinorityOutage, run: RunState): Accusation | undefined => {
  const { process, faults, silent, from, to } = outage;
  const turn = run.turns.ofProcess(process, to, to).find(({ asked }) => asked);
  if (!turn || turn.isInferred) return undefined;
  const since = Math.min(turn.from, from);
  const hasAsked = run.traffic.lockQueriesOf(process, since, to).some((one) => isFor('ask', one));
  if (hasAsked || !votesIn({ from: since, to }, outage, run).triedSilentNode) return undefined;
  const liveNodes = run.servers.nodes.filter((node) => !silent.includes(node));
  const answered = run.traffic
    .sentBy(process, turn.from, to)
    .filter(({ node, reply }) => liveNodes.includes(node) && reply);
  // Without a sign of life, the instance may hang for any other reason.
  if (answered.length === 0) return undefined;
  return {
    name: 'liveness:needs-every-server',
    title: 'It waits for every server before it asks for the lock, although a majority is up',
    advice: 'Ask for the lock without first connecting to all servers or checking their health.',
    contenders: [process],
    key: turn.key,
    text: `Nobody got the lock for ${span(from, to)}, while ${list(silent)} did not answer. ${process} reached ${list(liveNodes)}, but did not ask them for the lock.`,
    proof: [
      ...faults.map(faultLine),
      ...askLine(turn),
      ...answered.slice(-liveNodes.length).map((query) => exchangeLine(query)),
    ],
  };
};

export function* useMajority(run: RunState): Generator<Accusation | undefined> {
  if (run.servers.grantsNeeded === 1) return;
  // These rules need a wait that the test gave up, well past its deadline.
  const processes = [...new Set(run.begin.contenders.map(processOf))];
  const outages = run.stallWaits.gaveUpAt.flatMap((at) =>
    processes.flatMap((process) => stalledOutageOf(process, at, run) ?? []),
  );
  const giveUpAccusations = outages.flatMap(
    (outage) => needsEveryServer(outage, run) ?? neverAsks(outage, run) ?? [],
  );
  // An attempt that gives up may leave its keys to expire, which the rules below would report as a
  // second bug.
  if (giveUpAccusations.length > 0) return yield* giveUpAccusations;
  for (const turn of run.turns.all) if (turn.asked) yield unusedMajorityOf(turn, run);
  for (const outage of outages) yield waitsForSilentServers(outage, run);
}
