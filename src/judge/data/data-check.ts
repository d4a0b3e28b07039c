/**
 * The check `data` of the judge. It reads the recorded answers of the user's invariants, and
 * decides which failures are bugs of the application. The serial check records its answers like
 * those of an invariant.
 *
 * Each answer is a `verify` event, whose field `after` says when the invariant was checked:
 * - `setup`: after the data was prepared.
 * - `turns`: after calls of the application that ran one after the other.
 * - `trial`: after two calls at once, during which the test held back one query.
 * - `control`: after the calls of a failed trial were repeated one after the other.
 * - `run`: after a scenario that injected faults into the application's lock.
 *
 * A failure in the middle of the application's work is *discounted*: it is shown, but fails
 * nothing.
 */

import { targetOf } from '../../history/call-effects.ts';
import { hasSucceeded, useOf, usesRows } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { SERIAL_CHECK } from '../../model/data.ts';
import type { Body, EventOf } from '../../model/event.ts';
import { firstOfEach } from '../../model/grouped.ts';
import { list, plural } from '../../model/phrases.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import type { Nanos } from '../../model/time.ts';
import type {
  CheckResult,
  CheckVerdict,
  CompleteCheckResult,
  Finding,
} from '../../model/verdict.ts';
import type { Checker, Handlers } from '../checkers/checker.ts';
import {
  asSeenOnce,
  inTurnFinding,
  raceFinding,
  scenarioFinding,
  type TrialEvidence,
  type WarningAnswer,
  warningFinding,
} from './data-findings.ts';

type Numbered<T extends Body['type']> = EventOf<T> & { readonly line: number };

/** A finding that proves no bug, but keeps the check from passing. */
const doubt = (text: string, { line }: { readonly line: number }): Finding => ({
  check: 'data',
  text,
  contenders: [],
  lines: [line],
  counts: false,
});

/**
 * Selects the successful writes to the application's data, and leaves out those to its lock.
 *
 * The proxy gives a query the topic `lock` if it concerns the lock. An SQL statement gets that
 * topic whenever the proxy cannot rule the lock out, so SQL is sorted by its table instead.
 */
const writesOfWork = (queries: readonly Exchange[], faultAt: Nanos): Exchange[] => {
  const possibleWrites = queries.filter(
    (query) =>
      ['write', 'unknown'].includes(useOf(query)) && (query.topic !== 'lock' || usesRows(query)),
  );
  // Drops the writes to tables that seem to hold the lock. If the application writes nowhere else,
  // those tables must hold its data too, and all writes are kept.
  const outsideLockTables = (
    revealsLockTable: (query: Exchange) => boolean,
    writes: Exchange[],
  ): Exchange[] => {
    const lockTables = new Set(
      possibleWrites
        .filter((query) => query.topic === 'lock' && revealsLockTable(query))
        .map(targetOf),
    );
    const elsewhere = writes.filter((query) => !lockTables.has(targetOf(query)));
    return elsewhere.length > 0 ? elsewhere : writes;
  };
  const changedLock = ({ changes }: Exchange): boolean => changes.length > 0;
  // A write that fails although there is no fault yet is probably a refused attempt at the lock.
  const failedBeforeFault = (query: Exchange): boolean =>
    (query.reply?.at ?? NEVER) < faultAt && !hasSucceeded(query);
  const remainingWrites = outsideLockTables(changedLock, possibleWrites.filter(hasSucceeded));
  return outsideLockTables(failedBeforeFault, remainingWrites);
};

/**
 * Whether the instances in a scenario wrote data before its first fault, and none from then on.
 * Perhaps they had run out of work. Correct data then says nothing about that fault.
 */
const stoppedWritingBeforeFault = ({ begin, subject, faults, traffic }: RunState): boolean => {
  const [fault] = faults.all;
  const isRunOfTrials = subject.kind === 'data';
  if (!fault || isRunOfTrials) return false;
  const queries = begin.contenders.flatMap((instance) => traffic.sentBy(instance, 0, NEVER));
  const writes = writesOfWork(queries, fault.injectAt);
  return writes.length > 0 && writes.every(({ at }) => at < fault.injectAt);
};

const MID_WORK = 'an invariant may be false in the middle of the work';

/**
 * Whether an invariant that failed while an application was working in a loop was true each time
 * that the test then stopped it between two rounds.
 */
