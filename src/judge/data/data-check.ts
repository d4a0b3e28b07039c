/**
 * The check `data`: the user's invariants hold after calls in turn, after each trial, and after a
 * scenario.
 */

import { hasSucceeded, isSqlWork, subjectOf, useOf } from '../../history/call-requests.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Body, EventOf } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, CompleteCheckResult, Finding } from '../../model/verdict.ts';
import type { Checker, Handlers } from '../checkers/checker.ts';
import { inTurnFinding, raceFinding, scenarioFinding } from './data-findings.ts';

export type Numbered<T extends Body['type']> = EventOf<T> & { readonly line: number };

const doubt = (text: string, { line }: { readonly line: number }): Finding => ({
  check: 'data',
  text,
  contenders: [],
  lines: [line],
  counts: false,
});

/**
 * The writes that show work on the data. In SQL the topic `lock` only means that the tap could not
 * rule the lock out. A table may hold the lock if a watch saw it there, or if it refused a write
 * before the fault. Such tables count only if the copies write nowhere else.
 */
const writesOfWork = (requests: readonly Exchange[], faultAt: Nanos): Exchange[] => {
  const attempts = requests.filter(
    (one) => ['write', 'unknown'].includes(useOf(one)) && (one.topic !== 'lock' || isSqlWork(one)),
  );
  const outside = (showsLock: (one: Exchange) => boolean, writes: Exchange[]): Exchange[] => {
    const tables = new Set(
      attempts.filter((one) => one.topic === 'lock' && showsLock(one)).map(subjectOf),
    );
    const elsewhere = writes.filter((one) => !tables.has(subjectOf(one)));
    return elsewhere.length > 0 ? elsewhere : writes;
  };
  const unwatched = outside(({ changes }) => changes.length > 0, attempts.filter(hasSucceeded));
  return outside((one) => (one.reply?.at ?? NEVER) < faultAt && !hasSucceeded(one), unwatched);
};

/**
 * The copies of a scenario wrote nothing from its first fault on, though they had before. Sound
 * data then says nothing of that fault.
 */
const hadRunDry = ({ begin, faults, traffic }: RunState): boolean => {
  const [fault] = faults.all;
  if (!fault || begin.data?.trials) return false;
  const requests = begin.contenders.flatMap((copy) => traffic.sentBy(copy, 0, NEVER));
  const writes = writesOfWork(requests, fault.injectAt);
  return writes.length > 0 && writes.every(({ at }) => at < fault.injectAt);
};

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

  conclude(_: Nanos, before: readonly CheckResult[]): CompleteCheckResult {
    const failures = this.#answers.filter(({ result }) => result !== 'holds');
    const findings = failures.map((answer) => this.#findingOf(answer, before));
    const asked = this.#answers.filter(({ after }) => after !== 'setup').length;
    const isOpen = asked === 0 || findings.length > 0 || hadRunDry(this.#run);
    // A scenario has a verdict on its lock, whatever the invariants say.
    const open =
      this.#run.begin.data?.trials || failures.some(({ result }) => result === 'error')
        ? 'inconclusive'
        : 'info';
    return {
      name: this.name,
      verdict: findings.some(({ counts }) => counts) ? 'fail' : isOpen ? open : 'pass',
      measured: {
        what: 'answers of the invariants',
        value: `${this.#answers.length - failures.length} of ${this.#answers.length} true`,
      },
      values: {
        asked,
        broken: failures.filter(({ result }) => result === 'broken').length,
        trials: this.#races.size,
      },
      findings,
    };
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
    const failsControl = this.#answers.some(
      (one) => one.step === step && one.after === 'control' && one.result !== 'holds',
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
