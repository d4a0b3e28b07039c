/**
 * Waits for the lock to work again at the end of a run. Surviving a fault is not enough: once it is
 * healed, contenders must be granted the lock again, as often and as soon as the scenario's
 * `recovery` says. The outcome is written to the history, from which the verdict is made later.
 */

import { isGrant } from '../../history/is-grant.ts';
import type { LockModel } from '../../history/lock-model.ts';
import { missedInWords, RECOVERY } from '../../history/recovery.ts';
import type { RunSettings } from '../../history/run-description.ts';
import { until } from '../../model/deadline.ts';
import { NO_FURTHER_GRANTS, type Story } from '../../model/scenario.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';
import type { Overtime } from '../nemesis/overtime.ts';
import { isContentionMissing } from './live-contention.ts';

/** Long enough for a program to be started again, and to ask for the lock. */
const CONTENTION_LIMIT: Millis = 10_000;

/** Extra time after a session has ended, for an election and for a waiter that backs off. */
const HANDOVER_LIMIT: Millis = 8_000;

/**
 * How long to wait for a lock that ends with its owner's session. After a fault, the session of a
 * vanished owner may still block the lock. Only a run that outlasts that session can tell this from
 * a lock that is stuck. The result is 0 if no such wait is needed.
 */
export const orphanedSessionLimit = ({ session, evidence, outlivesOwner }: LockModel): Millis => {
  // The evidence is `grants` if the servers show the lock, and the attempts are recorded.
  const isVisibleSessionLock = session !== undefined && evidence === 'grants';
  return isVisibleSessionLock ? nanosToMillis(outlivesOwner) + HANDOVER_LIMIT : 0;
};

export interface RecoveryOptions {
  readonly recovery: Story['recovery'];
  /** The part of `recovery.within` that has passed during the story's last steps. */
  readonly alreadyWaited: Millis;
  readonly begin: RunSettings;
  readonly contenders: Pick<ContenderControl, 'recover'>;
  readonly overtime: Overtime;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly signal: AbortSignal;
}

/**
 * Waits for the wanted number of grants, and records whether they came in time, which includes any
 * overtime.
 * @returns whether they did
 */
export const awaitRecovery = async ({
  recovery,
  alreadyWaited,
  begin,
  contenders,
  overtime,
  watch,
  log,
  signal,
}: RecoveryOptions): Promise<boolean> => {
  const { grants, within, unhealed } = recovery;
  watch.mark(); // earlier grants do not count
  contenders.recover(); // lets all compete freely again
  if (grants === NO_FURTHER_GRANTS) return true;
  const when = unhealed ? 'while the faults last' : 'after everything was healed';
  let grantsSeen = 0;
  const stopCounting = watch.onEvent((event) => {
    if (isGrant(event, watch.run.subject)) grantsSeen += 1;
  });
  // A run with overtime needs no extra wait for an orphaned session, because the overtime is at
  // least as long.
  const deadline = Math.max(
    within,
    unhealed || begin.overtime ? 0 : orphanedSessionLimit(watch.run.lock),
  );
  const { hasCome: recovered, waited } = await overtime
    .waitFor(
      (limit) => watch.until(() => grantsSeen >= grants, limit, signal),
      deadline - alreadyWaited,
    )
    .finally(stopCounting);
  if (recovered) {
    log.milestone(RECOVERY, 'recovered', `${grants} more grants ${when}`);
  } else {
    const missed = missedInWords({
      seen: grantsSeen,
      wanted: grants,
      within: alreadyWaited + waited,
    });
    log.milestone(RECOVERY, 'missed', `${missed} ${when}`);
  }
  // Programs that a fault has ended come back one by one. The first may take all these grants
  // alone, which would prove nothing. So wait until another has competed with it.
  if (recovered) {
    // The question reads all holds, which is too slow to ask it after each line.
    const hasContention = async (): Promise<true | undefined> => {
      watch.look();
      return isContentionMissing(watch.run) ? undefined : true;
    };
    await unlessLate(until(CONTENTION_LIMIT, 'contention', hasContention, signal), false, signal);
  }
  return recovered;
};
