/**
 * Says which nodes of a Redis Cluster store a key. A shard is a primary with its replica. The slots
 * of each are fixed in the compose file, so all of this is known before the servers start.
 */
import type { LockKeySpec } from '../../links/proxy/lock-keys.ts';
import type { NodePlan } from '../../runtime/plan.ts';

const SLOT_COUNT = 16_384;
const CRC_POLYNOMIAL = 0x1021;

export interface PlannedShard {
  readonly nodes: readonly string[];
  hasKey(key: string): boolean;
}

/** If a key has text in its first braces, only that text determines the slot. */
const hashTagOf = (key: string): string | undefined => /\{([^}]*)\}/.exec(key)?.[1] || undefined;

/** The CRC16 of "Key distribution model" in the specification of Redis Cluster. */
export const slotOf = (key: string): number => {
  let crc = 0;
  for (const byte of Buffer.from(hashTagOf(key) ?? key)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc << 1) ^ (crc & 0x8000 ? CRC_POLYNOMIAL : 0);
  }
  return crc & (SLOT_COUNT - 1);
};

/**
 * Reads the variable `NODES`, which has the format of CLUSTER NODES. The shard of `LOCK_KEY` comes
 * first. Empty for other servers than a Redis Cluster.
 */
export const shardsOf = (nodes: readonly NodePlan[]): PlannedShard[] => {
  const table = nodes.find(({ role }) => role === 'shard')?.service.environment['NODES'] ?? '';
  const rows = [...table.matchAll(/^(\w+) \S+:(\d+)@\S+ \S+ (\S+) .*?(?: (\d+)-(\d+))?$/gm)].map(
    ([, id, port = '', primary, from, to]) => ({
      id,
      primary,
      name: nodes.find(({ service }) => service.command.includes(port))?.name,
      hasKey: (key: string) => slotOf(key) >= Number(from) && slotOf(key) <= Number(to),
    }),
  );
  return rows
    .filter(({ primary }) => primary === '-')
    .map(({ id, hasKey }) => ({
      nodes: rows
        .filter((row) => row.id === id || row.primary === id)
        .flatMap(({ name }) => name ?? []),
      hasKey,
    }));
};

/** Whether one of these keys may lie on the shard. */
export const mayStore = (shard: PlannedShard, { exact, patterns = [] }: LockKeySpec): boolean => {
  const mayMatch = (pattern: string): boolean => {
    const [beginning = ''] = pattern.split('*');
    const hasOneSlot = beginning === pattern || hashTagOf(beginning) !== undefined;
    return !hasOneSlot || shard.hasKey(beginning);
  };
  return exact.some(shard.hasKey) || patterns.some(mayMatch);
};
