/**
 * The check `data` of the judge. It reads the recorded answers of the user's invariants, such as
 * "the stock is not negative", and decides which failures are bugs of the application.
 *
 * Invariants are checked after calls that ran one after the other, after each *trial* (two calls at
 * once, with one request held back), and after a scenario of the lock. A failure in the middle of
 * the application's work is *discounted*: it is reported, but does not count.
 */

import { hasSucceeded, isSqlWork, subjectOf, useOf } from '../../history/call-requests.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Body, EventOf } from '../../model/event.ts';
import { list, plural } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type {
  CheckResult,
  CheckVerdict,
  CompleteCheckResult,
  Finding,
} from '../../model/verdict.ts';
import type { Checker, Handlers } from '../checkers/checker.ts';
import { inTurnFinding, raceFinding, scenarioFinding } from './data-findings.ts';

/** An event with the number of its line in the history. */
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
 * The writes that show work on the data, as opposed to work on the lock. In SQL the topic `lock`
 * only means that the proxy could not rule the lock out. A table may hold the lock if the test saw
 * the lock change there, or if the table refused a write before the fault. Such tables count only
 * if the instances write nowhere else.
 */
const writesOfWork = (requests: readonly Exchange[], faultAt: Nanos): Exchange[] => {
  const attempts = requests.filter(
    (request) =>
      ['write', 'unknown'].includes(useOf(request)) &&
      (request.topic !== 'lock' || isSqlWork(request)),
  );
  const outsideLockTables = (
    showsLock: (request: Exchange) => boolean,
    writes: Exchange[],
  ): Exchange[] => {
    const tables = new Set(
      attempts.filter((request) => request.topic === 'lock' && showsLock(request)).map(subjectOf),
    );
    const elsewhere = writes.filter((request) => !tables.has(subjectOf(request)));
    return elsewhere.length > 0 ? elsewhere : writes;
  };
  const unwatched = outsideLockTables(
    ({ changes }) => changes.length > 0,
    attempts.filter(hasSucceeded),
  );
  return outsideLockTables(
    (request) => (request.reply?.at ?? NEVER) < faultAt && !hasSucceeded(request),
    unwatched,
  );
};

/**
 * The instances in a scenario wrote data before its first fault, and none from then on. Perhaps
 * they had run out of work. Correct data then says nothing about that fault.
 */
const stoppedWritingBeforeFault = ({ begin, faults, traffic }: RunState): boolean => {
  const [fault] = faults.all;
  if (!fault || begin.data?.trials) return false;
  const requests = begin.contenders.flatMap((instance) => traffic.sentBy(instance, 0, NEVER));
  const writes = writesOfWork(requests, fault.injectAt);
  return writes.length > 0 && writes.every(({ at }) => at < fault.injectAt);
};

const MID_WORK = 'an invariant may be false in the middle of the work';

/** The failure was seen during the work, and the invariant held whenever that work was paused. */
const heldBetweenRounds = ({ betweenRounds = [] }: EventOf<'verify'>): boolean =>
  betweenRounds.length > 0 && betweenRounds.every(({ result }) => result === 'holds');

/** Such an answer proves nothing, whether it is true or false. */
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

export class DataCheck implements Checker {
  readonly name = 'data';
  readonly #run: RunState;
  readonly #answers: Numbered<'verify'>[] = [];
  readonly #races = new Map<string, Numbered<'race'>>();
  #firstCallAt: Nanos | undefined;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    verify: (event, line) => this.#answers.push({ ...event, line }),
    race: (event, line) => this.#races.set(event.step, { ...event, line }),
    call: ({ at }) => {
      this.#firstCallAt ??= at;
    },
  };

  /** `before` has the results of the other checks. */
  conclude(_: Nanos, before: readonly CheckResult[]): CompleteCheckResult {
    const failures = this.#answers.filter(({ result }) => result !== 'holds');
    const discounted = failures.filter(isDiscounted);
    const remaining = failures.filter((failure) => !isDiscounted(failure));
    const findings = remaining.map((answer) => this.#findingOf(answer, before));
    const asked = this.#answers.filter(
      (answer) => answer.after !== 'setup' && !wasAskedDuringWork(answer),
    ).length;
    const trueAnswers = `${this.#answers.length - failures.length} of ${this.#answers.length} true`;
    return {
      name: this.name,
      verdict: this.#verdictOf(findings, remaining, asked),
      measured: {
        what: 'answers of the invariants',
        value:
          discounted.length > 0 ? `${trueAnswers}, ${discounted.length} discounted` : trueAnswers,
      },
      values: {
        asked,
        broken: remaining.filter(({ result }) => result === 'broken').length,
        trials: this.#races.size,
        ...(discounted.length > 0 && { discounted: discounted.length }),
      },
      findings: [...findings, ...discounted.map(discountedFinding)],
    };
  }

  /** Discounted failures are in none of the arguments. `asked` counts the conclusive answers. */
  #verdictOf(
    findings: readonly Finding[],
    failures: readonly EventOf<'verify'>[],
    asked: number,
  ): CheckVerdict {
    if (findings.some(({ counts }) => counts)) return 'fail';
    if (asked > 0 && findings.length === 0 && !stoppedWritingBeforeFault(this.#run)) return 'pass';
    // A scenario has a verdict on its lock, even if the invariants have shown nothing.
    const needsAnswer =
      this.#run.begin.data?.trials || failures.some(({ result }) => result === 'error');
    return needsAnswer ? 'inconclusive' : 'info';
  }

  #findingOf(answer: Numbered<'verify'>, before: readonly CheckResult[]): Finding {
    const { step, after, result, invariant, output } = answer;
    if (result === 'error') {
      return doubt(`The invariant "${invariant}" could not run: ${output}.`, answer);
    }
    if (after === 'turns') return inTurnFinding(answer, this.#firstCallAt ?? 0, this.#run);
    if (after === 'run') {
      return scenarioFinding(answer, before, this.#run) ?? doubt(LOST_WRITES, answer);
    }
    const race = this.#races.get(step);
    // The control repeats the trial's calls one after the other.
    const failsControl = this.#answers.some(
      (control) =>
        control.step === step && control.after === 'control' && control.result !== 'holds',
    );
    if (!race || failsControl) {
      return doubt(`The invariant "${invariant}" is false even without a race: ${output}.`, answer);
    }
    return (
      raceFinding(answer, race, this.#run) ??
      doubt('The invariant is false, but the held request is not in the history.', answer)
    );
  }
}

const LOST_WRITES =
  'The invariant is false, but the test made a server lose writes that may be part of the data.';
