/** Validity of a run whose work is due once in each period: a second copy asked for work that had begun, and every fault met such work. */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CompleteCheckResult, Finding } from '../../../model/verdict.ts';
import { type Checker, type Handlers, inOrder } from '../checker.ts';
import type { LateCopies } from './late-copies.ts';
import type { LostPeriod } from './lost-period.ts';
import { mustMeet, neverInjected } from './required-faults.ts';

export class PeriodCoverage implements Checker {
  readonly name = 'coverage' as const;
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #lateCopies: LateCopies;
  readonly #lostPeriod: LostPeriod;
  /** When each job began. */
  readonly #starts: Nanos[] = [];
  /** Jobs whose call to the work address ended without an answer. */
  readonly #abandoned: { readonly copy: string; readonly at: Nanos }[] = [];
  #finished = 0;
  #killed = 0;
  #attempts = 0;

  constructor(run: RunState, lateCopies: LateCopies, lostPeriod: LostPeriod) {
    this.#run = run;
    this.#lateCopies = lateCopies;
    this.#lostPeriod = lostPeriod;
    this.on = inOrder(lostPeriod.on, {
      enter: (event) => {
        this.#starts.push(event.at);
        lateCopies.see(event);
      },
      exit: ({ left, writer, at }) => {
        if (left) this.#abandoned.push({ copy: processOf(writer), at });
      },
      closed: ({ end }) => {
        if (end === 'exit') this.#finished += 1;
        if (end === 'death') this.#killed += 1;
      },
      'invoke acquire': () => {
        this.#attempts += 1;
      },
      'fail acquire': (event) => lateCopies.see(event),
      request: (event) => lateCopies.see(event),
    });
  }

  /** A job began while the fault acted, or earlier in the period in which it came. */
  #hasMetWork({ injectAt, healAt }: FaultSpan): boolean {
    const { periods } = this.#run.holds;
    const from = periods?.startOf(periods.numberAt(injectAt)) ?? injectAt;
    return this.#starts.some((at) => at >= from && at < healAt);
  }

  /** The call of a killed copy may end before its `death` is recorded. */
  #hasKilledWork({ targets, injectAt, provedAt }: FaultSpan): boolean {
    return this.#killed > 0 || this.#abandoned.some(({ copy, at }) => targets.includes(copy) && at > injectAt && at <= provedAt);
  }

  conclude(_: Nanos, before: readonly CheckResult[]): CompleteCheckResult {
    const { begin, faults } = this.#run;
    const required = faults.all.filter(({ step }) => mustMeet(begin.coverage, step));
    const unmet = required.filter((fault) => !this.#hasMetWork(fault));
    const { contendedPeriods } = this.#lateCopies;
    // A lock that has failed needs no further proof that it was tested.
    const needsRival = !before.some(({ name, verdict }) => (name === 'liveness' || name === 'once-per') && verdict === 'fail');
    const missing = [
      ...(this.#finished === 0 ? ['No job was finished, so nothing was tested.'] : []),
      ...(needsRival && this.#finished > 0 && contendedPeriods === 0
        ? ['No second copy was seen to ask for work that had begun, so nothing was tested.']
        : []),
      ...(needsRival && this.#lostPeriod.isUntested
        ? ['The period ended before a copy asked the new primary for its work, so the failover tested nothing.']
        : []),
      ...unmet.map(({ words }) => `"${words}" came in a period without work.`),
      ...required
        .filter((fault) => effectsOf(fault.kind).killsContender && !this.#hasKilledWork(fault))
        .map(({ words }) => `"${words}" met nobody at work: is the work too short?`),
      ...neverInjected(
        begin.coverage,
        required.map(({ step }) => step),
      ).map((step) => `The fault of step "${step}" never came, and it was to meet a job.`),
    ];
    return {
      name: this.name,
      verdict: missing.length > 0 ? 'inconclusive' : 'pass',
      measured: { what: 'periods in which a second copy asked', value: `${contendedPeriods}, with ${plural(this.#starts.length, 'job')}` },
      values: {
        grants: this.#starts.length,
        attempts: begin.work ? null : this.#attempts,
        contended: contendedPeriods,
        faults: required.length,
        met: required.length - unmet.length,
        injected: faults.all.length,
        lostUnmet: 0,
      },
      findings: missing.map((text): Finding => ({ check: this.name, text, contenders: [], lines: [], counts: true })),
    };
  }
}
