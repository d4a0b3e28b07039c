/**
 * The reason for skipping a run that has stalled through a known bug. Stored reports have only this
 * text, so it must not change.
 */
const PREFIX = 'the test did not wait again for the stall of the bug ';

export const repeatedStallInWords = (bug: string): string => `${PREFIX}${bug}`;

/** The name of the bug, if this is such a reason. */
export const bugOfRepeatedStall = (reason: string | undefined): string | undefined =>
  reason?.startsWith(PREFIX) ? reason.slice(PREFIX.length).split('.')[0] : undefined;
