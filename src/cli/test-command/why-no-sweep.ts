/**
 * Decides whether `test` can sweep a lock. For that, each contender needs its own links to the
 * servers, and must take the lock several times within seconds.
 */

import { startsWithStory } from '../../model/application.ts';
import { applicationOf } from '../../model/custom-lock.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { LONGEST_AWAITED_PERIOD } from '../../model/period.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { RunFlags } from '../run-flags.ts';

/** The reason, which the report puts in parentheses. Undefined if the lock can be swept. */
export const whyNoSweep = (
  { customLock, contract }: LockDefinition,
  { ownRedis, ...choice }: Pick<RunFlags, 'ownRedis' | 'only' | 'skippedSituations'>,
): string | undefined => {
  const application = applicationOf(customLock?.traits);
  const whyNotChosen = whyLeftOut('slow-request', choice);
  if (whyNotChosen) return whyNotChosen;
  if (ownRedis)
    return 'the test does that only on servers that it has started, and not with --own-redis';
  if (customLock?.traits.sharesLinks) {
    return 'that needs a separate route to the servers for each instance, and with {announce} all share one';
  }
  if (application && !application.callsWork) {
    return 'the test must be able to prolong the work, so let the work call $WORK_URL/KEY';
  }
  // `startsWithStory`: the work happens once or seldom, as in a migration, so the instances are
  // only started when a scenario begins. `approach` lists their last queries before they take the
  // lock.
  if (application?.approach?.length && startsWithStory(application)) {
    return 'the work is rare, so the test has delayed only the last queries before it';
  }
  const isRare = application
    ? startsWithStory(application)
    : (contract?.oncePer?.length ?? 0) > LONGEST_AWAITED_PERIOD;
  return isRare ? 'that needs work that comes again within seconds' : undefined;
};
