/** Safety: the work of a key is done once in each period. A job counts when it has reached its `exit`, in the period of its `enter`. */
import type { Hold } from '../../../history/holds.ts';
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { grouped } from '../../../model/grouped.ts';
import { processOf } from '../../../model/life.ts';
import { list, plural, span } from '../../../model/phrases.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { faultsHoldingUp } from '../hold-ups.ts';

const FINDINGS_KEPT = 100;
/** A job may begin this long after its grant without a recorded pause. */
const ENTRY_DELAY: Nanos = nanos(150);

export class OncePer implements Checker {
  readonly name = 'once-per';
  readonly decides = 'safety';
  readonly #run: RunState;
  readonly #periods: RunPeriods;
  /** All holds in the order of their entries. A period has few, and a run few periods. */
  readonly #jobs: Hold[] = [];
  /** The last refused attempt of each period. */
  readonly #refusals = new Map<number, { readonly contender: string; readonly line: number }>();

  constructor(run: RunState, periods: RunPeriods) {
    this.#run = run;
    this.#periods = periods;
  }

  readonly on: Handlers = {
    opened: (hold) => {
      this.#jobs.push(hold);
    },
    'fail acquire': ({ writer, at }, line) => {
      this.#refusals.set(this.#periods.numberAt(at), { contender: writer, line });
    },
  };

  /** A job that began at the very start of a period, or was held up since, may have been granted in the period before. It counts there if that had none. */
  #periodOf(job: Hold): number {
    const period = this.#periods.numberAt(job.enterAt);
    const start = this.#periods.startOf(period);
    const copy = processOf(job.contender);
    const wasHeldUp = faultsHoldingUp(copy, this.#run).some(({ injectAt, healedAt }) => injectAt < job.enterAt && healedAt > start);
    const mayBeLate = wasHeldUp || job.enterAt - start - this.#run.pauses.total(copy, start, job.enterAt) < ENTRY_DELAY;
    const isFirst = this.#jobs.find((other) => other.period === period) === job;
    const wasAskedBefore = (job.grant?.askedAt ?? Number.NEGATIVE_INFINITY) < start;
    return mayBeLate && wasAskedBefore && (isFirst || wasHeldUp) && !this.#jobs.some((other) => other.period === period - 1)
      ? period - 1
      : period;
  }

  #repeats(done: readonly Hold[]): Finding[] {
    return [...grouped(done, (job) => `${this.#periodOf(job)} ${job.key}`).values()].flatMap((jobs) => {
      const [first, second] = jobs;
      if (!first || !second) return [];
      const contenders = [...new Set(jobs.map(({ contender }) => processOf(contender)))];
      const times = jobs.length === 2 ? 'twice' : `${jobs.length} times`;
      return {
        check: this.name,
        text: `${first.key} was done ${times} in one ${this.#periods.period.words}, by ${list(contenders)}. The second job began ${span(first.enterAt, second.enterAt)} after the first.`,
        key: first.key,
        contenders,
        from: first.enterAt,
        to: second.endAt,
        lines: [first.enterLine, second.enterLine],
        counts: true,
      };
    });
  }

  /**
   * Periods in which no job began, although a copy could have done it. That excludes a period in which a job was still at work, and one that a fault,
   * a death or a pause may have cost its turn.
   */
  #skipped(): Finding[] {
    const [first] = this.#jobs;
    if (!first) return [];
    const begun = new Set(this.#jobs.flatMap((job) => [job.period, this.#periodOf(job)]));
    // Only a later job or attempt shows that the copies were still running.
    const last = Math.max(this.#jobs.at(-1)?.period ?? 0, ...this.#refusals.keys());
    const findings: Finding[] = [];
    for (let period = (first.period ?? last) + 1; period < last && findings.length < FINDINGS_KEPT; period += 1) {
      const [from, to] = [this.#periods.startOf(period), this.#periods.startOf(period + 1)];
      const refusal = this.#refusals.get(period);
      const couldHave = refusal !== undefined || this.#run.lock.evidence === 'self-driven';
      if (begun.has(period) || !couldHave || this.#isDisturbed(from, to)) continue;
      const before = this.#jobs.findLast(({ enterAt }) => enterAt < from) ?? first;
      findings.push({
        check: this.name,
        text: `No copy did the work in one ${this.#periods.period.words}, and no fault prevented it${refusal ? `: the lock refused ${refusal.contender}` : ''}. The job before began ${span(before.enterAt, from)} before that period.`,
        key: before.key,
        contenders: [],
        from,
        to,
        lines: [before.enterLine, ...(refusal ? [refusal.line] : [])],
        counts: true,
      });
    }
    return findings;
  }

  #isDisturbed(from: Nanos, to: Nanos): boolean {
    const { faults, lock, pauses, begin } = this.#run;
    // The lease of a job that met a fault may last on, and a client needs up to a period to connect again.
    const aftermath = lock.outlivesOwner + (to - from);
    return (
      faults.all.some(({ injectAt, healedAt }) => injectAt < to && healedAt + aftermath > from) ||
      this.#jobs.some(({ enterAt, end, endAt }) => enterAt < to && (end === 'open' || endAt + (end === 'death' ? aftermath : 0) > from)) ||
      begin.contenders.some((name) => pauses.longest(name, from - (to - from), to) > (to - from) / 4)
    );
  }

  conclude() {
    const done = this.#jobs.filter(({ end }) => end === 'exit');
    const [repeats, skipped] = [this.#repeats(done), this.#skipped()];
    const periods = new Set(done.map(({ period }) => period)).size;
    const failures = [
      ...(repeats.length > 0 ? [`${repeats.length} done again`] : []),
      ...(skipped.length > 0 ? [`${skipped.length} left out`] : []),
    ];
    return {
      name: this.name,
      verdict: failures.length > 0 ? 'fail' : done.length > 0 ? 'pass' : 'info',
      measured: {
        what: `${plural(done.length, 'job')} in ${plural(periods, 'period')}`,
        value: failures.join(', ') || (done.length > 0 ? 'each done once' : 'nothing to judge'),
      },
      values: { jobs: done.length, periods, repeats: repeats.length, skipped: skipped.length },
      findings: [...repeats.slice(0, FINDINGS_KEPT), ...skipped],
    } as const;
  }
}
