/**
 * Whether a line of the history shows that a process got the lock. That is the `ok` line of an
 * acquire (`f` names the operation). A program that takes its locks by itself (`work`) does not
 * report its acquires, so its `enter` line, the start of its critical section, counts instead.
 */

import type { Begin, HistoryEvent } from '../model/event.ts';

export const isGrant = (event: HistoryEvent, { work }: Pick<Begin, 'work'>): boolean =>
  event.type === 'ok' ? event.f === 'acquire' : event.type === 'enter' && work === true;
