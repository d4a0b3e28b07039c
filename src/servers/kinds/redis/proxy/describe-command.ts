/**
 * Describes a Redis command for the history. No password, and no value of a key that is not the
 * lock's, gets into the description.
 *
 * For `SET orders c1-7f3a NX PX 3000` on the lock's key, the topic is `lock`, the text is the whole
 * command, and the shape is `SET NX`. The same command on an unrelated key has the topic `other`,
 * and just `SET` as its text.
 */
import { hash } from 'node:crypto';
import { MORE_READS_OF_ONE_KEY } from '../../../../history/queries/classify-command.ts';
import type { LockKeys } from '../../../links/proxy/lock-keys.ts';
import type { Query } from '../../../links/proxy/protocol.ts';

/**
 * What may be recorded of a reply.
 * - `values`: everything. Each key of the command is a key of the lock.
 * - `numbers`: numbers, nil and a usual status, such as `OK`. The command is a script, or names a
 *   key that is only named after the lock.
 * - `nothing`: only its type, or a usual status.
 */
export type Disclosure = 'values' | 'numbers' | 'nothing';

export interface Command extends Pick<Query, 'topic' | 'text' | 'shape'> {
  /** In upper case, with its subcommand: `SET`, `CLIENT REPLY`. */
  readonly name: string;
  readonly hasKeys: boolean;
  /** The keys and channels that concern the lock. */
  readonly keys: readonly string[];
  /** Whether it waits for a change: a subscription, a blocking read, or client tracking. */
  readonly listens: boolean;
  readonly disclosure: Disclosure;
}

export const setOf = (names: string): ReadonlySet<string> => new Set(names.trim().split(/\s+/));

export const SUBSCRIPTIONS = setOf(
  'SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE',
);
export const SCRIPTS = setOf('EVAL EVAL_RO EVALSHA EVALSHA_RO FCALL FCALL_RO');
export const READS = setOf(`
  GET MGET DIGEST EXISTS TYPE STRLEN TTL PTTL HGET HMGET HGETALL HEXISTS HKEYS HVALS HLEN SCARD SISMEMBER SMEMBERS LLEN LINDEX LRANGE
  ZCARD ZCOUNT ZSCORE ZRANK ZRANGE ZRANGEBYSCORE`);
export const DELETIONS = setOf('DEL UNLINK DELEX DELIFEQ');
const WITH_SUBCOMMAND = setOf(
  'ACL CLIENT CLUSTER COMMAND CONFIG FUNCTION MEMORY OBJECT PUBSUB SCRIPT SENTINEL',
);
// These sets group commands by where their keys stand among the arguments: see `keysOf`.
const WITHOUT_KEYS = setOf('AUTH HELLO PING ECHO INFO SELECT MIGRATE');
const ONLY_KEYS = setOf(
  'DEL UNLINK EXISTS TOUCH MGET WATCH SINTER SUNION SDIFF SINTERSTORE SUNIONSTORE SDIFFSTORE',
);
const TWO_KEYS = setOf('RENAME RENAMENX COPY SMOVE LMOVE BLMOVE RPOPLPUSH BRPOPLPUSH');
const KEYS_AND_TIMEOUT = setOf('BLPOP BRPOP BZPOPMIN BZPOPMAX');
const BLOCKING = setOf(
  'SUBSCRIBE PSUBSCRIBE SSUBSCRIBE BLPOP BRPOP BZPOPMIN BZPOPMAX BLMOVE BRPOPLPUSH BLMPOP BZMPOP',
);
const ONE_KEY = setOf(`${MORE_READS_OF_ONE_KEY}
  GET SET SETNX SETEX PSETEX GETSET GETDEL GETEX DELEX DELIFEQ APPEND STRLEN INCR INCRBY INCRBYFLOAT DECR DECRBY TYPE PUBLISH SPUBLISH
  LSET SETBIT SETRANGE
  EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST TTL PTTL EXPIRETIME PEXPIRETIME
  HSET HSETNX HMSET HGET HMGET HGETALL HDEL HEXISTS HINCRBY HINCRBYFLOAT HKEYS HVALS HLEN
  HSETEX HGETEX HGETDEL HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HPERSIST HTTL HPTTL
  SADD SREM SPOP SCARD SISMEMBER SMEMBERS LPUSH RPUSH LPOP RPOP LREM LLEN LINDEX LRANGE LTRIM LPOS XADD XDEL XACK XLEN XTRIM
  ZADD ZREM ZINCRBY ZCARD ZCOUNT ZSCORE ZRANK ZRANGE ZRANGEBYSCORE ZREMRANGEBYSCORE ZREMRANGEBYRANK ZPOPMIN ZPOPMAX`);
