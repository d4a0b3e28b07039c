/**
 * Keeps a bug in one checker from ending the whole judgement of a run. `GuardedChecker` subscribes
 * a checker to the events of the history. If the checker throws, there or in its conclusion, its
 * verdict is `unknown` and the other checkers go on.
 */
import { messageOf } from '../../model/errors.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult } from '../../model/verdict.ts';
import type { Checker } from './checker.ts';
import type { EventDispatcher } from './event-dispatcher.ts';

/** The `measured.what` of a result that stands for an exception. */
const CRASHED = 'the check itself failed';

/** The exceptions that checkers threw, in words. */
export const crashesIn = (checks: readonly CheckResult[]): string[] =>
  checks.flatMap(({ name, measured }) =>
    measured.what === CRASHED ? `the check ${name} failed: ${measured.value}` : [],
  );

export class GuardedChecker {
  readonly #checker: Checker;
  /** The message of the checker's exception, if it has thrown one. */
  #failure: string | undefined;

  constructor(checker: Checker, dispatcher: EventDispatcher) {
    this.#checker = checker;
    for (const [kind, handle] of [checker.on ?? []].flat().flatMap(Object.entries)) {
      dispatcher.add({
        [kind]: (event: unknown, line: number) => this.#guard(() => handle(event, line)),
      });
    }
  }

  /** After an exception, the checker is not called again. */
  #guard<T>(call: () => T): T | undefined {
    try {
      if (this.#failure === undefined) return call();
    } catch (error) {
      this.#failure = messageOf(error);
    }
    return undefined;
  }

  conclude(lastAt: Nanos, before: readonly CheckResult[]): CheckResult {
    const { name } = this.#checker;
    const result = this.#guard(() => this.#checker.conclude(lastAt, before));
    if (result) return result;
    return {
      name,
      verdict: 'unknown',
      measured: { what: CRASHED, value: this.#failure ?? '' },
      values: {},
      findings: [],
    };
  }
}
