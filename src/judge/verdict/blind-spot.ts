/**
 * Withdraws findings that rest on queries which the test failed to record. The proxy can go blind:
 * its record is full, it is overloaded, or it cannot read the traffic. A missing query could then
 * make a correct lock look broken.
 *
 * So only the findings that were complete before that moment are kept. If one is dropped, or if the
 * holds themselves were read from the queries, the run is inconclusive.
 */
import type { RunState } from '../../history/run-state.ts';
import { type Blindness, blindnessInWords, hidesHolds } from '../../model/conversation.ts';
import type { EventOf } from '../../model/event.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import type { Handlers } from '../checkers/checker.ts';

type BlindnessEvent = EventOf<Blindness['type']>;

export class BlindSpot {
  readonly #run: RunState;
  /** The event from which on findings are unreliable. Undefined while all of them can be kept. */
  #blindingEvent: BlindnessEvent | undefined;
  /** The run's holds come from its queries, so some of them are missing too. */
  #hidesHolds = false;
  #hasDroppedFinding = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    'tap-full': (event) => this.#noteBlindness(event),
    'tap-overloaded': (event) => this.#noteBlindness(event),
    unreadable: (event) => this.#noteBlindness(event),
  };

  #noteBlindness(event: BlindnessEvent): void {
    if (this.#hidesHolds) return;
    // Without a witness, the lock reports its holds itself, and none can be missed.
    this.#hidesHolds = hidesHolds(event, this.#run.subject.witness);
    // A full record alone withdraws nothing: the search for bugs in the queries simply stops where
    // the record ends.
    const isHarmless = event.type === 'tap-full' && !this.#hidesHolds;
    if (!isHarmless) this.#blindingEvent ??= event;
  }

  /**
   * The findings that were complete before the proxy went blind. If any is dropped,
   * `reliablePartOf` makes the run inconclusive.
   */
  keepReliable<F extends Finding>(findings: readonly F[]): readonly F[] {
    if (!this.#blindingEvent) return findings;
    // An overload is reported some time after it began.
    const since =
      this.#blindingEvent.type === 'tap-overloaded'
        ? this.#blindingEvent.from
        : this.#blindingEvent.at;
    const complete = findings.filter(({ to }) => to !== undefined && to < since);
    this.#hasDroppedFinding ||= complete.length < findings.length;
    return complete;
  }

  /**
   * The check's result without what the blind spot makes unreliable. Pass the run's breaches to
   * `keepReliable` first, because a dropped breach changes the result for `coverage`. The findings
   * of the other checks rest on the holds, so they are filtered only if holds may be missing.
   */
  reliablePartOf<C extends CheckResult>(check: C): C {
    // The check `coverage` says whether the run tested anything, so it is the one that makes the
    // run inconclusive.
    if (
      check.name === 'coverage' &&
      this.#blindingEvent &&
      (this.#hidesHolds || this.#hasDroppedFinding)
    ) {
      const reason: Finding = {
        check: check.name,
        text: `${blindnessInWords(this.#blindingEvent)}.`,
        contenders: [],
        lines: [],
        counts: true,
      };
      return { ...check, verdict: 'inconclusive', findings: [reason] };
    }
    if (!this.#hidesHolds) return check;
    const findings = this.keepReliable(check.findings);
    // A failure stands only if a finding is left that counts against the lock.
    const keepsVerdict = check.verdict !== 'fail' || findings.some(({ counts }) => counts);
    if (keepsVerdict) return { ...check, findings };
    return {
      ...check,
      verdict: 'inconclusive',
      measured: { ...check.measured, value: 'requests are missing' },
      findings,
    };
  }
}
