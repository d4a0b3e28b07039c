/**
 * The `terminate-contender` fault shuts the program of a contender down as Kubernetes does in a
 * deploy. Injecting sends SIGTERM to its first process. Healing waits for it to exit, and otherwise
 * sends SIGKILL to all its processes and restarts it.
 */

import { z } from 'zod';
import { pause, until } from '../model/deadline.ts';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import { timeSchema } from '../model/time-schema.ts';
import { RECORDING_LAG } from '../model/tolerances.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import type { FirstProcess } from '../testbed/first-process.ts';
import { aimAtContenders } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector, findContenders } from './target.ts';

const EXIT_INTERVAL: Millis = 25;
const RESTART_LIMIT: Millis = 15_000;

const parameters = z.strictObject({
  kind: z.literal('terminate-contender'),
  contender: contenderSelector(),
  exitWithin: timeSchema(z.number().int().nonnegative())
    .prefault(0)
    .describe('How long the healing waits for the program to exit, before SIGKILL.'),
});

/** @throws InfrastructureError if no program runs, UsageError if it would not get the signal */
const firstProcessOf = async (
  contenders: ContenderControl,
  name: string,
): Promise<FirstProcess> => {
  const process = await contenders.firstProcessOf?.(name);
  if (!process) throw new InfrastructureError(`${name} runs no program`);
  const whyDeaf = await process.whyDeaf();
  if (whyDeaf === undefined) return process;
  throw new UsageError(`${whyDeaf}, so the program cannot shut down in order`, {
    hint: process.remedy,
  });
};

export const terminateContender = defineFault({
  kind: 'terminate-contender',
  sentence:
    "SIGTERM to the first process of contenders' programs. One that exits starts again; one that has not when healed gets SIGKILL.",
  parameters,
  async aim({ contender, exitWithin }, context) {
    const { contenders, signal } = context;
    const names = findContenders(context, contender);
    const processes = await Promise.all(names.map((name) => firstProcessOf(contenders, name)));
    return aimAtContenders(context, names, 'send SIGTERM to', (name) => {
      const process = processes[names.indexOf(name)] as FirstProcess;
      const hasExited = async (): Promise<true | undefined> =>
        (await process.hasExited()) || undefined;
      let isKilled = false;
      return {
        inject: () => process.terminate(),
        prove: async () => ({ proved: true, detail: `${process.name} has the signal` }),
        // Only a program that had to be killed is restarted here. One that exits in time is started
        // again automatically.
        async heal() {
          const exitedInTime = await until(
            exitWithin,
            name,
            hasExited,
            signal,
            EXIT_INTERVAL,
          ).catch(() => false);
          isKilled = !exitedInTime;
          if (!isKilled) return;
          await contenders.kill(name, 'its grace period has ended');
          if (!contenders.alive.includes(name)) await contenders.restart(name);
        },
        healLimit: exitWithin + RESTART_LIMIT,
        async proveHealed(): Promise<Proof> {
          // Its death is recorded a moment after its exit, and belongs to this fault.
          await pause(nanosToMillis(RECORDING_LAG));
          return { proved: true, detail: `${name} ${isKilled ? 'got SIGKILL' : 'has exited'}` };
        },
      };
    });
  },
});
