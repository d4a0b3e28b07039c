/**
 * Failover for PostgreSQL with a standby. A standby is promoted only on request. The old primary is
 * not informed, and goes on accepting writes if it is alive, so a promoted standby wins over it.
 */
import { InfrastructureError } from '../../../model/errors.ts';
import type { Succession } from '../../server.ts';
import type { PostgresServer } from './server.ts';

/** @param servers the first primary, and then its standby */
export const promotionOf = (servers: ReadonlyMap<string, PostgresServer>): Succession => {
  /** The standby is asked first, so that a frozen former primary delays no answer. */
  const lastThatIs = async (role: 'primary' | 'standby'): Promise<string | undefined> => {
    for (const [name, server] of [...servers].reverse()) {
      const isStandby = await server.follows().catch(() => undefined);
      if (isStandby === (role === 'standby')) return name;
    }
    return undefined;
  };
  return {
    primary: () => lastThatIs('primary'),
    proof: (name) => `${name} copies nobody, and was the last to be promoted`,
    follows: async (name) => (await servers.get(name)?.follows()) === true,
    title: 'primary',
    needsOperator: true,
    followsProof: 'it copies another',
    whyNoPromotion: async () => '',
    async handOver() {
      const standby = await lastThatIs('standby');
      if (standby === undefined) throw new InfrastructureError('there is no standby to promote');
      await servers.get(standby)?.call('select pg_promote(false)');
    },
    // No server monitors the primary, so there is nothing to wait for.
    isIsolated: async () => true,
  };
};
