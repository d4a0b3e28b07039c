/**
 * Judges the six duties of a lock, and adds each broken one to the check that it is named after.
 */

import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { BREACHES } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { stayHealthy } from './behaviour/healthy-holder.ts';
import { keepNamesApart } from './behaviour/other-name.ts';
import { takeOverInTime } from './behaviour/takeover.ts';
import { keptByConnection, sharedSession } from './connection-locks.ts';
import { enterOnlyOnGrant } from './enter-on-grant.ts';
import { letGoAfterFailure } from './failed-work.ts';
import { heedRefusal } from './heed-refusal.ts';
import { keepIt } from './keep.ts';
import { letGo } from './let-go.ts';
import { lossesIn } from './losses.ts';
import { type Accusation, findingOf } from './proof.ts';
import { keepThroughShutdown } from './shutdown.ts';
import { stallsIn } from './stalls.ts';
import { touchOnlyYourOwn } from './touch-own.ts';
import { wakeUp } from './wake-up.ts';

/** A contender whose clock was stepped may take any lease for expired, or write one that is. */
const hasWrongClock = (
  { contenders: [accused = ''], to = NEVER }: Finding,
  { faults }: RunState,
): boolean =>
  faults
    .disturbing(accused, 'process', 0, to)
    .some(({ kind }) => effectsOf(kind).movesContenderClock);

type Duty = Iterable<Accusation | undefined>;

/** These rest on a watch of the servers, and name the request at fault. */
const recordedDuties = (run: RunState): Duty[] => {
  if (!run.entries.wereWatched) return [];
  const losses = lossesIn(run);
  const stalls = stallsIn(run);
  const kept = keptByConnection(run);
  return [
    enterOnlyOnGrant(run),
    touchOnlyYourOwn(run),
    heedRefusal(run, losses),
    keepIt(run, losses.watched),
    kept ? [kept] : letGo(run, stalls),
    wakeUp(run, stalls),
  ];
};

/**
 * Each bug is reported once, by the rule that comes closest to its cause. A mix-up of names also
 * looks like a theft, and a delayed takeover like a stall. What a healthy holder does counts only
 * where the record names no request.
 */
export const breachesIn = (run: RunState): Finding[] => {
  const tiers = [
    [keepNamesApart(run), takeOverInTime(run), keepThroughShutdown(run), letGoAfterFailure(run)],
    recordedDuties(run),
    [sharedSession(run), stayHealthy(run)],
  ];
  return tiers.map((duties) => findingsOf(duties, run)).find(({ length }) => length > 0) ?? [];
};

/** The first finding of each kind of breach, the earliest first: it may have caused the others. */
const findingsOf = (duties: readonly Duty[], run: RunState): Finding[] => {
  const findings = new Map<string, Finding>();
  for (const duty of duties) {
    for (const accusation of duty) {
      if (accusation && !findings.has(accusation.name)) {
        findings.set(accusation.name, findingOf(accusation, run));
      }
    }
  }
  return [...findings.values()]
    .filter((finding) => !hasWrongClock(finding, run))
    .toSorted((one, other) => (one.to ?? 0) - (other.to ?? 0));
};

export const withBreaches = <C extends CheckResult>(check: C, breaches: readonly Finding[]): C => {
  const own = breaches.filter((finding) => finding.check === check.name);
  const name = own[0]?.breach?.name;
  if (name === undefined) return check;
  const measured = { what: `the duty "${BREACHES[name].duty}"`, value: 'broken' };
  return { ...check, verdict: 'fail', measured, findings: [...own, ...check.findings] };
};
