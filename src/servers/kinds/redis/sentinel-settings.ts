/**
 * Reads and changes the configuration of the Redis sentinels, which docker-compose.yml has in the
 * variable `SENTINEL_CONF`. The start of a cluster needs two settings: the name of the monitored
 * group, and the time after which a sentinel considers the primary down.
 */

import { UsageError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { NodePlan, ServicePlan } from '../../runtime/plan.ts';

export interface SentinelSettings {
  /** The sentinels' name for the primary and its replicas. */
  readonly group: string;
  /** `down-after-milliseconds` of each sentinel. */
  readonly downAfter: Readonly<Record<string, Millis>>;
}

const DOWN_AFTER = /^(sentinel down-after-milliseconds \S+) (\d+)$/m;

const confOf = ({ role, service }: NodePlan): string | undefined =>
  role === 'sentinel' ? service.environment['SENTINEL_CONF'] : undefined;

/**
 * Returns undefined if none of the nodes is a sentinel.
 * @throws UsageError if a setting is missing
 */
export const sentinelSettings = (nodes: readonly NodePlan[]): SentinelSettings | undefined => {
  const sentinels = nodes.flatMap((node) => {
    const conf = confOf(node);
    if (conf === undefined) return [];
    const [, group] = /^sentinel monitor (\S+) /m.exec(conf) ?? [];
    const [, , downAfter] = DOWN_AFTER.exec(conf) ?? [];
    if (group === undefined || downAfter === undefined) {
      throw new UsageError(
        `the compose file: SENTINEL_CONF of ${node.name} needs "sentinel monitor" and "down-after-milliseconds"`,
      );
    }
    return [{ name: node.name, group, downAfter: Number(downAfter) }];
  });
  const [first] = sentinels;
  return (
    first && {
      group: first.group,
      downAfter: Object.fromEntries(sentinels.map(({ name, downAfter }) => [name, downAfter])),
    }
  );
};

/** The same sentinel with another `down-after-milliseconds`. Other nodes are returned unchanged. */
export const withDownAfter = (node: NodePlan, downAfter: Millis): NodePlan => {
  const conf = confOf(node);
  if (conf === undefined) return node;
  const environment = {
    ...node.service.environment,
    SENTINEL_CONF: conf.replace(DOWN_AFTER, `$1 ${downAfter}`),
  };
  const service: ServicePlan = { ...node.service, environment };
  return { ...node, service };
};
