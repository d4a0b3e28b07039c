/**
 * Classifies a Redis command by its shape, such as `SET NX`, in the same words as an SQL query. The
 * keys that it uses are recorded beside its traits.
 */

import type { QueryTraits, QueryUse } from '../../model/stored/query-traits.ts';

const USES: readonly (readonly [QueryUse, RegExp])[] = [
  ['commit', /^EXEC$/],
  ['control', /^(?:MULTI|DISCARD|UNWATCH)$/],
  ['chatter', /^(?:PING|RESET|SELECT|AUTH|HELLO|INFO|QUIT|ECHO|ROLE)$/],
  ['chatter', /^(?:CLIENT|COMMAND|CONFIG|CLUSTER|SCRIPT)\b/],
  [
    'read',
    /^(?:[HM]*GET(?:ALL)?|H?EXISTS|P?TTL|TYPE|WATCH|\w+(?:LEN|CARD)|SISMEMBER|SMEMBERS|[LZ]RANGE\w*|ZSCORE|\w*SUBSCRIBE)$/,
  ],
  ['write', /^(?:[HMP]*SET|H?INCR|DECR|H?DEL\b|UNLINK|[LR]PUSH|[LRS]POP|[SXZ]ADD|[LSZ]REM|APPEND)/],
];

/**
 * The use of a command whose line has no traits. The profiles in stored
 * histories quote it, so `USES` must not change, and further reads go into `MORE_READS`.
 */
export const basicUseOf = (shape: string): QueryUse =>
  USES.find(([, pattern]) => pattern.test(shape))?.[0] ?? 'unknown';

/** The reads beyond `USES` whose first argument is their only key. */
export const MORE_READS_OF_ONE_KEY = `
  BITCOUNT BITFIELD_RO BITPOS DIGEST DUMP EXPIRETIME GETBIT GETRANGE PEXPIRETIME SUBSTR
  GEODIST GEOHASH GEOPOS GEORADIUS_RO GEORADIUSBYMEMBER_RO GEOSEARCH
  HEXPIRETIME HKEYS HPEXPIRETIME HPTTL HRANDFIELD HSCAN HTTL HVALS JSON.GET JSON.TYPE
  LINDEX LPOS SMISMEMBER SRANDMEMBER SSCAN XPENDING XRANGE XREVRANGE
  ZCOUNT ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCAN`;

const MORE_READS = new Set(
  `${MORE_READS_OF_ONE_KEY} DBSIZE JSON.MGET KEYS LCS OBJECT PFCOUNT RANDOMKEY SCAN SDIFF SINTER
  SORT_RO SUNION TOUCH XINFO XREAD ZDIFF ZINTER ZUNION`
    .trim()
    .split(/\s+/),
);

/** A client of Redis Cluster sends these whenever it connects to a node, or follows a redirect. */
const MORE_CHATTER = ['READONLY', 'READWRITE', 'ASKING'];

const verbOf = (shape: string): string => shape.split(' ', 1)[0] ?? shape;

const useOfCommand = (shape: string): QueryUse => {
  // `USES` mistakes this command for a variant of ZRANGE, but it writes a key that the proxy does
  // not record.
  if (shape === 'ZRANGESTORE') return 'unknown';
  if (MORE_CHATTER.includes(shape)) return 'chatter';
  return MORE_READS.has(verbOf(shape)) ? 'read' : basicUseOf(shape);
};

export const classifyCommand = (shape: string): QueryTraits => ({
  use: useOfCommand(shape),
  verb: verbOf(shape),
  ...(/^SET ?NX/.test(shape) && { takesLock: 'key' }),
  ...(shape === 'MULTI' && { transaction: 'begin' }),
  ...(shape === 'DISCARD' && { transaction: 'rollback' }),
});
