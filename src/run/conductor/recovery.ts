/**
 * Waits for the lock to work again at the end of a run. Surviving a fault is not enough: once it is
 * healed, contenders must be granted the lock again, as often and as soon as the story's `recovery`
 * says. The outcome goes into the history as a milestone, which the judge reads.
 */

import { isGrant } from '../../history/is-grant.ts';
import { lockModelOf } from '../../history/lock-model.ts';
import { missedInWords, RECOVERY } from '../../history/recovery.ts';
import type { Begin, HistoryEvent } from '../../model/event.ts';
import type { Story } from '../../model/scenario.ts';
import { type Millis, millis } from '../../model/time.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';
import type { LiveContention } from './live-contention.ts';

/** Long enough for a program to be started again, and to ask for the lock. */
const CONTENTION_LIMIT: Millis = 10_000;

/** Extra time after a session has ended, for an election and for a waiter that backs off. */
const HANDOVER_LIMIT: Millis = 8_000;

/**
 * A fault may have orphaned a session. Only a run that outlasts that session can tell it from a
 * lock that is stuck.
 */
const sessionPatience = (begin: Begin): Millis => {
  const { session, evidence, outlivesOwner } = lockModelOf(begin);
  return session !== undefined && evidence === 'grants'
    ? millis(outlivesOwner) + HANDOVER_LIMIT
    : 0;
};

export interface RecoveryOptions {
  readonly recovery: Story['recovery'];
  readonly begin: Begin;
  readonly contenders: Pick<ContenderControl, 'recover'>;
  readonly contention: LiveContention;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly signal: AbortSignal;
}

/**
 * Waits for the wanted number of grants, and records whether they came in time.
 * @returns whether they did
 */
export const awaitRecovery = async ({
  recovery: wanted,
  begin,
  contenders,
  contention,
  watch,
  log,
  signal,
}: RecoveryOptions): Promise<boolean> => {
  const { grants, within, unhealed } = wanted;
  watch.mark();
  contenders.recover();
  if (grants === 0) return true;
  const when = unhealed ? 'while the faults last' : 'after everything was healed';
  const awaitGrants = async (from: Millis, until: Millis): Promise<boolean> => {
    // Each wait sees all events since the mark.
    let grantCount = 0;
    const granted = (event: HistoryEvent): boolean => {
      if (!isGrant(event, begin)) return false;
      grantCount += 1;
      return grantCount === grants;
    };
    const last = await unlessLate(watch.next(granted, until - from, signal), undefined, signal);
    if (last) {
      log.milestone(RECOVERY, 'recovered', `${grants} more grants ${when}`);
    } else {
      log.milestone(
        RECOVERY,
        'missed',
        `${missedInWords({ seen: grantCount, wanted: grants, within: until })} ${when}`,
      );
    }
    return last !== undefined;
  };
  const patience = unhealed ? 0 : sessionPatience(begin);
  const recovered =
    (await awaitGrants(0, within)) || (patience > within && (await awaitGrants(within, patience)));
  // Programs that a fault has ended come back one by one. The first may take all these grants
  // alone, which would prove nothing.
  if (recovered && contention.isMissing) {
    await unlessLate(
      watch.next(() => !contention.isMissing, CONTENTION_LIMIT, signal),
      undefined,
      signal,
    );
  }
  return recovered;
};
