/**
 * Finds an application that gives up its lock at SIGTERM while its work goes on, for example
 * because its shutdown handler closes the lock's connection first. A holder may die at once, or
 * finish its work under its lock, but it must not work on without the lock. That is part of the
 * duty "keep it".
 */

import { grantedEntriesOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/hold.ts';
import { lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { HeldTurn } from '../../history/turn.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import { span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import {
  leastRemaining,
  REACTION_TIME,
  RECORDING_LAG,
  renewalInterval,
} from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import { type Accusation, changeLine, endLine, enterLine, faultLine } from './proof.ts';

/** What shows that a holder's lock had ended. */
interface LockEnd {
  readonly at: Nanos;
  /** What the holder did, for the report, such as "released its lock". */
  readonly words: string;
  readonly line: ProofLine;
}

/**
 * Whether the lease cannot have run out by itself until `at`. Either it was still young, or the
 * lock is known to renew it and the holder was not paused.
 */
const wasLeaseSecure = (
  { process, from }: HeldTurn,
  at: Nanos,
  { lock, pauses }: RunState,
): boolean => {
  const lease = lock.lease ?? lock.session;
  if (lease === undefined) return false;
  const isYoung = at - from < leastRemaining(lock.earliestExpiry);
  const pausedFor = pauses.timePausedWithProxy(process, at - lease, at);
  return isYoung || (lock.renews && pausedFor < renewalInterval(lease));
};

/** The end of the lock as it was recorded on the server, if the holder itself caused it. */
const watchedEnd = (hold: Hold, run: RunState): LockEnd | undefined => {
  const turn = hold.turn;
  const { entry, how, at = NEVER } = lossOf(hold, run) ?? {};
  if (!entry?.ended) return undefined;
  const end = { at, line: changeLine(entry.ended, 'and the lock is free') };
  if (entry.ended.by === turn.process && how === 'removed') {
    return { ...end, words: 'released its lock' };
  }
  // An entry that belongs to a session without a timeout can end only with its connection.
  const endsOnlyWithConnection = entry.created.ephemeral && run.lock.timeout === undefined;
  if (endsOnlyWithConnection && entry.ended.by === undefined) {
    return { ...end, words: 'closed the connection of its lock' };
  }
  // An expiry is the holder's doing only if it must have stopped renewing.
  const hasExpired = how !== 'removed';
  return hasExpired && wasLeaseSecure(turn, at, run)
    ? { ...end, words: 'let its lease run out' }
    : undefined;
};

/** Where the lock cannot be seen on the servers, a rival that enters shows that it has ended. */
const endByRival = (hold: Hold, run: RunState): LockEnd | undefined => {
  const { holds, lock } = run;
  const rival = holds.all.find(
    (other) => other !== hold && other.key === hold.key && other.endAt > hold.enterAt,
  );
  if (!rival) return undefined;
  // The rival proves something only if the lock should still have been valid. Otherwise it may have
  // got in by an ordinary expiry.
  const wouldHaveLasted =
    lock.timeout === undefined ? lock.renews : wasLeaseSecure(hold.turn, rival.enterAt, run);
  if (!wouldHaveLasted) return undefined;
  // A lock that the servers do show is judged by `watchedEnd` alone.
  const isSeenOnServers = lock.evidence === 'grants' || grantedEntriesOf(hold, run).length > 0;
  if (isSeenOnServers) return undefined;
  const actor = processOf(rival.contender);
  return {
    at: rival.enterAt,
    words: `lost its lock to ${actor}`,
    line: { at: rival.enterAt, line: rival.enterLine, actor, text: 'begins its work' },
  };
};

/**
 * Yields each holder that was in the critical section at SIGTERM, and worked on after its lock had
 * ended.
 */
export function* keepThroughShutdown(run: RunState): Generator<Accusation> {
  const { faults, holds, subject, contract } = run;
  const hadSigterm = faults.all.some(({ kind }) => effectsOf(kind).terminates);
  if (!hadSigterm || !hasOneHolder(contract)) return;
  for (const hold of holds.all) {
    const turn = hold.turn;
    const { asker, process, key, exited } = turn;
    const end = watchedEnd(hold, run) ?? endByRival(hold, run);
    const sigterm = end && faults.shutdownOf(process, end.at);
    if (!end || !sigterm || hold.enterAt > sigterm.injectAt) continue;
    // Another fault may have ended the lock. `disturbing` does not list the SIGTERM itself.
    if (faults.disturbing(process, 'servers', turn.from, end.at).length > 0) continue;
    // Work that SIGTERM has stopped may never report its end. So the holder must either have
    // finished, or do its work as a call to the work address, which sees how long that call is
    // open.
    const hasFinished = exited?.how === 'done';
    if (!hasFinished && !subject.holdsAreCalls) continue;
    const workedOn = workedOnAfter(turn, end.at, run);
    if (workedOn <= RECORDING_LAG + REACTION_TIME) continue;
    yield {
      name: 'continuity:dropped-at-shutdown',
      contenders: [asker],
      key,
      text: `${process} ${end.words} ${span(sigterm.injectAt, end.at)} after SIGTERM, and worked on for ${span(0, workedOn)}.`,
      proof: [...enterLine(turn), faultLine(sigterm), end.line, ...endLine(turn)],
    };
  }
}
