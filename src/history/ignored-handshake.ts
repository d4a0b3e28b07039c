/**
 * Detects an ignored handshake: a starting ZooKeeper may accept a connection, and neither answer
 * nor close it. The judge uses this to explain why a process did not get the lock in that time.
 */

import { effectsOf } from '../model/fault-kinds.ts';
import type { Nanos } from '../model/time.ts';
import { BUSY_DELAY } from '../model/tolerances.ts';
import type { RunState } from './run-state.ts';

const START_OF_RUN: Nanos = 0;

/**
 * Whether the process spent this time waiting for a session, on an open connection that no fault
 * had cut.
 */
export const awaitsHandshake = (
  process: string,
  from: Nanos,
  to: Nanos,
  { traffic, faults }: RunState,
): boolean => {
  // The end of a run closes every connection, so the last moments are left out.
  const end = to - BUSY_DELAY;
  const lastQuery = traffic.sentBy(process, START_OF_RUN, end).at(-1);
  if (lastQuery?.shape !== 'connect' || lastQuery.reply || lastQuery.at > from) return false;
  const wasCut = faults.all.some(
    ({ kind, healedAt }) => effectsOf(kind).cutsLinks && healedAt >= lastQuery.at,
  );
  return !wasCut && traffic.disconnectsOf(process, lastQuery.at, end).length === 0;
};