/** Options that change what a command does, and so belong to its shape. */
const SHAPE_OPTIONS = setOf('NX XX GT LT GET IFEQ IFNE IFDEQ IFDNE FNX FXX');
/** For each of these commands, the index of the word at which its options begin. */
const OPTIONS_FROM: Readonly<Record<string, number>> = {
  SET: 3,
  EXPIRE: 3,
  PEXPIRE: 3,
  EXPIREAT: 3,
  PEXPIREAT: 3,
  DELEX: 2,
  GETEX: 2,
};
/** A plausible command name. Anything else could be data, and is recorded as UNKNOWN. */
const COMMAND_NAME = /^[A-Z][\w.-]{0,31}$/;
const LONGEST_WORD = 64;
const MAX_WORDS = 12;

const nameOf = ([first = '', second = '']: readonly string[]): string => {
  const name = first.toUpperCase();
  if (!COMMAND_NAME.test(name)) return 'UNKNOWN';
  return WITH_SUBCOMMAND.has(name) && COMMAND_NAME.test(second.toUpperCase())
    ? `${name} ${second.toUpperCase()}`
    : name;
};

/** The keys and channels that a command names. Undefined if we do not know where they stand. */
export const keysOf = (name: string, words: readonly string[]): readonly string[] | undefined => {
  if (ONE_KEY.has(name)) return words.slice(1, 2);
  // As in `EVAL <script> <number of keys> <keys> <arguments>`.
  if (SCRIPTS.has(name)) return words.slice(3, 3 + Math.max(0, Number(words[2])));
  if (ONLY_KEYS.has(name) || SUBSCRIPTIONS.has(name)) return words.slice(1);
  if (TWO_KEYS.has(name)) return words.slice(1, 3);
  if (KEYS_AND_TIMEOUT.has(name)) return words.slice(1, -1);
  if (name === 'MSET' || name === 'MSETNX') return words.filter((_, index) => index % 2 === 1);
  if (name === 'MSETEX') {
    return words.slice(2, 2 + 2 * Number(words[1])).filter((_, index) => index % 2 === 0);
  }
  const hasSubcommand = name.includes(' ');
  return WITHOUT_KEYS.has(name) || hasSubcommand ? [] : undefined;
};

const firstOptionIndex = (name: string, words: readonly string[]): number => {
  if (name === 'MSETEX') return 2 + 2 * Number(words[1]);
  if (name === 'HSETEX' || name === 'HGETEX') return 2;
  return OPTIONS_FROM[name] ?? words.length;
};

/** A command's options in upper case. Those of a command for hash fields end at `FIELDS`. */
export const optionsOf = (name: string, words: readonly string[]): string[] => {
  const from = firstOptionIndex(name, words);
  if (from >= words.length) return [];
  const options = words.slice(from).map((word) => word.toUpperCase());
  const isForFields = name === 'HSETEX' || name === 'HGETEX';
  return isForFields ? options.slice(0, options.indexOf('FIELDS')) : options;
};

/**
 * The SHA-1 by which Redis knows the script of an EVAL or EVALSHA. Undefined for other commands.
 */
export const scriptHashOf = (
  name: string,
  [, script = '']: readonly string[],
): string | undefined => {
  if (name.startsWith('EVALSHA')) return script.toLowerCase();
  return name.startsWith('EVAL') ? hash('sha1', script) : undefined;
};

const shapeOf = (name: string, words: readonly string[]): string => {
  if (name.startsWith('FCALL')) return `function ${(words[1] ?? '').slice(0, LONGEST_WORD)}`;
  if (SCRIPTS.has(name)) return `script ${scriptHashOf(name, words)?.slice(0, 6)}`;
  return [name, ...optionsOf(name, words).filter((option) => SHAPE_OPTIONS.has(option))].join(' ');
};

const isListening = (name: string, words: readonly string[]): boolean =>
  BLOCKING.has(name) ||
  (name === 'CLIENT TRACKING' && words[2]?.toUpperCase() === 'ON') ||
  (name.startsWith('XREAD') && words.some((word) => word.toUpperCase() === 'BLOCK'));

/** `unlocks` means that a command does nothing but delete, which is taken for a release. */
export type Purpose = 'sets-expiry' | 'unlocks';

