/** ZooKeeper servers elect a leader, and another one when the leader is silent. */
import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Succession } from '../../server.ts';
import type { ServerMode, ZookeeperServer } from './server.ts';

/** Two seconds of silence, an election, and a busy machine. */
const UNHEARD_LIMIT: Millis = 15_000;

/** `servers`, by name. */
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
  /** A leader that was cut off continues for two seconds. The new one has a higher epoch. */
  const primary = async (): Promise<string | undefined> => {
    const leaders = (await modes()).filter(([, { mode }]) => mode === 'leader');
    return leaders.sort(([, one], [, other]) => other.epoch - one.epoch)[0]?.[0];
  };
  return {
    primary,
    proof: (name) => `${name} says that it leads, and nobody leads in a newer epoch`,
    follows: async (name) => (await servers.get(name)?.mode())?.mode === 'follower',
    title: 'leader',
    followsProof: 'it follows another',
    whyNoPromotion: async () => '',
    async isIsolated(name, signal) {
      const replaced = async (): Promise<true | undefined> =>
        (await modes()).some(([other, { mode }]) => other !== name && mode === 'leader') ||
        undefined;
      return until(UNHEARD_LIMIT, `the others leaving ${name}`, replaced, signal).catch(
        () => false,
      );
    },
  };
};
