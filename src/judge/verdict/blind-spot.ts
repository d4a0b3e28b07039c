/**
 * Withdraws findings that rest on requests which the test failed to record. The tap, the proxy that
 * records all requests to the servers, can go blind: its record is full, it is overloaded, or it
 * cannot read the traffic. A missing request could then make a correct lock look broken.
 *
 * So only the findings that were complete before that moment are kept. If one is dropped, or if the
 * holds (stays in the critical section) themselves were read from the requests, the run is
 * inconclusive.
 */
import type { RunState } from '../../history/run-state.ts';
import { type Blindness, blindnessInWords, hidesHolds } from '../../model/conversation.ts';
import type { EventOf } from '../../model/event.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';

type BlindLine = EventOf<Blindness['type']>;

export class BlindSpot {
  readonly #run: RunState;
  /** The first event that says that the tap went blind. */
  #start: BlindLine | undefined;
  /** The run's holds come from its requests, so some of them are missing too. */
  #hidesHolds = false;
  /** A finding has been dropped. */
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
    // The rules that find bugs in the requests stop by themselves where a full record ends.
    if (this.#hidesHolds || event.type !== 'tap-full') this.#start ??= event;
  }

  /** The findings that were complete before the tap went blind. */
  before<F extends Finding>(findings: readonly F[]): readonly F[] {
    if (!this.#start) return findings;
    const since = this.#start.type === 'tap-overloaded' ? this.#start.from : this.#start.at;
    const complete = findings.filter(({ to }) => to !== undefined && to < since);
    this.#hasDropped ||= complete.length < findings.length;
    return complete;
  }

  /**
   * The check's result without what the blind spot makes unreliable. Call it after `before` has
   * seen the breaches (the bugs found in the requests). If the holds come from the requests, so
   * does everything that the checks find.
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