/** Guesses a Lua script's purpose from the commands that its source calls. */
const purposeOfScript = (source: string): Purpose | undefined => {
  if (/["']h?p?expire(at)?["']/i.test(source)) return 'sets-expiry';
  const commands = [...source.matchAll(/\.p?call\s*\(\s*["']?(\w+)/g)].map(([, name = '']) =>
    name.toUpperCase(),
  );
  const writes = commands.filter((name) => !READS.has(name) && name !== 'PUBLISH');
  return writes.length > 0 && writes.every((name) => DELETIONS.has(name)) ? 'unlocks' : undefined;
};

export const scriptSourceIn = (name: string, words: readonly string[]): string => {
  if (name === 'EVAL') return words[1] ?? '';
  return name === 'SCRIPT LOAD' ? (words[2] ?? '') : '';
};

/**
 * Returns a shape with its purpose, if this command reveals one: by its name, or by the source of
 * the script that it runs or loads. For SCRIPT LOAD, the shape is that of the later queries that
 * run the script.
 */
export const purposeIn = (
  { name, shape }: Command,
  words: readonly string[],
): readonly [shape: string, Purpose] | undefined => {
  if (/^H?P?EXPIRE(AT)?$/.test(name)) return [shape, 'sets-expiry'];
  if (name === 'DELEX' || name === 'DELIFEQ') return [shape, 'unlocks'];
  const source = scriptSourceIn(name, words);
  const purpose = source === '' ? undefined : purposeOfScript(source);
  return purpose && [name === 'EVAL' ? shape : shapeOf('EVAL', ['EVAL', source]), purpose];
};

export const shortened = (word: string): string =>
  word.length > LONGEST_WORD ? `${word.slice(0, LONGEST_WORD - 1)}…` : word;

/** Joins a command's name and its first arguments, which are shortened and quoted as needed. */
const commandText = (head: string, words: readonly string[]): string =>
  [
    head,
    ...words
      .slice(0, MAX_WORDS)
      .map((word) => (/^[^\s"]+$/.test(word) ? shortened(word) : JSON.stringify(shortened(word)))),
  ].join(' ');

export interface ParsedCommand extends Pick<Command, 'name' | 'shape'> {
  /** All keys and channels that it names. Undefined if we do not know where they stand. */
  readonly keys: readonly string[] | undefined;
}

export const parseCommand = (words: readonly string[]): ParsedCommand => {
  const name = nameOf(words);
  return { name, keys: keysOf(name, words), shape: shapeOf(name, words) };
};

/**
 * What may be recorded of a reply whose values must stay hidden. Numbers are allowed if one of the
 * keys is the lock's own or is named after it, as `orders:queue` is after `orders`. The number of
 * `SETNX` only says whether it has set its key, as the nil of `SET NX` does.
 */
const limitedDisclosure = (
  name: string,
  keys: readonly string[],
  lockKeys: LockKeys,
): Disclosure =>
  name === 'SETNX' || keys.some((key) => lockKeys.isNamedAfterLock(key)) ? 'numbers' : 'nothing';

/**
 * Describes a command. `lockKeys` knows which keys concern the lock, and which of those certainly
 * hold no data of the user, so that their values may be shown. Without `lockKeys`, the command is
 * described as one that does not concern the lock.
 */
export const describeCommand = (
  words: readonly string[],
  lockKeys: LockKeys | undefined,
  { name, keys, shape } = parseCommand(words),
): Command => {
  const isScript = SCRIPTS.has(name);
  const relevantKeys = keys?.filter((key) => lockKeys?.concerns(key)) ?? [];
  // A script may get the lock's key as a plain argument, and `keysOf` does not know every command.
  // In both cases, all arguments are searched for the key.
  if (lockKeys && relevantKeys.length === 0 && (isScript || !keys)) {
    relevantKeys.push(...lockKeys.exact.filter((key) => words.includes(key, 1)));
  }
  const hasKeys = isScript || (keys ?? relevantKeys).length > 0;
  const listens = isListening(name, words);
  const head = isScript ? shape : name;
  if (!lockKeys || relevantKeys.length === 0) {
    return {
      name,
      shape,
      hasKeys,
      keys: relevantKeys,
      listens,
      topic: name === 'PING' ? 'heartbeat' : 'other',
      text: head,
      disclosure: 'nothing',
    };
  }
  // The arguments of a script, or of a command that we do not know, could be any data.
  const showsValues = keys && !isScript && keys.every((key) => lockKeys.showsValueOf(key));
  const disclosure = showsValues ? 'values' : limitedDisclosure(name, relevantKeys, lockKeys);
  return {
    name,
    shape,
    hasKeys,
    keys: relevantKeys,
    listens,
    topic: 'lock',
    text: commandText(head, showsValues ? words.slice(1) : relevantKeys),
    disclosure,
  };
};
