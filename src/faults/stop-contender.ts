/**
 * Stops contenders, every process of their group, as a garbage collection, a suspended machine or
 * swapping would.
 */
import { z } from 'zod';
import { until } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import { aimAtContenders, isStopped, mustRun } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { contenderSelector } from './target.ts';

const STOP_LIMIT: Millis = 1_000;
/** What a process sent before it stopped has been read by then. */
const IN_FLIGHT: Millis = 250;

const parameters = z.strictObject({
  kind: z.literal('stop-contender'),
  contender: contenderSelector(),
});

export const stopContender = defineFault({
  kind: 'stop-contender',
  sentence: 'SIGSTOP contenders, every process of their group; SIGCONT when healed.',
  parameters,
  async aim({ contender }, context) {
    const { contenders } = context;
    return aimAtContenders(context, contender, 'pause', (name) => {
      mustRun(context, name);
      const settled = async (wanted: (state: string) => boolean): Promise<readonly string[]> => {
        const all = async (): Promise<true | undefined> =>
          contenders.states(name).every(wanted) || undefined;
        await until(STOP_LIMIT, name, all).catch(() => {});
        return contenders.states(name);
      };
      const inWords = (states: readonly string[]): string =>
        `processes of ${name}: ${states.join(' ') || 'none'}`;
      const sentSoFar = async (): Promise<number | undefined> =>
        (await contenders.trafficOf?.(name).catch(() => undefined))?.sent;
      let timer: NodeJS.Timeout | undefined;
      let sentBefore: Promise<number | undefined> | undefined;
      let hasSent = false;
      return {
        inject: async () => contenders.stop(name),
        async prove(): Promise<Proof> {
          const states = await settled((state) => state === 'T');
          timer = setTimeout(() => {
            sentBefore = sentSoFar();
          }, IN_FLIGHT);
          return {
            proved: states.length > 0 && states.every((state) => state === 'T'),
            detail: inWords(states),
          };
        },
        async heal() {
          clearTimeout(timer);
          const before = await sentBefore;
          // Another fault may have killed it meanwhile, and started it again.
          hasSent =
            before !== undefined &&
            ((await sentSoFar()) ?? 0) > before &&
            contenders.alive.includes(name) &&
            isStopped(context, name);
          contenders.resume(name);
        },
        /** If another fault has killed the contender, no process is left to resume. */
        async proveHealed(): Promise<Proof> {
          if (hasSent) {
            return {
              proved: false,
              detail: `${name} sent requests during its pause, so a daemon runs its program, as with \`docker run\``,
            };
          }
          const states = await settled((state) => state !== 'T');
          return { proved: !states.includes('T'), detail: inWords(states) };
        },
      };
    });
  },
});
