/**
 * The `step-clock` fault moves the wall clock of running servers forward or back. Keys expire by
 * the wall clock, so leases end early or late. As proof, the node's time is compared with that of
 * the ledger, which is never hit by a fault.
 */

import { z } from 'zod';
import { FixedClockError } from '../model/fixed-clock.ts';
import { sum } from '../model/sum.ts';
import type { Millis } from '../model/time.ts';
import { timeSchema } from '../model/time-schema.ts';
import type { Node } from '../servers/cluster.ts';
import { LEAST_STEP, proveLead } from './clock-lead.ts';
import { defineFault, type FaultActions, type FaultContext, type Proof } from './fault.ts';
import { aimAtNodes, provedIfItRuns } from './node-fault.ts';
import { selector } from './target.ts';

export const clockStep = timeSchema(
  z
    .number()
    .refine(
      (by) => Math.abs(by) >= LEAST_STEP,
      `at least ${LEAST_STEP} ms, or it cannot be proved`,
    ),
).describe('How far the clock moves forward, or back if negative, as in -3s.');

const parameters = z.strictObject({
  kind: z.literal('step-clock'),
  nodes: selector,
  by: clockStep,
});

/** The steps of several faults add up. */
const step = (node: Node, by: Millis, { cluster, activeEffects }: FaultContext): FaultActions => {
  const effectTarget = `clock of ${node.name}`;
  // The clock must be ahead by the sum of the steps in force. That proves the healing too.
  const prove = async (): Promise<Proof> => {
    const { isUnmoved, ...proof } = await proveLead({
      label: `${node.name}'s TIME, against the ledger's,`,
      clock: () => node.server.time(),
      reference: () => cluster.node('ledger').server.time(),
      expected: sum(activeEffects.valuesFor(effectTarget)),
      by,
    });
    if (isUnmoved) throw new FixedClockError();
    return proof;
  };
  return {
    ...activeEffects.add(effectTarget, by, (steps) =>
      cluster.runtime.setProcessControl(node.name, 'clock', sum(steps)),
    ),
    prove,
    proveHealed: () => provedIfItRuns(node, prove),
  };
};

/** A step with its sign, such as `+3 s`. */
export const inSeconds = (by: Millis): string => `${by > 0 ? '+' : '-'}${Math.abs(by) / 1_000} s`;

export const stepClock = defineFault({
  kind: 'step-clock',
  sentence: "Step nodes' wall clocks forward or back, live, and nobody else's.",
  parameters,
  needs: () => ({ keyServers: true, processControls: true }),
  aim: ({ nodes, by }, context) =>
    aimAtNodes(
      context,
      nodes,
      (names) => `step the clock of ${names} by ${inSeconds(by)}`,
      (node) => step(node, by, context),
    ),
});
