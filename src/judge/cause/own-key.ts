/**
 * Decides whether a reading shows the key of one grant. A reading has only the key's value, and
 * some locks write the same value for every holder, such as the name of the host. An equal value
 * may then be the key of the holder before or after.
 */

import type { Grant } from '../../history/grant.ts';
import { hasKey, isStored, type KeyReading } from '../../history/key-readings.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { millisToNanos } from '../../model/time.ts';
import { CLOCK_ERROR } from '../../model/tolerances.ts';

export type KeyTest = (reading: KeyReading, node: string) => boolean;

export const ownKeyTestOf = (grant: Grant, { grants }: RunState): KeyTest => {
  const { key, token, okLine, firstLeaseEnd } = grant;
  const alike = grants.all.filter((other) => other.key === key && other.token === token);
  // A server stores a key before its holder reports the grant, so the attempt's start counts.
  const nextStart = alike.find((other) => other.okLine > okLine)?.start ?? NEVER;
  // A replica that has missed a release keeps the previous key, which expires earlier.
  const mayMeetPrevious = alike[0] !== grant && Number.isFinite(firstLeaseEnd);
  const isPrevious: KeyTest = ({ nodes, to }, node) => {
    const stored = nodes[node];
    if (!mayMeetPrevious || !isStored(stored) || stored.pttl === undefined) return false;
    return to + millisToNanos(stored.pttl) < firstLeaseEnd - CLOCK_ERROR;
  };
  return (reading, node) =>
    hasKey(reading, node, token) && reading.to <= nextStart && !isPrevious(reading, node);
};
