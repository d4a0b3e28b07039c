/**
 * The `terminate-contender` fault: shuts the program of a contender (one instance under test) down
 * as Kubernetes does in a deploy. Injecting sends SIGTERM to its first process. Healing waits for
 * it to exit, and otherwise sends SIGKILL to all its processes and restarts it.
 */

import { readFileSync, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { z } from 'zod';
import { pause, until } from '../model/deadline.ts';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import { RECORDING_LAG } from '../model/tolerances.ts';
import { kill, processTable } from '../servers/runtime/process-table.ts';
import { aimAtContenders } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector, findContenders } from './target.ts';

const EXIT_INTERVAL: Millis = 25;
const RESTART_LIMIT: Millis = 15_000;

const parameters = z.strictObject({
  kind: z.literal('terminate-contender'),
  contender: contenderSelector(),
  exitWithin: z
    .number()
    .int()
    .nonnegative()
    .default(0)
    .describe('How long the healing waits for the program to exit, before SIGKILL.'),
});

/**
 * Detects a shell that would not pass SIGTERM on to the program that it has started.
 * @returns the name of the shell, if this process is one and has no handler for SIGTERM
 */
export const deafShellAt = (pid: number): string | undefined => {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    // SigCgt is a hexadecimal mask of the signals that have a handler. Signal 1 is its lowest bit.
    const caughtSignals = BigInt(`0x${/^SigCgt:\s*(\w+)/m.exec(status)?.[1]}`);
    const hasHandler = (caughtSignals >> BigInt(constants.signals.SIGTERM - 1)) & 1n;
    if (hasHandler) return undefined;
    return /\/((?:ba|da|a|k|z)?sh)$/.exec(readlinkSync(`/proc/${pid}/exe`))?.[1];
  } catch {
    return undefined; // it has ended, or there is no /proc
  }
};

export const terminateContender = defineFault({
  kind: 'terminate-contender',
  sentence:
    "SIGTERM to the first process of contenders' programs. One that exits starts again; one that has not when healed gets SIGKILL.",
  parameters,
  async aim({ contender, exitWithin }, context) {
    const { contenders, signal } = context;
    const names = findContenders(context, contender);
    const pids = await Promise.all(names.map((name) => contenders.programOf?.(name)));
    return aimAtContenders(context, names, 'send SIGTERM to', (name) => {
      const pid = pids[names.indexOf(name)];
      if (pid === undefined) throw new InfrastructureError(`${name} runs no program`);
      const shell = deafShellAt(pid);
      if (shell !== undefined) {
        throw new UsageError(
          `the shell ${shell} swallows SIGTERM, so the program behind it cannot shut down in order`,
          {
            hint: "Start it with exec: sh -c 'exec ./worker'.",
          },
        );
      }
      // A process that is gone has no start time. `until` polls this for as long as it gives
      // undefined.
      const hasExited = async (): Promise<true | undefined> =>
        processTable.startOf(pid) === undefined || undefined;
      let isKilled = false;
      return {
        inject: async () => kill(pid, 'SIGTERM'),
        prove: async () => ({ proved: true, detail: `process ${pid} has the signal` }),
        // A program that exits in time is started again without our help.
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
