/**
 * Failover in a ZooKeeper ensemble, which elects a new leader when the old one is silent. This
 * implements `Succession` by asking each server for its mode.
 */
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Succession } from '../../server.ts';
import type { ServerMode, ZookeeperServer } from './server.ts';

/**
 * How long a new leader may take: two seconds of silence, an election, and slack for a busy
 * machine.
 */
const ELECTION_LIMIT: Millis = 15_000;

export const leaderOf = (servers: ReadonlyMap<string, ZookeeperServer>): Succession => {
  /** The modes of all servers that serve clients. */
  const modes = async (): Promise<(readonly [name: string, mode: ServerMode])[]> => {
    const pendingAnswers = [...servers].map(
      async ([name, server]) => [name, await server.mode().catch(() => undefined)] as const,
    );
    return (await Promise.all(pendingAnswers)).flatMap(([name, mode]) =>
      mode ? [[name, mode] as const] : [],
    );
  };
  /** A leader that was cut off still claims to lead for two seconds, so the highest epoch wins. */
  const primary = async (): Promise<string | undefined> => {
    const leaders = (await modes()).filter(([, { mode }]) => mode === 'leader');
    return leaders.sort(([, left], [, right]) => right.epoch - left.epoch)[0]?.[0];
  };
  return {
    primary,
    proof: (name) => `${name} says that it leads, and nobody leads in a newer epoch`,
    follows: async (name) => (await servers.get(name)?.mode())?.mode === 'follower',
    title: 'leader',
    followsProof: 'it follows another',
    whyNoPromotion: async () => '',
    /**
     * Waits until another server leads, which shows that `name` is cut off. False if none does in
     * time.
     */
    async isIsolated(name, signal) {
      const isReplaced = async (): Promise<true | undefined> =>
        (await modes()).some(([server, { mode }]) => server !== name && mode === 'leader') ||
        undefined;
      return until(ELECTION_LIMIT, `the others leaving ${name}`, isReplaced, signal).catch(
        () => false,
      );
    },
  };
};
