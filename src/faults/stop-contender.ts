/**
 * The `stop-contender` fault pauses every process of a contender with SIGSTOP, as a garbage
 * collection, a suspended machine or swapping would.
 */

import { z } from 'zod';
import { until } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import { aimAtContenders, isStopped, mustRun } from './contender-fault.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { contenderSelector } from './target.ts';

/** How long the processes may take to stop, or to continue. A busy Docker engine needs seconds. */
const STOP_LIMIT: Millis = 6_000;
/** Within this time, the test has read all that a process sent before it was stopped. */
const IN_FLIGHT: Millis = 250;
/** The state of a stopped process in proc(5). */
const STOPPED = 'T';

const parameters = z.strictObject({
  kind: z.literal('stop-contender'),
  contender: contenderSelector('its rivals'),
});

const statesInWords = (name: string, states: readonly string[]): string =>
  `processes of ${name}: ${states.join(' ') || 'none'}`;

/**
 * Does not throw if the time runs out, because the caller's proof reports what was seen instead.
 */
const waitFor = (name: string, isMet: () => boolean): Promise<unknown> =>
  until(STOP_LIMIT, name, async () => isMet() || undefined).catch(() => {});

/**
 * A contender may have a supervisor, which starts the user's program, and starts it again after
 * each job.
 */
const proofOfStop = ({ contenders, holder }: FaultContext, name: string): Proof => {
  const states = contenders.states(name);
  const supervision = contenders.supervisionOf?.(name);
  const seen = statesInWords(name, states);
  // Until the supervisor has confirmed the stop, it may start a program or know of more processes.
  if (supervision && !supervision.isSuspended) {
    return { proved: false, detail: `${seen}, and its supervisor has not confirmed the stop` };
  }
  if (states.length > 0) {
    return { proved: states.every((state) => state === STOPPED), detail: seen };
  }
  // No process exists. If the program was waiting for its next start, the stop delays that start,
  // as a suspended machine would delay a cron job. That does not count for the lock's holder, which
  // was to be paused in its work. Nor does it count for a program that has crashed.
  if (supervision?.mayAwaitStart && name !== holder) {
    return { proved: true, detail: `${seen}, and its program cannot start during the pause` };
  }
  return { proved: false, detail: `${seen}, so nothing was paused` };
};

const stopActionsFor = (context: FaultContext, name: string): FaultActions => {
  const { contenders } = context;
  mustRun(context, name);
  // If queries are sent during the pause, the real program is not among the stopped processes. So
  // compare the count of sent traffic shortly after the stop with that just before the healing.
  const sentSoFar = async (): Promise<number | undefined> =>
    (await contenders.trafficOf?.(name).catch(() => undefined))?.sent;
  let timer: NodeJS.Timeout | undefined;
  let sentAtStartOfPause: Promise<number | undefined> | undefined;
  let hasSentDuringPause = false;
  const isResumed = (): boolean =>
    !contenders.supervisionOf?.(name)?.isSuspended && !contenders.states(name).includes(STOPPED);
  return {
    inject: async () => contenders.stop(name),
    async prove() {
      await waitFor(name, () => isStopped(context, name));
      timer = setTimeout(() => {
        sentAtStartOfPause = sentSoFar();
      }, IN_FLIGHT);
      return proofOfStop(context, name);
    },
    async heal() {
      clearTimeout(timer);
      const before = await sentAtStartOfPause;
      // Traffic only counts if the contender is still stopped. Another fault may have killed it
      // meanwhile, and started it again.
      hasSentDuringPause =
        before !== undefined &&
        ((await sentSoFar()) ?? 0) > before &&
        contenders.alive.includes(name) &&
        isStopped(context, name);
      contenders.resume(name);
    },
    /** If another fault has killed the contender, no process is left to resume. */
    async proveHealed() {
      if (hasSentDuringPause) {
        return {
          proved: false,
          detail: `${name} sent requests during its pause, so a daemon runs its program, as with \`docker run\``,
        };
      }
      await waitFor(name, isResumed);
      return { proved: isResumed(), detail: statesInWords(name, contenders.states(name)) };
    },
  };
};

export const stopContender = defineFault({
  kind: 'stop-contender',
  sentence: 'SIGSTOP contenders, every process of their group; SIGCONT when healed.',
  parameters,
  aim: async ({ contender }, context) =>
    aimAtContenders(context, contender, 'pause', (name) => stopActionsFor(context, name)),
});
