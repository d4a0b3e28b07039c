/** Keeps the lines in which the test has steered the run, for rules that ask after the last line. */

import type { EventOf, HistoryEvent } from '../model/event.ts';

const TYPES = ['milestone', 'gate', 'kept', 'overtime', 'fault', 'clock'] as const;

type ControlType = (typeof TYPES)[number];

export type ControlLine<T extends ControlType> = EventOf<T> & { readonly line: number };

export class ControlLines {
  readonly #byType = new Map<string, HistoryEvent[]>(TYPES.map((type) => [type, []]));

  see(event: HistoryEvent, line: number): void {
    this.#byType.get(event.type)?.push(Object.assign({ line }, event));
  }

  of<T extends ControlType>(type: T): readonly ControlLine<T>[] {
    return this.#byType.get(type) as ControlLine<T>[];
  }
}
