/** Promotes another server, as an operator does before maintenance, or when the primary is gone. */
import { z } from 'zod';
import { until } from '../model/deadline.ts';
import { messageOf } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import { SUCCESSION_INTERVAL } from '../servers/server.ts';
import { defineFault, type Proof } from './fault.ts';
import { successionOf } from './target.ts';

/** A step's own limit may be shorter. */
const LIMIT: Millis = 60_000;

const parameters = z.strictObject({ kind: z.literal('planned-failover') });

export const plannedFailover = defineFault({
  kind: 'planned-failover',
  sentence:
    'Have another server made the primary (SENTINEL FAILOVER, pg_promote), also where the old one is gone.',
  parameters,
  needs: () => ({ abilities: ['succession', 'handover'] }),
  async aim(_, context) {
    const { cluster, signal } = context;
    const succession = successionOf(context);
    const before = await succession.primary();
    let refusal: string | undefined;
    const nodes = cluster.lockNodes.map(({ name }) => name);
    return {
      targets: before === undefined ? nodes : [before],
      nodes,
      words: `planned failover${before === undefined ? '' : ` from ${before}`}`,
      /** Sentinels refuse if no replica is fit. */
      async inject(): Promise<void> {
        await succession.handOver?.().catch((error: unknown) => {
          refusal = messageOf(error);
        });
      },
      async prove(): Promise<Proof> {
        if (refusal !== undefined) return { proved: false, detail: refusal };
        const moved = async (): Promise<string | undefined> => {
          const now = await succession.primary();
          return now === before ? undefined : now;
        };
        const now = await until(
          LIMIT,
          'the planned failover',
          moved,
          signal,
          SUCCESSION_INTERVAL,
        ).catch(() => undefined);
        return {
          proved: now !== undefined,
          detail:
            now === undefined
              ? `${before ?? 'none'} is still the ${succession.title}`
              : succession.proof(now),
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
