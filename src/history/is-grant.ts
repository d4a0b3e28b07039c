/**
 * Whether a line is a grant: a successful acquire, or the `enter` of a self-driven program, which
 * does not report its acquires.
 */
import type { Begin, HistoryEvent } from '../model/event.ts';

export const isGrant = (event: HistoryEvent, { work }: Pick<Begin, 'work'>): boolean =>
  event.type === 'ok' ? event.f === 'acquire' : event.type === 'enter' && work === true;
