/**
 * The check `residue`: a lock must not leave its key behind on a server, where it keeps others out.
 * A leftover fails it if:
 * - its owner had released the lock or was refused, and no fault kept it from cleaning up;
 * - its owner died while acquiring, and it lasts much longer than a lease; or
 * - it has no expiry, and is still there at the end of the run.
 *
 * Any other leftover that nobody was granted, a "stray", is reported but does not fail the check.
 */

import {
  type Entry,
  latestChangeOf,
  releaseOf,
  STORE,
  storedEndOf,
  wasTakenOver,
} from '../../../history/entries.ts';
import { type Leftover, leftoversIn } from '../../../history/leftovers.ts';
import type { RunState } from '../../../history/run-state.ts';
import { wasHeld } from '../../../history/turn.ts';
import { duration, plural, span } from '../../../model/phrases.ts';
import { BACKOFF, BUSY_DELAY, CLEANUP_TIME } from '../../../model/tolerances.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import { type Checker, MOST_FINDINGS } from '../checker.ts';

/** Servers may prolong a lease, such as after an election, but never to twice its length. */
const MAX_LEASE_FACTOR = 2;

const placeOf = ({ node }: Entry): string => (node ? `on ${node}` : 'on the servers');

const ownersOf = ({ turns }: Leftover): string =>
  [...new Set(turns.map(({ asker }) => asker))].join(' or ');

const hasNoExpiry = (entry: Entry): boolean => {
  const { ttl, ephemeral = entry.created.ephemeral } = latestChangeOf(entry);
  return ttl === undefined && !ephemeral && storedEndOf(entry) === undefined;
};

/** Whether a fault or the machine may have kept the owner from removing its entry. */
const wasHindered = ({ entry, turns, from, to }: Leftover, run: RunState): boolean => {
  const { faults, servers, traffic, pauses } = run;
  const askedAt = Math.min(...turns.map((turn) => turn.from));
  const until = from + CLEANUP_TIME;
  // A client may queue its queries while a server is down, and send them when it has reconnected.
  const mayBeQueued = (process: string): boolean =>
    entry.owner === undefined ||
    entry.from >= from ||
    traffic
      .connectionsOf(process, askedAt - BUSY_DELAY, until)
      .some(({ node }) => hitsServer([node]));
  // Replicas copy their primary, so there a fault of one node concerns all.
  const hasOwnState =
    servers.areIndependent || (servers.isReplicatedQuorum && entry.node !== STORE);
  const hitsServer = (nodes: readonly string[]): boolean =>
    !hasOwnState || nodes.includes(entry.node);
  const lackedMajority =
    servers.isReplicatedQuorum &&
    servers.shortages.some((time) => time.to >= askedAt && time.from <= to);
  // A consensus cluster answers with an error while it elects a leader, even without any fault.
  const metElection = (process: string): boolean =>
    servers.isReplicatedQuorum &&
    traffic.lockQueriesOf(process, from - CLEANUP_TIME, from).some(({ reply }) => reply?.error);
  // A clean-up that has come may have been held up in Toxiproxy, which records no pauses.
  const wasOnlyLate = releaseOf(entry) !== undefined && to - from < BACKOFF;
  return (
    wasOnlyLate ||
    lackedMajority ||
    pauses.starvedProxy(askedAt, to) ||
    turns.some(
      ({ process }) =>
        metElection(process) ||
        to - from - pauses.timePausedWithProxy(process, from, to) <= CLEANUP_TIME ||
        faults
          .disturbing(process, 'servers', mayBeQueued(process) ? 0 : askedAt, until)
          .some(({ nodes }) => nodes.length === 0 || hitsServer(nodes)),
    )
  );
};

