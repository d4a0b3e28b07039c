/**
 * The entry point of this folder.
 *
 * `breachesIn` runs all the rules over the record of a finished run. `withBreaches` then adds each
 * breach to the check that its name begins with: `release:foreign-delete` fails the check
 * `release`.
 */

import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Wait } from '../../history/waits.ts';
import { BREACHES, isSafetyCheck } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { stayHealthy } from './behaviour/healthy-holder.ts';
import { keepNamesApart } from './behaviour/other-name.ts';
import { freeAfterRelease } from './behaviour/still-held.ts';
import { takeOverInTime } from './behaviour/takeover.ts';
import { grantedToBoth, keptByConnection } from './connection-locks.ts';
import { takeKeysInOrder } from './crossed-keys.ts';
import { enterOnlyOnGrant } from './enter-on-grant.ts';
import { letGoAfterFailure } from './failed-work.ts';
import { heedRefusal } from './heed-refusal.ts';
import { hungInstance } from './hung-instance.ts';
import { keepIt } from './keep.ts';
import { letGo } from './let-go.ts';
import { type Losses, lossesIn } from './losses.ts';
import { type Accusation, findingOf } from './proof.ts';
import { renewAfterFailover } from './renew-after-failover.ts';
import { keepThroughShutdown } from './shutdown.ts';
import { stallsIn } from './stalls.ts';
import { startWithoutServer } from './start-up.ts';
import { stepDownInTime } from './step-down.ts';
import { skipTakenServers } from './taken-minority.ts';
import { touchOnlyYourOwn } from './touch-own.ts';
import { useMajority } from './unused-majority.ts';
import { wakeUp } from './wake-up.ts';

/**
 * Whether a fault had moved the wall clock of the accused contender before the breach ended. With a
 * wrong clock, even a correct lock may take a valid lease for expired, or write a lease that is
 * already over. So such a breach is not reported.
 */
const hasWrongClock = (
  { contenders: [accused = ''], to = NEVER }: Finding,
  { faults }: RunState,
): boolean =>
  faults
    .disturbing(accused, 'process', 0, to)
    .some(({ kind }) => effectsOf(kind).movesContenderClock);

type DutyResults = Iterable<Accusation | undefined>;

/** The duties that need every change on the servers. Their breaches name the query at fault. */
const recordedDuties = (run: RunState, losses: Losses, stalls: readonly Wait[]): DutyResults[] => {
  // If a connection has kept its lock, `letGo` is skipped, because it could report the same
  // leftover lock under another name.
  const connectionLeak = keptByConnection(run);
  return [
    enterOnlyOnGrant(run),
    heedRefusal(run, losses),
    keepIt(run, losses.watched),
    renewAfterFailover(run),
    connectionLeak ? [connectionLeak] : letGo(run, stalls),
    wakeUp(run, stalls),
    takeKeysInOrder(run),
    useMajority(run),
    skipTakenServers(run),
  ];
};

/**
 * The breaches of a run. The rules are grouped in tiers, and only the first tier with a finding is
 * reported, so that each bug is named by the rule closest to its cause. For example, a mix-up of
 * lock names also looks like the deletion of a foreign key, and a delayed takeover like a stall.
 */
export const breachesIn = (run: RunState): Finding[] => {
  const isWatched = run.entries.wereWatched && run.hasLockInEntries;
  const losses = isWatched ? lossesIn(run) : { watched: [], unreported: [] };
  const stalls = stallsIn(run);
  const tiers = [
    // Bugs whose cause shows in a comparison of holds, or in the one event that came before.
    [
      keepNamesApart(run),
      takeOverInTime(run),
      keepThroughShutdown(run),
      letGoAfterFailure(run),
      startWithoutServer(run),
    ],
    [touchOnlyYourOwn(run), ...(isWatched ? recordedDuties(run, losses, stalls) : [])],
    // Bugs that are inferred from behaviour, where the servers' record shows no query at fault.
    [
      grantedToBoth(run),
      stayHealthy(run, losses.watched),
      freeAfterRelease(run, stalls),
      stepDownInTime(run),
    ],
  ];
  const breaches =
    tiers.map((duties) => findingsOf(duties, run)).find(({ length }) => length > 0) ?? [];
  // A hung instance is only a symptom, so it is not reported beside a bug that blocks the lock.
  const isBlockedByBug = breaches.some(({ check }) => !isSafetyCheck(check));
  return isBlockedByBug ? breaches : [...breaches, ...findingsOf([[hungInstance(run)]], run)];
};

const withRecurrence = (finding: Finding, { proof }: Accusation): Finding => {
  const { breach, lines } = finding;
  const recursUntil = Math.max(breach?.recursUntil ?? 0, ...proof.map(({ line }) => line));
  const isLater = breach && recursUntil > Math.max(...lines);
  return isLater ? { ...finding, breach: { ...breach, recursUntil } } : finding;
};

/** The first finding of each kind of breach, the earliest first: it may have caused the others. */
const findingsOf = (duties: readonly DutyResults[], run: RunState): Finding[] => {
  const findings = new Map<string, Finding>();
  for (const duty of duties) {
    for (const accusation of duty) {
      if (!accusation) continue;
      const earlier = findings.get(accusation.name);
      const finding = earlier ? withRecurrence(earlier, accusation) : findingOf(accusation, run);
      const isExcused = !earlier && !accusation.isWrongByAnyClock && hasWrongClock(finding, run);
      if (!isExcused) findings.set(accusation.name, finding);
    }
  }
  return [...findings.values()].toSorted((one, other) => (one.to ?? 0) - (other.to ?? 0));
};

/** Fails the check if any breach belongs to it, and puts those breaches before its own findings. */
export const withBreaches = <C extends CheckResult>(check: C, breaches: readonly Finding[]): C => {
  const ownBreaches = breaches.filter((finding) => finding.check === check.name);
  const name = ownBreaches[0]?.breach?.name;
  if (name === undefined) return check;
  const measured = { what: `the rule "${BREACHES[name].duty}"`, value: 'violated' };
  return { ...check, verdict: 'fail', measured, findings: [...ownBreaches, ...check.findings] };
};
