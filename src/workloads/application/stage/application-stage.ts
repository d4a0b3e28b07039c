/**
 * Prepares and ends one run of a measured application. Before the story, it waits until all
 * instances are ready. It then lets the steps detain a holder, and make its work fail. Afterwards
 * it waits for unfinished jobs, and records a standstill if there is one.
 */

import type { RunState } from '../../../history/run-state.ts';
import {
  type ApplicationTraits,
  decodeTakeover,
  LONGEST_POLL,
  RARE_WORK,
  startsWithStory,
} from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import type { ServiceTraits } from '../../../model/service.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import type { Contenders } from '../../../testbed/contenders.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';
import { unlessLate } from '../../../testbed/unless-late.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';
import { ApplicationDetention } from './application-detention.ts';
import { awaitJobs } from './await-jobs.ts';
import { awaitStepDown } from './await-step-down.ts';
import { commonestLine, linesPrintedBy } from './commonest-line.ts';
import { BACKLOG_TIME, Readiness } from './readiness.ts';
import type { ServiceRun } from './service-stage.ts';
import { settleWork } from './settle-work.ts';
import { WorkProgress } from './work-progress.ts';

/**
 * Once work is overdue by `suspect`, the run waits to see whether it comes. Once it is overdue by
 * `certain`, the application counts as having stopped.
 */
const OVERDUE = { suspect: 20_000, certain: 90_000 } as const satisfies Record<string, Millis>;

interface StageOptions {
  readonly service: ServiceTraits;
  /** The instances that start at once. */
  readonly instances: readonly string[];
  /** Its work is due once in a period. */
  readonly isPeriodic: boolean;
  readonly isTrial: boolean;
  readonly progress: (text: string) => void;
  readonly history: LiveHistory;
  readonly witness: ServiceWitness;
  readonly contenders: Contenders;
  /** The folder of the instances' output. */
  readonly logs: string;
  readonly startLimit: Millis;
  readonly signal: AbortSignal;
}

/**
 * The roll call needs each instance to get work at the end of a run. This says why that cannot be
 * arranged, and is undefined if it can.
 */
const whyNoRollCall = (
  application: ApplicationTraits,
  isLeader: boolean,
  { subject, begin }: RunState,
): string | undefined => {
  if (application.worksOnce) return 'its work is done only once';
  // The roll call itself decides whether a stated period is too long.
  if (application.interval > RARE_WORK && !subject.isPeriodic) {
    if (!begin.failover) return 'its work is too rare';
    if (application.interval > LONGEST_POLL) {
      return 'its work is too rare; if it comes at least once a minute, state its period with --once-per';
    }
  }
  return isLeader && decodeTakeover(application).kind === 'never'
    ? 'no standby takes over from a dead leader'
    : undefined;
};

/** Must be called before the instances start. */
export const applicationStage = ({
  service,
  instances,
  isPeriodic,
  isTrial,
  progress: showProgress,
  history: { watch, clock, writer },
  witness,
  contenders,
  logs,
  startLimit,
  signal,
}: StageOptions): ServiceRun => {
  const { application, log, hasOwnWork } = service;
  const detainer = new ApplicationDetention(witness, log?.leader !== undefined);
  const readiness = new Readiness({
    contenders,
    clock,
    startLimit,
    logs,
    doing: showProgress,
    isUnannounced: witness.isUnannounced,
  });
  const { infra } = watch.run.begin;
  const { foundLock } = watch.run.subject;
  const workProgress = new WorkProgress(watch.run, {
    instances,
    worksOnce: application?.worksOnce === true,
    hasNewServers: infra !== 'external',
    foundLock,
  });
  watch.onEvent((event) => {
    workProgress.see(event);
    detainer.follow(event);
    readiness.see(event);
  });
  return {
    async stage(onStarted) {
      // If the work is rare or is done only once, the steps must not miss it, so they begin at
      // once.
      if (application && !startsWithStory(application)) {
        await readiness.waitFor(instances, { hasLoad: !hasOwnWork }, signal);
        onStarted();
        // If the instances are known to share the work, each gets time for a hold of its own.
        // Periodic work only gets time to finish the jobs that piled up during the start.
        if (application.takesTurns && hasOwnWork) {
          await readiness.afterTurns(instances, application.interval, signal);
        } else if (isPeriodic) {
          await pause(BACKLOG_TIME, signal);
        }
        writer.append(
          { type: 'milestone', step: 'start', what: 'ready', detail: 'all instances are ready' },
          clock.now(),
        );
      }
      const settle = async (): Promise<void> => {
        if (watch.run.subject.jobs) showProgress('waiting for unfinished jobs');
        await settleWork({
          history: { watch, clock, writer },
          contenders,
          isTrial,
          statedDeadline: application?.jobs?.deadline,
          signal,
        });
        // The roll call may kill a leader next, so the history must first record that it has led
        // until now.
        witness.confirmLeaders();
      };
      // The steps aim at whichever key the next holder has, so none is named.
      return {
        key: '',
        detainer,
        settle,
        awaitOneLeader: () => awaitStepDown({ watch, clock }, witness, signal),
        async afterRollCall() {
          await awaitStepDown({ watch, clock }, witness, signal);
          witness.confirmLeaders();
          await awaitJobs({ watch, clock, writer }, contenders, signal);
        },
        prolong: witness.prolong,
        failWork: witness.failWork,
        whyNoRollCall: watch.run.subject.jobs?.trial
          ? 'only its jobs are judged'
          : application && whyNoRollCall(application, log?.leader !== undefined, watch.run),
      };
    },
    async noteStandstill() {
      // Without a standstill, `from` is now, and nothing is overdue. In a standstill, work is
      // overdue once two intervals have passed.
      const { from = clock.now() } = workProgress.standstillAt(clock.now()) ?? {};
      const overdue = nanosToMillis(clock.now() - from) - 2 * (application?.interval ?? 0);
      if (overdue < OVERDUE.suspect) return false;
      // Only an `enter` after this mark counts.
      watch.mark();
      const nextHold = watch.next(
        ({ type }) => type === 'enter',
        Math.max(1, OVERDUE.certain - overdue),
        signal,
      );
      const hasResumed = (await unlessLate(nextHold, undefined, signal)) !== undefined;
      if (hasResumed) return false;
      const standstill = workProgress.standstillAt(clock.now());
      if (!standstill) return false;
      const printed = commonestLine(linesPrintedBy(instances, logs));
      writer.append({ ...standstill, ...(printed && { printed }) }, clock.now());
      return true;
    },
    [Symbol.dispose]() {
      void detainer.releaseAll();
      witness[Symbol.dispose]();
    },
  };
};