/** Undefined unless the leftover fails the check. */
const faultOf = (leftover: Leftover, run: RunState): string | undefined => {
  const { entry, turns, from, to } = leftover;
  const { ttl = Number.POSITIVE_INFINITY } = run.begin;
  const left = `${entry.created.key} ${placeOf(entry)}`;
  // A program that has ended, by itself or by SIGTERM, is as dead as a killed one.
  const hasDied = turns.some(
    ({ died, exited, process }) =>
      died || exited?.how === 'left' || run.faults.shutdownOf(process, from),
  );
  if (!hasDied && !wasHindered(leftover, run)) {
    const end = turns.some(wasHeld) ? 'with the lock' : 'a failed attempt';
    const after =
      entry.owner === undefined
        ? 'the last attempt that may have set it. No instance was granted it'
        : `${ownersOf(leftover)} had finished ${end}`;
    return `${left} was still there ${span(from, to)} after ${after}.`;
  }
  const { ttl: lifetime = 0 } = latestChangeOf(entry);
  if (hasDied && !turns.some(wasHeld) && lifetime > MAX_LEASE_FACTOR * ttl) {
    return `${ownersOf(leftover)} died while acquiring, and left ${left} for ${duration(lifetime)}: a lease is ${duration(ttl)}.`;
  }
  return undefined;
};

/**
 * Whether the leftover is still there at the end, and nothing will free it. Some waiters take over
 * a key that has not changed for a while. One such takeover shows that this lock works that way.
 */
const isEndless = ({ entry }: Leftover, { entries }: RunState): boolean =>
  !entry.ended &&
  entry.to >= entries.end &&
  hasNoExpiry(entry) &&
  !entries.all.some((other) => wasTakenOver(other) && hasNoExpiry(other));

const findingOf = ({ entry, turns, from, to }: Leftover, text: string): Finding => ({
  check: 'residue',
  text,
  key: entry.key,
  contenders: [],
  from,
  to,
  lines: [
    entry.created.line,
    ...turns.flatMap(({ exited, died, refused }) => (died ?? exited ?? refused)?.line ?? []),
  ].sort((one, other) => one - other),
  counts: true,
});

const strayFindingOf = (leftover: Leftover): Finding => {
  const { entry, from, to } = leftover;
  const text = `${entry.created.key} was ${placeOf(entry)} for ${span(from, to)}, and nobody was granted it.`;
  return {
    ...findingOf(leftover, text),
    counts: false,
    why: 'a fault may have held up the request',
  };
};

const summaryOf = (left: number, strays: number, { begin, readings }: RunState): string => {
  if (begin.staysWhenFree) return 'a free lock keeps its key';
  if (!readings.wereTaken) return 'not observed';
  if (left > 0) return plural(left, 'key');
  return strays > 0 ? `${plural(strays, 'key')} never granted` : 'none';
};

export const residueCheck = (run: RunState): Checker => ({
  name: 'residue',
  conclude() {
    // A self-driven program may keep its lock beyond the work that it reports.
    const isJudged = run.lock.evidence === 'grants' && !run.begin.staysWhenFree;
    const leftovers = isJudged ? leftoversIn(run) : [];
    const endless = leftovers.filter((leftover) => isEndless(leftover, run));
    const left = leftovers.flatMap((leftover) => {
      const text = endless.includes(leftover)
        ? `${leftover.entry.created.key} ${placeOf(leftover.entry)} has no expiry and is never freed. ${ownersOf(leftover)} left it behind.`
        : faultOf(leftover, run);
      return text === undefined ? [] : [findingOf(leftover, text)];
    });
    const isStray = ({ turns }: Leftover): boolean =>
      !turns.some((turn) => turn.died ?? turn.entered);
    const strays = left.length > 0 ? [] : leftovers.filter(isStray).map(strayFindingOf);
    const isClean = isJudged && run.readings.wereTaken && strays.length === 0;
    const unlessFailed: CheckVerdict = isClean ? 'pass' : 'info';
    return {
      name: 'residue',
      verdict: left.length > 0 ? 'fail' : unlessFailed,
      measured: { what: 'keys left behind', value: summaryOf(left.length, strays.length, run) },
      values: { left: left.length, withoutTtl: endless.length, strays: strays.length },
      findings: [...left, ...strays].slice(0, MOST_FINDINGS),
    };
  },
});
