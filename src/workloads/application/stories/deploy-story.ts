/**
 * The story of the scenarios `deploy` and `deploy-timeout` for an application. They imitate a
 * rolling deploy: the instance that holds the lock gets SIGTERM, a new instance starts, and SIGKILL
 * follows after a grace period. The holder must keep its lock until its work has ended, and the
 * lock must be free afterwards.
 */

import type { Application } from '../../../model/application.ts';
import { holds } from '../../../model/expectation.ts';
import { needsWorkAddress, type Objection } from '../../../model/objection.ts';
import { NO_FURTHER_GRANTS, type Step, type Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import {
  NOW,
  onHolder,
  STEP_SLACK,
  safeHoldTimeOf,
  storyOf,
  watchForRival,
} from './application-steps.ts';

/**
 * After its work, an instance may take this long to exit. SIGKILL could otherwise meet it while it
 * hands a job back.
 */
const EXIT_LIMIT: Millis = 10_000;
const DEFAULT_GRACE: Millis = 2_000;

const whyUnfit = (application: Application): Objection | undefined => {
  const { deafness, isLeader, callsWork, period, takeover } = application;
  if (deafness !== undefined) return { why: `needs a service that hears SIGTERM, but ${deafness}` };
  if (isLeader && !callsWork) {
    return needsWorkAddress(
      'must see when the work of a leader ends, and a log need not show that',
    );
  }
  // The preflight kills no holder of periodic work, or of work that overlaps without any fault.
  const overlapsWithoutFault = takeover.kind === 'unmeasured' && period === undefined;
  return overlapsWithoutFault
    ? { why: 'needs a lock that keeps other instances out without a fault' }
    : undefined;
};

/**
 * @param end whether the work ends before SIGKILL is due
 * @returns the reason if the application cannot be tested this way
 */
export const deployStory = (
  application: Application,
  end: 'within-grace' | 'past-grace',
): Story | Objection => {
  const objection = whyUnfit(application);
  if (objection) return objection;
  const { period, renews, hangsUpAfter, grace = DEFAULT_GRACE } = application;
  // How long the test may keep the holder at work, by not answering its call.
  const holdTime =
    period === undefined ? safeHoldTimeOf(application) : Math.min(period / 2, 2 * DEFAULT_GRACE);
  // If its lease or its client's timeout (`hangsUpAfter`) limits the work, SIGKILL must come before
  // that.
  const untilKill = renews && !hangsUpAfter ? grace : Math.min(grace, Math.round(holdTime / 2));
  const endsWithinGrace = end === 'within-grace';
  const inject = {
    kind: 'terminate-contender',
    contender: 'the holder',
    exitWithin: endsWithinGrace ? EXIT_LIMIT : untilKill,
  } as const;
  const steps: Step[] = [
    // The next holder gets SIGTERM. Its work lasts for `holdTime` if it is to end within the grace
    // period, and otherwise until after SIGKILL. The step `gone` sends that: healing this fault
    // waits `exitWithin` for the instance to exit, and then kills it.
    {
      ...onHolder(application, 'sigterm', endsWithinGrace ? holdTime : untilKill + STEP_SLACK),
      inject,
    },
    // c3 is the new instance. It must not get the lock while the old holder still works.
    { name: 'new-copy', when: NOW, let: ['c3'] },
    ...(endsWithinGrace ? [watchForRival(holdTime)] : []),
    { name: 'gone', when: NOW, heal: ['sigterm'], limit: untilKill + STEP_SLACK },
  ];
  const base = storyOf(application, {
    steps,
    instances: 3,
    workload: { waiting: ['c3'], roles: { c3: { connects: 'late' } } },
    expect: holds('a holder keeps its lock until its work has ended'),
  });
  // However rare the work is, one grant is needed to show that the lock is free again. Only work
  // that is done once, such as a migration, needs none: the run waits for that job instead.
  const recovery = {
    ...base.recovery,
    grants: application.worksOnce ? NO_FURTHER_GRANTS : Math.max(1, base.recovery.grants),
  };
  return { ...base, recovery };
};
