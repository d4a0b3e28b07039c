/** Collects what the duties are judged on. The tap's lines are bounded, and nothing is kept of a history without them. */
import type { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import { type Handlers, inOrder } from '../checkers/checker.ts';
import { Entries } from './entries.ts';
import { Evidence } from './evidence.ts';
import { neededOf } from './routine.ts';
import { Turns } from './turns.ts';

/** The routine of a self-driven program is forgotten whenever the record has doubled, from this size on. */
const SMALL = 2_000;

export class Conversation {
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #turns = new Turns();
  readonly #entries = new Entries();
  #limit = SMALL;
  #hasBegun = false;
  #fullAt: Nanos | undefined;

  constructor(run: RunState) {
    this.#run = run;
    const begin = (): void => {
      this.#hasBegun = true;
    };
    const whileRecording = Object.entries<(event: never, line: number) => void>({ ...this.#turns.on, ...this.#entries.on }).map(
      ([kind, handle]) => [kind, (event: HistoryEvent, line: number) => this.#isRecording && handle(event as never, line)],
    );
    const full: Handlers['tap-full'] = ({ at }) => {
      this.#fullAt = at;
    };
    const reply: Handlers['reply'] = ({ at }) => {
      if (run.lock.evidence === 'self-driven' && this.#size > this.#limit) this.#forgetRoutine(at);
    };
    this.on = inOrder({ watch: begin, connection: begin, 'tap-full': full }, Object.fromEntries(whileRecording), { reply });
  }

  get #isRecording(): boolean {
    return this.#hasBegun && this.#fullAt === undefined;
  }

  get #size(): number {
    return this.#turns.all.length + this.#entries.exchanges.size;
  }

  #forgetRoutine(now: Nanos): void {
    const needed = neededOf(new Evidence(this.#run, this.#turns.all, this.#entries, now));
    this.#turns.all = this.#turns.all.filter(needed.hasTurn);
    this.#entries.retain(needed);
    this.#limit = Math.max(SMALL, 2 * this.#size);
  }

  /** Call it once, after the last line. */
  conclude(lastAt: Nanos): Evidence {
    const end = this.#fullAt ?? lastAt;
    this.#entries.end(end);
    return new Evidence(this.#run, this.#turns.all, this.#entries, end);
  }
}
