/**
 * Whether a line shows that a process got the lock. A self-driven program (`work`) does not report
 * its acquires, so its `enter` counts instead.
 */

import type { Begin, HistoryEvent } from '../model/event.ts';

export const isGrant = (event: HistoryEvent, { work }: Pick<Begin, 'work'>): boolean =>
  event.type === 'ok' ? event.f === 'acquire' : event.type === 'enter' && work === true;
