/**
 * Follows a run of `recovery` to its last line. The judge's main record ends where the roll call's
 * experiment begins, but that is often before the first instance is back. The lock and the jobs must
 * be watched beyond that, so they get a record of their own.
 */

import { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { CheckResult } from '../../model/verdict.ts';
import { Facts } from '../cause/facts.ts';
import { EventDispatcher } from '../checkers/event-dispatcher.ts';
import { GuardedChecker } from '../checkers/guarded-checker.ts';
import { MutualExclusion } from '../checkers/overlap/mutual-exclusion.ts';

export interface WholeRun {
  readonly facts: Facts;
  readonly exclusion: CheckResult;
}

export class WholeRunReader {
  readonly #facts: Facts;
  readonly #dispatcher: EventDispatcher;
  readonly #exclusion: GuardedChecker;

  /** Undefined unless this is a run of `recovery` that records holds. */
  static of(begin: Begin): WholeRunReader | undefined {
    if (!begin.failover) return undefined;
    const run = new RunState(begin);
    return run.subject.kind === 'data' ? undefined : new WholeRunReader(run);
  }

  private constructor(run: RunState) {
    this.#facts = new Facts(run);
    this.#dispatcher = new EventDispatcher(run);
    this.#exclusion = new GuardedChecker(new MutualExclusion(run), this.#dispatcher);
  }

  see(event: HistoryEvent, line: number): void {
    this.#dispatcher.dispatch(event, line);
  }

  conclude(): WholeRun {
    this.#dispatcher.end();
    return { facts: this.#facts, exclusion: this.#exclusion.conclude(this.#dispatcher.lastAt, []) };
  }
}
