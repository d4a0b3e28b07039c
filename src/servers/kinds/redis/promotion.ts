/**
 * Failover under Redis Sentinel, where sentinels monitor the primary and promote a replica when it
 * fails.
 */
import { succeeds, until } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { Node } from '../../cluster.ts';
import type { Succession } from '../../server.ts';
import type { Sentinel } from './sentinel.ts';
import type { RedisServer } from './server.ts';

/**
 * Sentinels ping once a second, so after a longer time without an answer they have lost contact.
 */
const LOST_CONTACT_AFTER: Millis = 1_200;
/** How long we wait for all sentinels to lose contact with an isolated node. */
const ISOLATION_LIMIT: Millis = 5_000;

export interface PromotionOptions {
  readonly sentinels: readonly { readonly node: Node; readonly sentinel: Sentinel }[];
  /** Primary and replicas, by name. */
  readonly servers: ReadonlyMap<string, RedisServer>;
}

/** Resolves as soon as a majority agrees, so that a frozen server does not delay the answer. */
export const firstMajorityOf = (
  questions: readonly Promise<string | undefined>[],
  needed = Math.floor(questions.length / 2) + 1,
): Promise<string | undefined> =>
  new Promise((resolve) => {
    const answers: string[] = [];
    const counted = questions.map(async (question) => {
      const answer = await question;
      if (answer === undefined) return;
      answers.push(answer);
      if (answers.filter((other) => other === answer).length >= needed) resolve(answer);
    });
    void Promise.allSettled(counted).then(() => resolve(undefined));
  });

export const promotionBy = ({ sentinels, servers }: PromotionOptions): Succession => {
  const roleOf = async (name: string | undefined): Promise<string | undefined> => {
    const server = name === undefined ? undefined : servers.get(name);
    const role = (await server?.call('ROLE').catch(() => undefined)) as [string] | undefined;
    return role?.[0];
  };
  return {
    async primary(failed) {
      const name = await firstMajorityOf(sentinels.map(({ sentinel }) => sentinel.primary()));
      return name !== failed && (await roleOf(name)) === 'master' ? name : undefined;
    },
    proof: (primary) => `a majority of sentinels say ${primary}, and its ROLE is master`,
    follows: async (name) => (await roleOf(name)) === 'slave',
    title: 'primary',
    followsProof: 'its ROLE is slave',
    async whyNoPromotion() {
      // A sentinel whose timer was late enters TILT mode, in which it starts no failover.
      const tilted = await Promise.all(
        sentinels.map(({ sentinel }) => sentinel.isInTilt().catch(() => false)),
      );
      const tiltedNames = sentinels
        .filter((_, index) => tilted[index])
        .map(({ sentinel }) => sentinel.name);
      return tiltedNames.length === 0
        ? ''
        : `: in TILT, so they do nothing for 30 s: ${tiltedNames.join(', ')}`;
    },
    async rejoin(name) {
      await sentinels.find(({ node }) => node.name === name)?.sentinel.setTimers();
    },
    async handOver() {
      for (const { node, sentinel } of sentinels) {
        if (await node.runs()) return sentinel.failOver();
      }
      throw new InfrastructureError('no sentinel is running');
    },
    async isIsolated(node, signal) {
      const hasLostContact = async (sentinel: Sentinel): Promise<true | undefined> =>
        ((await sentinel.silenceOf(node)) ?? Number.POSITIVE_INFINITY) > LOST_CONTACT_AFTER ||
        undefined;
      const waits = sentinels.map(({ sentinel }) =>
        until(
          ISOLATION_LIMIT,
          `${sentinel.name} hearing nothing of ${node}`,
          () => hasLostContact(sentinel),
          signal,
        ),
      );
      return succeeds(Promise.all(waits));
    },
  };
};
