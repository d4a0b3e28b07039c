/**
 * Tells from the compose file alone whether a Redis can have no replica. `init` needs that, since it
 * starts nothing. A run asks the server itself, in `stack-replication.ts`.
 */
import type { Project } from './project.ts';
import { redisDirectivesOf, valueAmong } from './redis-directives.ts';
import { redisUserAmong } from './redis-users.ts';
import { programOf } from './service-program.ts';

const REPLICATION_COMMAND = /^(CLIENT|CONFIG|INFO|PSYNC|REPLCONF|REPLICAOF|ROLE)$/i;
/** The tags below 6.2. The tag `6` stands for the newest 6.x. */
const OLD_TAG = /^([2-5](?!\d)(\.\d+)*|6\.0(\.\d+)?)/;

/** A clause that follows the name of the service, such as `is a replica itself`. */
export const failoverObstacleOf = (project: Project, name: string): string | undefined => {
  const { image, tag } = programOf(project, name);
  const [oldVersion] = (image === 'redis' && OLD_TAG.exec(tag)) || [];
  if (oldVersion) return `is Redis ${oldVersion}, and a failover needs 6.2 or later`;
  if (image.startsWith('dragonfly')) return 'is Dragonfly, and a failover needs Redis or Valkey';
  const directives = redisDirectivesOf(project, name);
  if (valueAmong(directives, 'cluster-enabled') === 'yes') return 'is a member of a Redis Cluster';
  const following = directives.findLast(([key]) => key === 'replicaof' || key === 'slaveof');
  if (following && following[1]?.toLowerCase() !== 'no') return 'is a replica itself';
  const [, disabled] =
    directives.find(
      ([key, command = '']) => key === 'rename-command' && REPLICATION_COMMAND.test(command),
    ) ?? [];
  if (disabled) return `disables the command ${disabled.toUpperCase()}`;
  return redisUserAmong(directives).isAdmin ? undefined : 'has no user that may attach a replica';
};
