/** Follows the instances that a scenario starts late. */

import type { EventOf, HistoryEvent } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';

export interface LateStart {
  readonly process: string;
  readonly at: Nanos;
  readonly line: number;
  /** The first error of the instance, or of its program. */
  error?: EventOf<'error'> & { readonly line: number };
}

export class LateStarts {
  readonly all: LateStart[] = [];

  see(event: HistoryEvent, line: number): void {
    const { writer: process, at } = event;
    if (event.type !== 'launch' && event.type !== 'error') return;
    const start = this.all.find((candidate) => candidate.process === process);
    if (!start && event.type === 'launch') this.all.push({ process, at, line });
    if (start && event.type === 'error') start.error ??= { ...event, line };
  }
}