const heldBetweenRounds = ({ betweenRounds = [] }: EventOf<'verify'>): boolean =>
  betweenRounds.length > 0 && betweenRounds.every(({ result }) => result === 'holds');

/**
 * `atWork` names the instances that were still working during the check. Such an answer proves
 * nothing, whether it is true or false.
 */
const wasAskedDuringWork = ({ atWork = [] }: EventOf<'verify'>): boolean => atWork.length > 0;

const isDiscounted = (failure: EventOf<'verify'>): boolean =>
  heldBetweenRounds(failure) || wasAskedDuringWork(failure);

const discountedFinding = (failure: Numbered<'verify'>): Finding => {
  const { result, output, betweenRounds = [], atWork = [] } = failure;
  const invariant = failure.invariant.replaceAll(/\s+/g, ' ');
  const seen = `The invariant "${invariant}" ${result === 'broken' ? 'was false' : 'could not run'} (${output})`;
  const evidence = heldBetweenRounds(failure)
    ? `while the application worked, but held in ${plural(betweenRounds.length, 'check')} between two rounds of its loop`
    : `while ${list(atWork)} did not come to rest`;
  return { ...doubt(`${seen} ${evidence}.`, failure), why: MID_WORK };
};

/** The failures of invariants that this check has discounted. */
export const discountedFailuresIn = (checks: readonly CheckResult[]): Finding[] =>
  checks.flatMap(({ findings }) => findings.filter(({ why }) => why === MID_WORK));

/**
 * If an invariant and the serial check have both failed in a trial, they make one finding: that of
 * the invariant, with the serial check's difference.
 */
const mergeWithSerialCheck = (failures: readonly Numbered<'verify'>[]): Numbered<'verify'>[] =>
  failures.flatMap((failure) => {
    const broken = failures.filter(
      ({ step, result }) => step === failure.step && result === 'broken',
    );
    // A repeated call to the work address has a remedy of its own, so it stays a separate finding.
    if (failure.repeat) return failure;
    if (failure.invariant === SERIAL_CHECK) {
      return broken.every(({ invariant }) => invariant === SERIAL_CHECK) ? failure : [];
    }
    const difference = broken.find((other) => other.difference && !other.repeat)?.difference;
    // Ignoring a column would not make the invariant hold, so none is offered.
    return { ...failure, ...(difference && { difference: { ...difference, ignorable: [] } }) };
  });

const withCode = (finding: Finding, code: EventOf<'end'>['code']): Finding => ({
  ...finding,
  ...(code && finding.breach && { breach: { ...finding.breach, code } }),
  ...(code && finding.notice && { notice: { ...finding.notice, code } }),
});

const marksDecidingWrite = ({ breach }: Finding): boolean =>
  breach?.proof.some(({ decides }) => decides === 'write') === true;

/**
 * A failure and its repeat prove the same bug, and reports show the first finding. So prefer one
 * whose proof marks the deciding write. A trial in which nothing was held back may not show that
 * write.
 */
const clearestFirst = (one: Finding, other: Finding): number =>
  Number(marksDecidingWrite(other)) - Number(marksDecidingWrite(one));

