/**
 * Many forms redirect to the same page whether they succeed or not, and leave their message in the
 * session. If a refusal of that kind would explain a trial, the trial proves no bug.
 */

import { within } from '../../learn/facts/facts.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { mismatchOf, type Result } from './comparison.ts';
import type { Reference } from './reference.ts';

/** A shorter key may be in a cookie by chance. */
const SHORTEST_SESSION_ID = 16;

/**
 * A table keeps the call's session if a changed row has a value that is also in the call's cookies.
 */
const sessionTablesOf = (
  { sentCookies = '' }: ObservedCall,
  results: readonly Result[],
): string[] =>
  results
    .flatMap(({ changes }) => changes)
    .filter(({ id, before }) =>
      Object.values(before ?? id).some(
        (value) =>
          value !== null && value.length >= SHORTEST_SESSION_ID && sentCookies.includes(value),
      ),
    )
    .map(({ table }) => table);

/** The call without which a serial order leaves the same data, apart from its session. */
export const hiddenRefusalIn = (
  trial: Result,
  { serial, isData, clientOf }: Reference,
): ObservedCall | undefined =>
  trial.calls.find((call) => {
    if (!call.mayHideRefusal) return false;
    const sessions = sessionTablesOf(call, [trial, ...serial]);
    const dataOf = (result: Result): Result =>
      within(result, (table) => isData(table) && !sessions.includes(table));
    const calls = trial.calls.map((one) =>
      one === call ? { ...one, outcome: 'refused' as const } : one,
    );
    return !mismatchOf(dataOf({ ...trial, calls }), serial.map(dataOf), clientOf);
  });
