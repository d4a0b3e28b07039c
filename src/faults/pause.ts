/**
 * The `pause` fault freezes nodes without ending them. Their connections stay open, and data waits
 * in their sockets until the fault is healed.
 */

import { z } from 'zod';
import type { Millis } from '../model/time.ts';
import type { Cluster, Node } from '../servers/cluster.ts';
import { defineFault, type FaultActions, type Proof } from './fault.ts';
import { aimAtNodes } from './node-fault.ts';
import { selector } from './target.ts';

const ANSWER_LIMIT: Millis = 100;
const RESUME_LIMIT: Millis = 5_000;

const parameters = z.strictObject({
  kind: z.literal('pause'),
  nodes: selector,
  how: z
    .enum(['stop', 'freeze'])
    .default('stop')
    .describe("stop: SIGSTOP. freeze: the engine's pause."),
});

export const pauseActionsFor = (
  { name, server }: Node,
  { runtime }: Cluster,
  how: 'stop' | 'freeze',
): FaultActions => ({
  inject: () => runtime.pause(name, how),
  async prove(): Promise<Proof> {
    const state = await runtime.state(name);
    const answers = await server.answers(ANSWER_LIMIT);
    return {
      proved: state === 'stopped' && !answers,
      detail: `${name}: process ${state}, ${answers ? 'still answers' : 'silent on its admin link'}`,
    };
  },
  heal: () => runtime.resume(name, how),
  async proveHealed(): Promise<Proof> {
    await server.answered(RESUME_LIMIT);
    return { proved: true, detail: `${name} answers its admin link` };
  },
});

export const pauseFault = defineFault({
  kind: 'pause',
  sentence: "Stop nodes (SIGSTOP, or `freeze`: the engine's pause) and let them go on when healed.",
  parameters,
  needs: () => ({ processes: true }),
  aim: ({ nodes, how }, context) =>
    aimAtNodes(
      context,
      nodes,
      (names) => `pause ${names}`,
      (node) => pauseActionsFor(node, context.cluster, how),
    ),
});
