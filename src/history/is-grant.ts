/**
 * Whether a line shows that a process got the lock. A self-driven program does not report its
 * acquires, so its `enter` counts instead.
 */

import type { HistoryEvent } from '../model/event.ts';
import type { RunSubject } from '../model/run-subject.ts';

export const isGrant = (event: HistoryEvent, { isSelfDriven }: RunSubject): boolean =>
  event.type === 'ok' ? event.f === 'acquire' : event.type === 'enter' && isSelfDriven;