export class DataCheck implements Checker {
  readonly name = 'data';
  readonly #run: RunState;
  #answers: Numbered<'verify'>[] = [];
  /** A step may have several rounds, so each warning is kept with the record of its own round. */
  #warnings: { answer: WarningAnswer; race: Numbered<'race'> }[] = [];
  /**
   * The record of each trial, by the name of its step. The trial's answers have the same `step`.
   */
  readonly #races = new Map<string, Numbered<'race'>>();
  readonly #calls: Numbered<'call'>[] = [];
  #profile: CallProfile | undefined;
  /** The history is an excerpt that was saved before its failure had been repeated. */
  #isUnconfirmed = false;
  #code: EventOf<'end'>['code'];

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    verify: (event, line) => {
      const { warning, step } = event;
      const race = this.#races.get(step);
      if (!warning) this.#answers.push({ ...event, line });
      else if (race) this.#warnings.push({ answer: { ...event, warning, line }, race });
    },
    race: (event, line) => this.#races.set(event.step, { ...event, line }),
    call: (event, line) => this.#calls.push({ ...event, line }),
    'call-profile': ({ profile }) => {
      this.#profile = profile;
    },
    // An excerpt of a longer run names the steps that it is the evidence of.
    end: ({ about, isUnconfirmed, code }) => {
      if (about) this.#answers = this.#answers.filter(({ step }) => about.includes(step));
      if (about) this.#warnings = this.#warnings.filter(({ race }) => about.includes(race.step));
      this.#isUnconfirmed = isUnconfirmed === true;
      this.#code = code;
    },
  };

  conclude(_: Nanos, earlierChecks: readonly CheckResult[]): CompleteCheckResult {
    const failures = this.#answers.filter(({ result }) => result !== 'holds');
    const discounted = failures.filter(isDiscounted);
    const remaining = failures.filter((failure) => !isDiscounted(failure));
    const findings = mergeWithSerialCheck(remaining)
      .map((answer) => withCode(this.#findingOf(answer, earlierChecks), this.#code))
      .toSorted(clearestFirst);
    const warnings = firstOfEach(this.#warnings, ({ answer }) => answer.warning.id).map(
      ({ answer, race }) =>
        withCode(warningFinding(answer, race, this.#run, this.#evidenceOf(race)), this.#code),
    );
    const usableAnswers = this.#answers.filter(
      (answer) => answer.after !== 'setup' && !wasAskedDuringWork(answer),
    ).length;
    const trueAnswers = `${this.#answers.length - failures.length} of ${this.#answers.length} passed`;
    return {
      name: this.name,
      verdict: this.#verdictOf(findings, remaining, usableAnswers),
      measured: {
        what: 'checks of the data',
        value:
          discounted.length > 0 ? `${trueAnswers}, ${discounted.length} discounted` : trueAnswers,
      },
      values: {
        asked: usableAnswers,
        broken: remaining.filter(({ result }) => result === 'broken').length,
        trials: this.#races.size,
        ...(discounted.length > 0 && { discounted: discounted.length }),
      },
      findings: [...findings, ...discounted.map(discountedFinding), ...warnings],
    };
  }

  /**
   * Discounted failures are in none of the arguments. A finding with `counts` is a proved bug, and
   * any other is a doubt.
   */
  #verdictOf(
    findings: readonly Finding[],
    failures: readonly EventOf<'verify'>[],
    usableAnswers: number,
  ): CheckVerdict {
    if (findings.some(({ counts }) => counts)) return 'fail';
    if (usableAnswers > 0 && findings.length === 0 && !stoppedWritingBeforeFault(this.#run))
      return 'pass';
    // The invariants have proved nothing. That spoils a run of trials, which tests only the data,
    // and any run in which an invariant could not be checked. Otherwise the run is a scenario that
    // still has a verdict on its lock, and this check only informs.
    const needsAnswer =
      this.#run.subject.kind === 'data' || failures.some(({ result }) => result === 'error');
    return needsAnswer ? 'inconclusive' : 'info';
  }

  #findingOf(answer: Numbered<'verify'>, earlierChecks: readonly CheckResult[]): Finding {
    const { step, after, result, invariant, output } = answer;
    if (result === 'error' && invariant === SERIAL_CHECK) {
      return doubt(`The serial check gave no answer: ${output.replace(/\.$/, '')}.`, answer);
    }
    if (result === 'error') {
      return doubt(`The invariant "${invariant}" could not run: ${output}.`, answer);
    }
    if (after === 'turns') return inTurnFinding(answer, this.#calls[0]?.at ?? 0, this.#run);
    if (after === 'run') {
      // There is no finding if a fault of the test may itself have destroyed the data.
      return scenarioFinding(answer, earlierChecks, this.#run) ?? doubt(LOST_WRITES, answer);
    }
    const race = this.#races.get(step);
    // A race is to blame only if the same calls leave the data correct when they do not overlap.
    const failsControl = this.#answers.some(
      (control) =>
        control.step === step && control.after === 'control' && control.result !== 'holds',
    );
    if (!race || failsControl) {
      return doubt(`The invariant "${invariant}" is false even without a race: ${output}.`, answer);
    }
    const finding = raceFinding(answer, race, this.#run, this.#evidenceOf(race));
    if (!finding) {
      return doubt('The invariant is false, but the delayed query is not in the history.', answer);
    }
    if (!this.#isUnconfirmed) return finding;
    return asSeenOnce(finding);
  }

  #evidenceOf({ step, from }: Numbered<'race'>): TrialEvidence {
    const starts = this.#calls.filter(
      (call) => call.step === step && call.state === 'begins' && call.at >= from,
    );
    return { profile: this.#profile, starts };
  }
}

const LOST_WRITES =
  'The invariant is false, but the test made a server lose writes that may be part of the data.';
