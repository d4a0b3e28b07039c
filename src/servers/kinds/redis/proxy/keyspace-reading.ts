/**
 * Takes an atomic reading of the lock's keys on one Redis, with a Lua script. The watch starts from
 * it, and then follows the server's events.
 */
import type { Millis } from '../../../../model/time.ts';
import type { LockKeys } from '../../../links/proxy/lock-keys.ts';
import { encodeCommand, type RespValue, textsOf } from './resp-reader.ts';
import type { EntryName } from './tracked-key.ts';

interface KeyInReading {
  readonly db: string;
  readonly key: string;
  readonly type: string;
  readonly ttl: Millis | undefined;
  /**
   * The parts of the key: the fields of a hash, the members of a set, or else one without a name.
   * Each has its value or score. A field of a hash may have its own time to live.
   */
  readonly entries: readonly (readonly [
    name: EntryName,
    content: string | undefined,
    ttl?: Millis | undefined,
  ])[];
}

export interface KeyspaceReading {
  /** The server's wall clock. */
  readonly at: Millis;
  /** The section `replication` of INFO. */
  readonly replication: string;
  readonly keys: readonly KeyInReading[];
}

/**
 * Reads the keys that match the patterns in ARGV, in every database. It returns the time, the
 * replication info, and for each key `{db, key, type, ttl, ttls of its fields, content}`. HPTTL is
 * called with `pcall`, because older versions lack it.
 */
const SCRIPT = `
local found, seen = {}, {}
for db in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):') do
  redis.call('SELECT', db)
  for _, pattern in ipairs(ARGV) do
    for _, key in ipairs(redis.call('KEYS', pattern)) do
      local kind, content = redis.call('TYPE', key).ok, {}
      if kind == 'string' then content = {redis.call('GET', key)}
      elseif kind == 'hash' then content = redis.call('HGETALL', key)
      elseif kind == 'set' then content = redis.call('SMEMBERS', key)
      elseif kind == 'zset' then content = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES') end
      local ttls = {}
      for at = 1, kind == 'hash' and #content or 0, 2 do
        local ttl = redis.pcall('HPTTL', key, 'FIELDS', 1, content[at])[1]
        if not ttl then break end
        ttls[#ttls + 1] = ttl
      end
      if kind ~= 'none' and not seen[db .. ' ' .. key] then found[#found + 1] = {db, key, kind, redis.call('PTTL', key), ttls, content} end
      seen[db .. ' ' .. key] = true
    end
  end
end
return {redis.call('TIME'), redis.call('INFO', 'replication'), found}`;

/**
 * The command that takes the reading. The lock's keys are given by exact names, and by patterns
 * such as `order:*`. The script passes both to KEYS, so their special characters are escaped,
 * except for the `*` of a pattern.
 */
export const readingCommand = ({ exact, patterns }: LockKeys): Buffer =>
  encodeCommand(
    ...['EVAL', SCRIPT, '0'],
    ...exact.map((key) => key.replace(/[\\[\]?*]/g, '\\$&')),
    ...patterns.map((pattern) => pattern.replace(/[\\[\]?]/g, '\\$&')),
  );

/** PTTL answers with a negative number if there is no expiry. */
const ttlOf = (text: string | undefined): Millis | undefined =>
  Number(text) >= 0 ? Number(text) : undefined;

const entriesOf = (
  type: string,
  content: readonly string[],
  ttls: readonly string[],
): KeyInReading['entries'] => {
  if (type === 'set') return content.map((member) => [member, undefined]);
  if (type !== 'hash' && type !== 'zset') return [[undefined, content[0]]];
  // In a hash or a sorted set, each name is followed by its value or score.
  return content.flatMap((name, index) =>
    index % 2 === 0 ? [[name, content[index + 1], ttlOf(ttls[index / 2])] as const] : [],
  );
};

export const parseReading = ({
  items: [time, replication, found] = [],
}: RespValue): KeyspaceReading => {
  const [seconds, micros] = textsOf(time);
  const keys = (found?.items ?? []).map((item): KeyInReading => {
    const [db = '', key = '', type = '', ttl] = textsOf(item);
    const content = textsOf(item.items?.at(-1));
    const fieldTtls = textsOf(item.items?.at(-2));
    return {
      db,
      key,
      type,
      ttl: ttlOf(ttl),
      entries: entriesOf(type, content, fieldTtls),
    };
  });
  return {
    at: Number(seconds) * 1_000 + Number(micros) / 1_000,
    replication: replication?.text ?? '',
    keys,
  };
};
