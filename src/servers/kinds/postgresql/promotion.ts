/**
 * Failover for PostgreSQL with a standby. A standby is promoted only on request. The old primary is
 * not informed, and goes on accepting writes if it is alive, so the primary is the server with the
 * newest timeline.
 */
import { InfrastructureError } from '../../../model/errors.ts';
import type { Succession } from '../../server.ts';
import type { PostgresServer } from './server.ts';

/**
 * Reads a server's timeline, or null on a standby. Each promotion begins a new timeline, whose
 * number is the first part of a WAL file's name.
 */
const TIMELINE =
  'select case when not pg_is_in_recovery() then left(pg_walfile_name(pg_current_wal_lsn()), 8) end';

export const promotionOf = (servers: ReadonlyMap<string, PostgresServer>): Succession => {
  /** The timelines of the servers that answer. */
  const timelines = async (): Promise<(readonly [name: string, timeline: unknown])[]> => {
    const pendingAnswers = [...servers].map(
      async ([name, server]) =>
        [name, await server.value(TIMELINE).catch(() => undefined)] as const,
    );
    return (await Promise.all(pendingAnswers)).filter(([, timeline]) => timeline !== undefined);
  };
  return {
    async primary() {
      const primaries = (await timelines()).filter(([, timeline]) => timeline !== null);
      const [newest] = primaries.sort(([, left], [, right]) =>
        String(right).localeCompare(String(left)),
      );
      return newest?.[0];
    },
    proof: (name) => `${name} copies nobody, and was the last to be promoted`,
    follows: async (name) => (await servers.get(name)?.follows()) === true,
    title: 'primary',
    followsProof: 'it copies another',
    whyNoPromotion: async () => '',
    async handOver() {
      const [standby] = (await timelines()).find(([, timeline]) => timeline === null) ?? [];
      if (standby === undefined) throw new InfrastructureError('there is no standby to promote');
      await servers.get(standby)?.call('select pg_promote(false)');
    },
    // No server monitors the primary, so there is nothing to wait for.
    isIsolated: async () => true,
  };
};
