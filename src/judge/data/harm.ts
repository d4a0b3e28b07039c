/** Reads what has gone wrong from the serial check's table, whose first row has the replies. */

import type { Difference, DifferenceRow } from '../../model/stored/difference.ts';

const acceptedIn = (replies = ''): number =>
  replies.split(', ').filter((reply) => /^(?:[23]\d\d|exit code 0)$/.test(reply)).length;

/** Whether one of the requests at once was refused or has failed. */
export const hasRefusal = (difference: Difference | undefined): boolean => {
  const replies = difference?.rows[0]?.atOnce;
  return replies !== undefined && acceptedIn(replies) < replies.split(', ').length;
};

export const differingRowsOf = (difference: Difference | undefined): DifferenceRow[] =>
  difference?.rows.slice(1).filter(({ inTurn, atOnce }) => inTurn !== atOnce) ?? [];

/** Whether both requests have succeeded, although only one does if they come in turn. */
export const acceptsTooMany = (difference: Difference | undefined): boolean => {
  const [replies] = difference?.rows ?? [];
  if (!replies) return false;
  // A refusal may have the status of a success. If no data differs, the replies must be the harm.
  if (differingRowsOf(difference).length === 0) return true;
  return acceptedIn(replies.atOnce) > Math.max(1, acceptedIn(replies.inTurn));
};

export const isTimestamp = ({ what }: DifferenceRow, difference: Difference | undefined): boolean =>
  difference?.traits?.timestamps.includes(what) === true;

export const harmsOnlyTimestamps = (difference: Difference | undefined): boolean =>
  difference !== undefined &&
  !acceptsTooMany(difference) &&
  differingRowsOf(difference).every((row) => isTimestamp(row, difference));
