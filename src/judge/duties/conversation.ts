/** Collects what the duties are judged on. The tap's lines are bounded, and nothing is kept of a history without them. */
import type { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import { type Handlers, inOrder } from '../checkers/checker.ts';
import { Entries } from './entries.ts';
import { Evidence } from './evidence.ts';
import { Turns } from './turns.ts';

export class Conversation {
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #turns = new Turns();
  readonly #entries = new Entries();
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
    this.on = inOrder({ watch: begin, connection: begin, 'tap-full': full }, Object.fromEntries(whileRecording));
  }

  get #isRecording(): boolean {
    return this.#hasBegun && this.#fullAt === undefined;
  }

  /** Call it once, after the last line. */
  conclude(lastAt: Nanos): Evidence {
    const end = this.#fullAt ?? lastAt;
    this.#entries.end(end);
    return new Evidence(this.#run, this.#turns.all, this.#entries, end);
  }
}
