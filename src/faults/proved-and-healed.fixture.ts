/**
 * A shared test for each kind of server: it injects one fault after the other into a real cluster,
 * and expects each to be proved and healed.
 */

import { expect } from 'vitest';
import type { FaultSpec } from '../model/scenario.ts';
import type { Cluster } from '../servers/cluster.ts';
import { checkFault } from './catalogue.ts';
import type { Proof } from './fault.ts';
import { faultContextOn } from './fault-context.fixture.ts';

/** The faults that work on every kind of server whose clock can be stepped. */
export const COMMON_FAULTS: readonly FaultSpec[] = [
  { kind: 'cut', direction: 'upstream' },
  { kind: 'cut', direction: 'downstream' },
  { kind: 'hold-replies' },
  { kind: 'latency', latency: 120 },
  { kind: 'reset' },
  { kind: 'refuse' },
  { kind: 'pause' },
  { kind: 'step-clock', by: -3_000 },
  { kind: 'kill' },
];

/** These faults find their target themselves, and take no `nodes`. */
const OF_THE_PRIMARY = ['cut-replication', 'isolate-primary', 'planned-failover'];

const trueOrDetail = ({ proved, detail }: Proof): true | string => proved || detail;

/** `nodes` selects the target of the faults that need one. */
export const expectProvedAndHealed = async (
  cluster: Cluster,
  nodes: string,
  specs: readonly FaultSpec[],
): Promise<void> => {
  const faults = specs.map((spec) => ({
    ...spec,
    ...(!OF_THE_PRIMARY.includes(spec.kind) && { nodes }),
  }));
  const seen: (readonly [FaultSpec, true | string, true | string])[] = [];
  for (const spec of faults) {
    const fault = await checkFault(spec).aim(faultContextOn(cluster));
    await fault.inject();
    const proof = await fault.prove();
    await fault.heal();
    seen.push([spec, trueOrDetail(proof), trueOrDetail(await fault.proveHealed())]);
  }
  expect(seen).toEqual(faults.map((spec) => [spec, true, true]));
};
