/**
 * The `step-contender-clock` fault moves the wall clock of contenders forward or back. A lock that
 * measures its lease with the monotonic clock is not affected. As proof, the contender's time is
 * compared with that of this process.
 */

import { z } from 'zod';
import { sum } from '../model/sum.ts';
import { exactReading } from '../servers/server.ts';
import { proveLead } from './clock-lead.ts';
import { aimAtContenders, isStopped, mustRun } from './contender-fault.ts';
import { defineFault, type Proof } from './fault.ts';
import { clockStep, inSeconds } from './step-clock.ts';
import { contenderSelector, findContenders } from './target.ts';

const parameters = z.strictObject({
  kind: z.literal('step-contender-clock'),
  contender: contenderSelector('its rivals'),
  by: clockStep,
});

export const stepContenderClock = defineFault({
  kind: 'step-contender-clock',
  sentence:
    "Step contenders' wall clocks forward or back, live; their monotonic clocks are left alone.",
  parameters,
  needs: () => ({ contenderClocks: true }),
  async aim({ contender, by }, context) {
    const { contenders, clock, activeEffects } = context;
    // Throws if a contender runs a program that would not follow the stepped clock.
    await Promise.all(
      findContenders(context, contender).map((name) => contenders.checkClock(name)),
    );
    return aimAtContenders(context, contender, `step the clock (${inSeconds(by)}) of`, (name) => {
      mustRun(context, name);
      const effectTarget = `clock of ${name}`;
      // The clock must be ahead by the sum of the steps in force. That proves the healing too.
      const prove = (): Promise<Proof> =>
        proveLead({
          label: `the wall clock of ${name}, against ours,`,
          clock: async () => exactReading(await contenders.wall(name)),
          reference: async () => exactReading(clock.wall()),
          expected: sum(activeEffects.valuesFor(effectTarget)),
          by,
        });
      return {
        ...activeEffects.add(effectTarget, by, (steps) => contenders.setClock(name, sum(steps))),
        prove,
        proveHealed: async () =>
          isStopped(context, name) ? { proved: true, detail: `${name} does not run` } : prove(),
      };
    });
  },
});
