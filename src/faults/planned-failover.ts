/**
 * The `planned-failover` fault promotes another server to primary, as an operator does before
 * maintenance, or when the primary is gone.
 */

import { z } from 'zod';
import { until } from '../model/deadline.ts';
import { messageOf } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import { SUCCESSION_INTERVAL } from '../servers/server.ts';
import { defineFault, type Proof } from './fault.ts';
import { prepareKeptConnection } from './kept-connection.ts';
import { aimedNodes, successionOf } from './target.ts';

/** How long the proof waits for a new primary. A step's own limit may be shorter. */
const FAILOVER_LIMIT: Millis = 60_000;

const parameters = z.strictObject({
  kind: z.literal('planned-failover'),
  connections: z
    .literal('keep')
    .optional()
    .describe(
      'keep: on a managed Redis, the connections to the old primary stay open, and get READONLY.',
    ),
});

export const plannedFailover = defineFault({
  kind: 'planned-failover',
  sentence:
    'Have another server made the primary (SENTINEL FAILOVER, pg_promote), also where the old one is gone.',
  parameters,
  needs: ({ connections }) => ({
    abilities: connections ? ['moving-address'] : ['succession', 'handover'],
  }),
  async aim({ connections }, context) {
    const { signal } = context;
    const succession = successionOf(context);
    const oldPrimary = await succession.primary();
    const proveKept = connections && (await prepareKeptConnection(context));
    let refusal: string | undefined;
    // A failover can affect the keys on every server that stores the lock.
    const nodes = aimedNodes(context).map(({ name }) => name);
    return {
      targets: oldPrimary === undefined ? nodes : [oldPrimary],
      nodes,
      words:
        oldPrimary === undefined
          ? 'promote a replica'
          : `planned failover from ${oldPrimary}${connections ? ', whose connections stay open' : ''}`,
      /**
       * Sentinels refuse if no replica is fit. That leaves the fault unproved, and is not an error.
       */
      async inject(): Promise<void> {
        await succession.handOver?.(connections).catch((error: unknown) => {
          refusal = messageOf(error);
        });
      },
      async prove(): Promise<Proof> {
        if (refusal !== undefined) return { proved: false, detail: refusal };
        const newPrimary = async (): Promise<string | undefined> => {
          const primary = await succession.primary();
          return primary === oldPrimary ? undefined : primary;
        };
        const primary = await until(
          FAILOVER_LIMIT,
          'the planned failover',
          newPrimary,
          signal,
          SUCCESSION_INTERVAL,
        ).catch(() => undefined);
        if (primary !== undefined && proveKept) {
          const { proved, detail } = await proveKept();
          return { proved, detail: `${succession.proof(primary)}; ${detail}` };
        }
        return {
          proved: primary !== undefined,
          detail:
            primary === undefined
              ? `${oldPrimary ?? 'none'} is still the ${succession.title}`
              : succession.proof(primary),
        };
      },
      // The new primary stays: an operator would not undo a failover either.
      async heal(): Promise<void> {},
      async proveHealed(): Promise<Proof> {
        return {
          proved: true,
          detail: `${(await succession.primary()) ?? 'no node'} is the ${succession.title}`,
        };
      },
    };
  },
});
