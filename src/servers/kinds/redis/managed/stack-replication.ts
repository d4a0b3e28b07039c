/** Makes the second container of a stack's Redis a replica of the first. */

import { InfrastructureError, messageOf } from '../../../../model/errors.ts';
import type { Node } from '../../../cluster.ts';
import type { StartContext } from '../../../kind.ts';
import type { NodePlan } from '../../../runtime/plan.ts';
import { LINKS_HOST } from '../../../runtime/stack/replica.ts';
import { redisOf } from '../server.ts';
import { waitForReplicas } from '../wait-for-replicas.ts';
import type { MemberSettings, RedisMember } from './member.ts';

/**
 * Undefined for a server of our own.
 * @param port that of the link through which the other server reaches this one
 */
export const settingsInStack = (
  { stack, access }: NodePlan,
  port: number,
): MemberSettings | undefined =>
  stack && {
    replicationLink: { host: LINKS_HOST, port },
    forReplication: {
      // By default a primary waits five seconds for further replicas before it sends its data.
      'repl-diskless-sync-delay': '0',
      ...(access?.username !== undefined && { masteruser: access.username }),
      ...(access?.password !== undefined && { masterauth: access.password }),
    },
  };

/** Undefined if a provider could run this server as a primary with a replica. */
const whyNoFailover = (info: string): string | undefined => {
  const [version, major, minor] = /(?<=^redis_version:)(\d+)\.(\d+)/m.exec(info) ?? [];
  if (/^cluster_enabled:1/m.test(info)) return 'is a member of a Redis Cluster';
  if (/^role:slave/m.test(info)) return 'is a replica itself';
  // A handover pauses only the writes, which older versions cannot do.
  const isTooOld = Number(major) < 6 || (Number(major) === 6 && Number(minor) < 2);
  return isTooOld ? `is Redis ${version}, and a failover needs 6.2 or later` : undefined;
};

/** @throws InfrastructureError if the image or the settings of the service allow no replica */
export const attachStackReplica = async (
  serviceInWords: string,
  primary: RedisMember,
  replica: RedisMember,
  context: StartContext,
): Promise<void> => {
  const refusal = (reason: string, cause?: unknown): InfrastructureError =>
    new InfrastructureError(`${serviceInWords} ${reason}`, {
      hint: 'Give it another image or command in a second compose file, and repeat --stack.',
      cause,
    });
  const reason = whyNoFailover(
    await redisOf(context.withRole('primary')[0] as Node).info('default'),
  );
  if (reason !== undefined) throw refusal(reason);
  try {
    await primary.prepareReplication();
    await replica.follow(primary);
  } catch (cause) {
    context.signal.throwIfAborted();
    throw refusal(`does not let the test attach a replica: ${messageOf(cause)}`, cause);
  }
  await waitForReplicas(context);
};
