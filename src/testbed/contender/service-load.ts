/**
 * Runs the user's `--load` command against one instance of their service, in a loop. The load
 * pauses while the instance's `acquire` gate is closed, which is how a scenario decides who may
 * work.
 */

import { USUAL_WORK } from '../../model/application.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { JOB } from '../../model/delivery.ts';
import { hasPlaceholder } from '../../model/placeholder.ts';
import type { Millis } from '../../model/time.ts';
import type { ProgramHost } from '../drivers/contender-context.ts';
import type { JobListener, ServiceProcess } from '../drivers/service-process.ts';
import type { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';

/**
 * The pause between two runs of `--load`, so that other instances get the lock too. A scenario's
 * `retry` may ask for more.
 */
const LEAST_LOAD_PAUSE: Millis = 30;
/**
 * The pause for a service that calls `WORK_URL`. It is longer, since each `--load` costs a process.
 * At half the length of a call, another instance still asks for the lock during each call.
 */
const WORK_LOAD_PAUSE: Millis = USUAL_WORK / 2;

/**
 * The pause between two submitted jobs, so that one worker keeps up with the jobs of all instances.
 */
const JOB_PAUSE: Millis = 4 * USUAL_WORK;
/**
 * A scenario begins with a backlog, so that its fault meets a worker that has fetched more jobs
 * than it has begun.
 */
const FIRST_JOBS = 3;

export interface LoadContext {
  readonly host: ProgramHost;
  readonly gates: Gates;
  readonly whenUnpaused: () => Promise<void>;
  readonly onJob: JobListener;
  /** Resolves when the scenario begins. */
  readonly started: Promise<void>;
  readonly stop: AbortSignal;
}

interface LoadPace {
  /** The pause between two rounds. */
  readonly rest: Millis;
  /** The first round runs `--load` this many times at once. */
  readonly burst: number;
}

/** Runs `--load` again and again, and logs its outcome whenever that changes. Throws at `stop`. */
export const sendLoad = async (
  service: ServiceProcess,
  { rest, burst }: LoadPace,
  { host, gates, whenUnpaused, started, stop, onJob }: LoadContext,
): Promise<never> => {
  await started;
  await service.listening(stop);
  let loggedOutcome: string | undefined;
  for (let commands = burst; ; commands = 1) {
    await whenUnpaused();
    await gates.pass('acquire');
    stop.throwIfAborted();
    const [outcome] = await Promise.all(
      Array.from({ length: commands }, () =>
        service.load((job, state) => stop.aborted || onJob(job, state)),
      ),
    );
    if (outcome !== undefined && outcome !== loggedOutcome) host.log(`${outcome}\n`);
    loggedOutcome = outcome;
    await pause(rest, stop);
  }
};

export const loadPaceOf = (
  { workload }: Assignment,
  { traits, source }: CustomLockAssignment,
): LoadPace => {
  const [shortestRetry] = workload.retry;
  const isPreflight = traits === undefined;
  // The command has the placeholder `{job}`, so each run of it submits a new job.
  const submitsJobs = source.kind === 'program' && hasPlaceholder(source.service?.load, JOB);
  if (submitsJobs)
    return { rest: Math.max(JOB_PAUSE, shortestRetry), burst: isPreflight ? 1 : FIRST_JOBS };
  const shortestPause = traits?.service?.callsWork ? WORK_LOAD_PAUSE : LEAST_LOAD_PAUSE;
  return { rest: Math.max(shortestPause, shortestRetry), burst: 1 };
};
