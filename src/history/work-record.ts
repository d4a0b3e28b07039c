/**
 * What became of each piece of an application's work, under the name that the work has for it.
 * Turns are about its lock instead.
 */

import type { EventOf, HistoryEvent } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { grouped } from '../model/grouped.ts';
import { processOf } from '../model/life.ts';
import type { FaultSpans } from './fault-spans.ts';
import type { Moment } from './time-span.ts';

export interface Piece {
  readonly key: string;
  readonly copy: string;
  readonly began: Moment;
  readonly idempotency: string | undefined;
  readonly fencing: bigint | undefined;
  ended?: Moment;
  /** `interrupted`: its copy hung up, or died. */
  outcome: 'open' | 'done' | 'failed' | 'fenced' | 'interrupted';
}

/** An error that the test gave to a copy's work. A failed statement has no key. */
export interface WorkFailure extends Moment {
  readonly copy: string;
  readonly key?: string;
}

export class WorkRecord {
  /** In the order of their entries. */
  readonly pieces: Piece[] = [];
  readonly submissions: (Moment & { readonly job: string })[] = [];
  readonly failures: WorkFailure[] = [];
  /** When the test stopped waiting for jobs. */
  drained: Moment | undefined;
  readonly #faults: FaultSpans;
  readonly #open = new Map<number, Piece>();
  readonly #byLine = new Map<number, Piece>();

  constructor(faults: FaultSpans) {
    this.#faults = faults;
  }

  of({ enterLine }: { readonly enterLine: number }): Piece | undefined {
    return this.#byLine.get(enterLine);
  }

  /** The first work of another copy on the key of this failure. */
  successorOf({ copy, key, at }: WorkFailure): Piece | undefined {
    return this.pieces.find(
      (piece) => piece.began.at > at && piece.copy !== copy && piece.key === (key ?? piece.key),
    );
  }

  see(event: HistoryEvent, line: number): void {
    const moment = { at: event.at, line };
    if (event.type === 'enter') {
      this.#begin(event, moment);
    } else if (event.type === 'exit') {
      this.#end(event.op, event.rejected ?? (event.left ? 'interrupted' : 'done'), moment);
    } else if (event.type === 'submit') {
      this.submissions.push({ ...moment, job: event.job });
    } else if (event.type === 'milestone' && event.what === 'drained') {
      this.drained = moment;
    } else if (
      event.type === 'reply' &&
      event.injected &&
      this.#faults.lasting.some(({ kind }) => effectsOf(kind).failsWork)
    ) {
      this.failures.push({ ...moment, copy: event.by });
    } else if (event.type === 'death') {
      for (const [op, { copy }] of this.#open) {
        if (copy === event.contender) this.#end(op, 'interrupted', moment);
      }
    }
  }

  #begin({ op, key, writer, idempotency, fencing }: EventOf<'enter'>, began: Moment): void {
    const piece: Piece = {
      key,
      copy: processOf(writer),
      began,
      idempotency,
      fencing: fencing === undefined ? undefined : BigInt(fencing),
      outcome: 'open',
    };
    this.pieces.push(piece);
    this.#open.set(op, piece);
    this.#byLine.set(began.line, piece);
  }

  #end(op: number, outcome: Piece['outcome'], ended: Moment): void {
    const piece = this.#open.get(op);
    if (!piece) return;
    this.#open.delete(op);
    Object.assign(piece, { outcome, ended });
    if (outcome === 'failed') this.failures.push({ ...ended, copy: piece.copy, key: piece.key });
  }
}

/** The finished pieces that took effect. Of those with one idempotency key, only the first does. */
export const withEffect = (pieces: readonly Piece[]): Piece[] =>
  [
    ...grouped(
      pieces.filter(({ outcome }) => outcome === 'done'),
      (piece) => piece.idempotency ?? piece,
    ).values(),
  ].map(([first]) => first);
