/**
 * Finds holds that the kill of a server did not test, on servers whose protocol we do not know. The
 * test probes such a server to see whether it is back, but it also answers during an election, when
 * it would grant the lock to nobody. If the holder leaves before the election ends, no rival had a
 * chance to get in.
 *
 * Only the clients show that the servers were ready: another contender is refused, or the lock is
 * granted again soon after its release.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { SERVER_DELAY } from '../../../model/tolerances.ts';

const wereReadyDuring = ({ endAt, next }: Hold, { faults, grants }: RunState): boolean => {
  // A refusal says nothing about the servers once another fault has begun or ended.
  const changedAt = faults.lastChangeBefore(endAt);
  // A failed attempt is no refusal if the lock's acquire goes on waiting.
  const wasRefused = grants.acquires.some(
    ({ outcome }) =>
      outcome.type === 'fail' && !outcome.waits && outcome.at > changedAt && outcome.at < endAt,
  );
  return wasRefused || (next?.enterAt ?? NEVER) <= endAt + SERVER_DELAY;
};

/** The hold that the test ended before the servers were seen to be ready after this fault. */
export const releasedEarly = ({ kind, injectLine }: FaultSpan, run: RunState): Hold | undefined => {
  if (!effectsOf(kind).losesKeys) return undefined;
  // A holder that left because its lock reported a loss was not released by the test.
  const wasReleased = ({ end, lossReported }: Hold): boolean => end === 'exit' && !lossReported;
  return run.holds.all.find(
    (hold) => hold.isOpenAt(injectLine) && wasReleased(hold) && !wereReadyDuring(hold, run),
  );
};
