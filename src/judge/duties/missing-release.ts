/**
 * Finds a holder that finished its work and sent no release, so that the others had to wait out its
 * lease. That breaks the duty "let go", whose other rules are in let-go.ts.
 */

import { type Entry, lastWrite, releaseOf, storesOf, wasTakenOver } from '../../history/entries.ts';
import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { type HeldTurn, wasHeld } from '../../history/turn.ts';
import { effectsOf, type FaultEffects } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { BACKOFF, BUSY_DELAY, REACTION_TIME, RECORDING_LAG } from '../../model/tolerances.ts';
import { type Accusation, changeLine, endLine } from './proof.ts';

/**
 * Whether the entry stayed until its lease was over. Either the server ended it, or the lease has
 * no stored end, and a waiter took over the entry after it had not changed for a while.
 */
const wasWaitedOut = (entry: Entry, leftAt: Nanos, { begin, contract }: RunState): boolean => {
  if (entry.ended?.what === 'expired') return true;
  // These locks leave their entry for the next holder to overwrite.
  if (begin.staysWhenFree || contract.oncePer) return false;
  return wasTakenOver(entry) && entry.to - leftAt > BUSY_DELAY;
};

/**
 * Whether an application may still release the lock: it worked on this key again before any
 * release, or the record ends too soon to tell.
 */
const mayReleaseLater = (turn: HeldTurn, { turns, entries }: RunState): boolean => {
  const next = turns
    .ofOwner({ owner: turn.process, key: turn.key }, turn.to, NEVER)
    .find((other) => other !== turn && wasHeld(other));
  // A next hold without an attempt of its own (`asked`) ran under the same grant.
  return next ? !next.asked : turn.to + BACKOFF > entries.end;
};

/**
 * Whether something may have kept the holder from its release. `sent` are its queries since it
 * left.
 */
const wasHindered = (
  { process, entered, exited }: HeldTurn,
  entry: Entry,
  sent: readonly Exchange[],
  run: RunState,
): boolean => {
  const leftAt = exited?.at ?? entry.to;
  const isLinkWorking = sent.some(
    ({ at, reply }) => at > leftAt && reply && !reply.error && reply.at + REACTION_TIME < entry.to,
  );
  // Two kinds of fault do not excuse a missing release: a cancellation, since the program must then
  // repeat its release, and a slow link that has carried a later query in time.
  const hinders = ({ cancels, delaysLinks }: FaultEffects): boolean =>
    !cancels && !(delaysLinks && isLinkWorking);
  // A closed connection is an excuse only if a fault may have closed it, and not the client itself.
  const heldSince = Math.min(entry.from, entered.at);
  const lostConnection =
    run.traffic.disconnectsOf(process, heldSince, entry.to).length > 0 &&
    run.faults.disturbing(process, 'servers', heldSince - BUSY_DELAY, entry.to).length > 0;
  return (
    run.faults
      .disturbing(process, 'servers', leftAt, leftAt + REACTION_TIME)
      .some(({ kind }) => hinders(effectsOf(kind))) ||
    lostConnection ||
    run.turns.ofOwner(entry, leftAt, entry.to).some(({ died }) => died && died.at < entry.to)
  );
};

/** On a slow machine, the release may come only after the lease. */
const sentRelease = (turn: HeldTurn, since: Nanos, { to }: Entry, run: RunState): boolean =>
  run.traffic
    .lockQueriesOf(turn.process, since, turn.isInferred ? to : Math.max(to, turn.to))
    .some((query) => isFor('release', query));

/** The holder left and sent no release, so its key stayed until its lease was over. */
const neverReleased = (turn: HeldTurn, run: RunState): Accusation | undefined => {
  const { asker, process, key, entered, exited } = turn;
  // The holder must have finished its work, and the test must not have cancelled its release.
  if (exited?.how !== 'done' || turn.gaveUpRelease) return undefined;
  // The entries of its grant must still have been there when it left, and all must have been
  // waited out.
  const ownEntries = run.entries
    .ofTurn(turn, exited.at)
    .filter(({ from }) => from < entered.at + RECORDING_LAG);
  const [entry] = ownEntries;
  if (
    !entry ||
    storesOf(ownEntries).size < run.servers.grantsNeeded ||
    !ownEntries.every((ownEntry) => wasWaitedOut(ownEntry, exited.at, run))
  ) {
    return undefined;
  }
  // A lock that is left to expire after SIGTERM, or after failed work, is not judged here.
  if (run.faults.shutdownOf(process, exited.at) || run.work.failures.length > 0) return undefined;
  // An application owes a release only if it is known to release its lock after each piece of work.
  // Even then, it may still be busy under the lock after the work that the test sees.
  const releasesAfterEachHold = run.subject.foundLock?.tenure === 'work';
  if (turn.isInferred && (turn.release || !releasesAfterEachHold || mayReleaseLater(turn, run))) {
    return undefined;
  }
  const write = lastWrite(entry, exited.at);
  const timeLeft = entry.to - exited.at;
  // A lock may skip its release when its lease is nearly over by its own clock.
  const minTimeLeft = Math.max(REACTION_TIME, (entry.to - write.earliestAt) / 3);
  if (timeLeft - run.pauses.timePausedWithProxy(process, exited.at, entry.to) < minTimeLeft) {
    return undefined;
  }
  const since = turn.asked ? exited.at : Math.max(entry.from, exited.at - RECORDING_LAG);
  const sent = run.traffic.lockQueriesOf(process, since, entry.to);
  if (sentRelease(turn, since, entry, run) || !entry.ended || wasHindered(turn, entry, sent, run))
    return undefined;
  const hasExpired = entry.ended.what === 'expired';
  return {
    name: 'residue:never-released',
    contenders: [asker],
    key,
    text: `${asker} left, and sent no release. Its key kept everybody out for ${span(exited.at, entry.to)}, until ${hasExpired ? 'it expired' : `${entry.ended.by} took it over`}.`,
    proof: [
      changeLine(entry.created),
      ...endLine(turn),
      changeLine(
        entry.ended,
        hasExpired ? 'no release was sent' : 'takes over the unreleased lock',
      ),
    ],
    faultsSince: entry.from - BUSY_DELAY,
  };
};

/** The first hold without a release. Its text says how many others there were. */
export const missingRelease = (run: RunState): Accusation | undefined => {
  // A missing release can be recognised only if some hold has shown what a release looks like.
  if (!run.entries.all.some((entry) => isFor('release', releaseOf(entry)?.exchange)))
    return undefined;
  const { held } = run.turns;
  const [first, ...laterAccusations] = held.flatMap((turn) => neverReleased(turn, run) ?? []);
  if (!first || laterAccusations.length === 0) return first;
  return {
    ...first,
    text: `${first.text} ${laterAccusations.length + 1} of ${held.length} holds sent no release.`,
  };
};
