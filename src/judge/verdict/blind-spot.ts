/** Where the tap could not follow the requests, no finding that rests on them counts. */
import type { RunState } from '../../history/run-state.ts';
import { type Blindness, blindnessInWords, hidesHolds } from '../../model/conversation.ts';
import type { EventOf } from '../../model/event.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';

type BlindLine = EventOf<Blindness['type']>;

export class BlindSpot {
  readonly #run: RunState;
  #start: BlindLine | undefined;
  #hidesHolds = false;
  #hasDropped = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    'tap-full': (event) => this.#begin(event),
    'tap-overloaded': (event) => this.#begin(event),
    unreadable: (event) => this.#begin(event),
  };

  #begin(event: BlindLine): void {
    if (this.#hidesHolds) return;
    this.#hidesHolds = hidesHolds(event, this.#run.begin.witness);
    // The duties end with a full record by themselves.
    if (this.#hidesHolds || event.type !== 'tap-full') this.#start ??= event;
  }

  /** The findings that were complete before it. */
  before<F extends Finding>(findings: readonly F[]): readonly F[] {
    if (!this.#start) return findings;
    const since = this.#start.type === 'tap-overloaded' ? this.#start.from : this.#start.at;
    const complete = findings.filter(({ to }) => to !== undefined && to < since);
    this.#hasDropped ||= complete.length < findings.length;
    return complete;
  }

  /**
   * Call it after `before` has seen the breaches. The holds of a service come from its requests,
   * and so does all that its checks find.
   */
  limit<C extends CheckResult>(check: C): C {
    if (check.name === 'coverage' && this.#start && (this.#hidesHolds || this.#hasDropped)) {
      const reason: Finding = {
        check: check.name,
        text: `${blindnessInWords(this.#start)}.`,
        contenders: [],
        lines: [],
        counts: true,
      };
      return { ...check, verdict: 'inconclusive', findings: [reason] };
    }
    if (!this.#hidesHolds) return check;
    const findings = this.before(check.findings);
    if (check.verdict !== 'fail' || findings.some(({ counts }) => counts)) {
      return { ...check, findings };
    }
    return {
      ...check,
      verdict: 'inconclusive',
      measured: { ...check.measured, value: 'requests are missing' },
      findings,
    };
  }
}
