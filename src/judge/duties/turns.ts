/** Follows each asker's turns: it asks for the lock, may hold it, and releases it. */
import type { EventOf, Outcome } from '../../model/event.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from '../checkers/checker.ts';

export const NEVER: Nanos = Number.POSITIVE_INFINITY;

export interface Moment {
  readonly at: Nanos;
  readonly line: number;
}

export interface Turn {
  readonly asker: string;
  /** The asker's contender, whose connections it uses. */
  readonly process: string;
  readonly key: string;
  /** Absent for a self-driven program, which reports only its holds. */
  readonly asked?: Moment;
  entered?: Moment;
  /** The end of the hold. `left`: the program had left earlier, at an unknown time. `since`: its line was read late. */
  exited?: Moment & { readonly how: 'done' | 'lost' | 'left' | 'died'; readonly since?: Nanos | undefined };
  /** The lock reported a failed extension to the test, which decides what its holder does then. */
  wasRefusedExtension?: true;
  /** When its lease was last seen or reported to be extended. */
  extendedAt?: Nanos;
  /** The test extends the lease, and not the lock. */
  isExtendedOnDemand?: true;
  /** Its release was cancelled, and the program did not repeat it. */
  gaveUpRelease?: true;
  died?: Moment;
  readonly from: Nanos;
  /** When it was refused, finished its release, or died. */
  to: Nanos;
}

export type HeldTurn = Turn & { readonly entered: Moment };

export const wasHeld = (turn: Turn): turn is HeldTurn => turn.entered !== undefined;

export class Turns {
  readonly all: Turn[] = [];
  /** By asker, then by key. */
  readonly #open = new Map<string, Map<string, Turn>>();

  readonly on: Handlers = {
    'invoke acquire': (event, line) => {
      const turn = this.#turnOf(event);
      if (turn && !turn.entered) return;
      this.#end(event);
      this.#begin(event, { at: event.at, line });
    },
    'fail acquire': (event) => {
      if (!event.waits) this.#end(event);
    },
    enter: (event, line) => {
      if (this.#turnOf(event)?.entered) this.#end(event);
      (this.#turnOf(event) ?? this.#begin(event)).entered = { at: event.at, line };
    },
    'invoke extend': (event) => {
      const turn = this.#turnOf(event);
      if (turn && !event.seen && !event.reported) turn.isExtendedOnDemand = true;
    },
    'ok extend': (event) => {
      const turn = this.#turnOf(event);
      if (turn?.asked) turn.extendedAt = event.at;
    },
    'fail extend': (event) => this.#refusedExtension(event),
    'info extend': (event) => this.#refusedExtension(event),
    exit: (event, line) => {
      const turn = this.#turnOf(event);
      if (!turn) return;
      turn.exited = { at: event.at, line, since: event.since, how: event.left ? 'left' : event.lost ? 'lost' : 'done' };
      if (!turn.asked || event.left) this.#end(event);
    },
    'ok release': (event) => this.#end(event),
    'fail release': (event) => this.#end(event),
    'info release': (event) => {
      const turn = this.#turnOf(event);
      if (turn && event.cancelled) turn.gaveUpRelease = true;
      this.#end(event);
    },
    // An acquire with an unknown outcome may still lead to an `enter`. A gate shows that it has not.
    gate: ({ writer, gate, at }) => {
      if (gate === 'acquire') for (const key of this.#open.get(writer)?.keys() ?? []) this.#end({ writer, key, at });
    },
    kill: (event, line) => this.#died(event, line),
    death: (event, line) => this.#died(event, line),
  };

  #turnOf({ writer, key }: { readonly writer: string; readonly key: string }): Turn | undefined {
    return this.#open.get(writer)?.get(key);
  }

  #begin({ writer, key, at }: EventOf<'invoke' | 'enter'>, asked?: Moment): Turn {
    const turn: Turn = { asker: writer, process: processOf(writer), key, ...(asked && { asked }), from: at, to: NEVER };
    this.all.push(turn);
    this.#open.set(writer, (this.#open.get(writer) ?? new Map()).set(key, turn));
    return turn;
  }

  #end(event: { readonly writer: string; readonly key: string; readonly at: Nanos }): void {
    const turn = this.#turnOf(event);
    if (!turn) return;
    turn.to = event.at;
    const turns = this.#open.get(event.writer);
    turns?.delete(event.key);
    if (turns?.size === 0) this.#open.delete(event.writer);
  }

  #refusedExtension(event: Outcome): void {
    const turn = this.#turnOf(event);
    if (turn) turn.wasRefusedExtension = true;
  }

  #died({ contender, at }: EventOf<'kill' | 'death'>, line: number): void {
    const turns = [...this.#open.values()].flatMap((ofAsker) => [...ofAsker.values()]);
    for (const turn of turns.filter(({ process, asker }) => process === contender || asker === contender)) {
      turn.died = { at, line };
      if (turn.entered) turn.exited ??= { at, line, how: 'died' };
      this.#end({ writer: turn.asker, key: turn.key, at });
    }
  }
}
