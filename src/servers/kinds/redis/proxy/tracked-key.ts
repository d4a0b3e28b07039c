/**
 * Keeps a local copy of one Redis key, so that the test can record how a lock changes without
 * reading the key again. A keyspace event says only that something happened, such as `hset`. So
 * this file replays the command behind the event on the copy, and returns the resulting changes.
 *
 * A key consists of entries: the fields of a hash, the members of a set or sorted set, or a single
 * entry for other types. `HSET orders c1 1` on a missing key yields "entry c1 was created".
 */

import type { ChangeKind } from '../../../../model/stored/conversation.ts';
import type { Millis } from '../../../../model/time.ts';
import { pairsOf } from '../../../pairs-of.ts';
import { optionsOf } from './describe-command.ts';
import type { MonitorLine } from './monitor-line.ts';

/** Strings, lists and streams have one entry without a name. */
export type EntryName = string | undefined;

export interface EntryChange {
  readonly entry: EntryName;
  /**
   * `created`, `overwritten` (a new value), `renewed` (the same value, with a new expiry or score),
   * `deleted`, `expired`, or `dropped` (evicted or flushed).
   */
  readonly what: ChangeKind;
  readonly value?: string | undefined;
  readonly score?: number | undefined;
  /** True if the write builds on the value, as INCR does, instead of replacing it. */
  readonly adds?: true;
}

interface Entry {
  /** Undefined for a member of a set, and where the copy does not track the value. */
  readonly value?: string | undefined;
  readonly score?: number;
  /** The expiry of a field that has its own, by the server's wall clock. */
  readonly deadline?: Millis | undefined;
}

/**
 * Events of lists, streams and parts of strings. The copy notes that they change the value, but
 * does not track the value itself.
 */
const OPAQUE_WRITES =
  /^(?:[lr]push|[lr]pop|linsert|lset|lrem|ltrim|x\w+|xgroup-\w+|append|setrange|setbit|pfadd|incrbyfloat)$/;
/** The milliseconds in one unit of each expiry option. Those that end in AT are absolute times. */
const TIME_UNITS: Readonly<Record<string, Millis>> = { EX: 1_000, PX: 1, EXAT: 1_000, PXAT: 1 };
/** Commands whose time is the word after the key, each with the option that it implies. */
const TIME_OPTIONS: Readonly<Record<string, string>> = {
  SETEX: 'EX',
  PSETEX: 'PX',
  EXPIRE: 'EX',
  PEXPIRE: 'PX',
  EXPIREAT: 'EXAT',
  PEXPIREAT: 'PXAT',
};
const UNNAMED: EntryName = undefined;
const ZADD_OPTION = /^(?:NX|XX|GT|LT|CH|INCR)$/;

const upper = (word = ''): string => word.toUpperCase();

/** Parses a score or a bound of a range, such as `1.5`, `(10` or `-inf`. */
export const scoreOf = (word: string): number =>
  Number(word.replace(/^\(/, '').replace(/inf(inity)?$/i, 'Infinity'));

/** The words after `FIELDS <count>`, as in `HEXPIRE orders 30 FIELDS 1 c1`. */
const fieldsOf = (words: readonly string[]): readonly string[] =>
  words.slice(words.map(upper).indexOf('FIELDS', 2) + 2);

/** The expiry that a command sets, by the server's wall clock. Undefined if it sets none. */
const deadlineIn = ({ words, at }: MonitorLine): Millis | undefined => {
  const name = upper(words[0]);
  // HEXPIRE and its variants for hash fields take their time as EXPIRE does.
  const implied = TIME_OPTIONS[name.replace(/^H(?=P?EXPIRE)/, '')];
  const options = implied ? [implied, words[2]] : optionsOf(name, words);
  const index = options.findIndex((option = '') => Object.hasOwn(TIME_UNITS, option));
  const option = options[index];
  if (option === undefined) return undefined;
  return (option.endsWith('AT') ? 0 : at) + Number(options[index + 1]) * (TIME_UNITS[option] ?? 1);
};

export class TrackedKey {
  readonly entries = new Map<EntryName, Entry>();
  /** When the whole key expires, by the server's wall clock. */
  deadline: Millis | undefined;

  /**
   * When an entry expires, by itself or with the key. Undefined if it is gone, or does not expire.
   */
  deadlineOf(name: EntryName): Millis | undefined {
    const entry = this.entries.get(name);
    const deadlines = entry
      ? [entry.deadline, this.deadline].filter((deadline) => deadline !== undefined)
      : [];
    return deadlines.length > 0 ? Math.min(...deadlines) : undefined;
  }

  /** All present entries, as if they had just been created. */
  asCreated(): EntryChange[] {
    return [...this.entries].map(([entry, { value, score }]) => ({
      entry,
      what: 'created',
      value,
      score,
    }));
  }

  remove(what: ChangeKind, names: readonly EntryName[] = [...this.entries.keys()]): EntryChange[] {
    return names.flatMap((entry) => (this.entries.delete(entry) ? [{ entry, what }] : []));
  }

  /**
   * Applies a keyspace event. `command` is the one that caused it, if that is known.
   * @returns the changes, or undefined if they cannot be worked out, so that the copy is stale
   */
  apply(key: string, event: string, command: MonitorLine | undefined): EntryChange[] | undefined {
    if (event === 'del' || event === 'rename_from' || event === 'move_from') {
      return this.remove('deleted');
    }
    if (event === 'expired') return this.remove('expired');
    if (event === 'evicted') return this.remove('dropped');
    if (OPAQUE_WRITES.test(event)) {
      return [{ ...this.#put(UNNAMED, {}, 'overwritten'), adds: true }];
    }
    if (event === 'hexpired') return this.#fieldExpired();
    if (!command) return this.#blockedPop(event);
    if (event === 'hexpire' || event === 'hpersist') return this.#expireFields(command);
    if (event === 'hset' && upper(command.words[0]) === 'HSETEX') return this.#setFields(command);
    if (event === 'set') return this.#set(key, command);
    if (event === 'expire' || event === 'persist') return this.#expire(command);
    return event.startsWith('z')
      ? this.#applyToSortedSet(event, command.words)
      : this.#applyToCounterHashOrSet(event, command.words);
  }

  /**
   * Stores an entry. An existing one counts as `renewed` if its value stays, and else as
   * `overwritten`, unless `ifExists` gives the kind of change.
   */
  #put(entry: EntryName, next: Entry, ifExists?: ChangeKind): EntryChange {
    const before = this.entries.get(entry);
    this.entries.set(entry, next);
    const what = before
      ? (ifExists ?? (before.value === next.value ? 'renewed' : 'overwritten'))
      : 'created';
    return { entry, what, value: next.value, score: next.score };
  }

  #set(key: string, command: MonitorLine): EntryChange[] {
    const { words } = command;
    const name = upper(words[0]);
    const pairs = name === 'MSETEX' ? words.slice(2, 2 + 2 * Number(words[1])) : words.slice(1);
    // SETEX and PSETEX have a time before the value.
    const value = name.startsWith('MSET')
      ? new Map(pairsOf(pairs)).get(key)
      : words[name.endsWith('SETEX') ? 3 : 2];
    if (!optionsOf(name, words).includes('KEEPTTL')) this.deadline = deadlineIn(command);
    // SET replaces a key of any type, so the fields or members that it had are gone.
    const namedEntries = [...this.entries.keys()].filter((entry) => entry !== UNNAMED);
    return [...this.remove('deleted', namedEntries), this.#put(UNNAMED, { value })];
  }

  #expire(command: MonitorLine): EntryChange[] {
    // SET with an expiry also raises `expire`, but its `set` event has applied the time already.
    if (/^[MP]?SET/.test(upper(command.words[0]))) return [];
    this.deadline = deadlineIn(command);
    return [...this.entries].map(([entry, { value, score }]) => ({
      entry,
      what: 'renewed',
      value,
      score,
    }));
  }

  #setFields(command: MonitorLine): EntryChange[] {
    const keepsTtl = optionsOf('HSETEX', command.words).includes('KEEPTTL');
    return pairsOf(fieldsOf(command.words)).map(([field, value]) =>
      this.#put(field, {
        value,
        deadline: keepsTtl ? this.entries.get(field)?.deadline : deadlineIn(command),
      }),
    );
  }

  #expireFields(command: MonitorLine): EntryChange[] | undefined {
    // The `hset` event of this command has applied the time already.
    if (upper(command.words[0]) === 'HSETEX') return [];
    const fields = fieldsOf(command.words).filter((field) => this.entries.has(field));
    // With a condition such as GT, the event does not tell which fields have changed.
    if (fields.length > 1 && /^(?:NX|XX|GT|LT)$/.test(upper(command.words[3]))) return undefined;
    return fields.map((field) =>
      this.#put(field, { ...this.entries.get(field), deadline: deadlineIn(command) }),
    );
  }

  /**
   * A client that was blocked in BZPOPMIN pops without a line in MONITOR. If the set has only one
   * member, it is still clear which one has gone.
   */
  #blockedPop(event: string): EntryChange[] | undefined {
    const isPop = event === 'zpopmin' || event === 'zpopmax';
    return isPop && this.entries.size === 1 ? this.remove('deleted') : undefined;
  }

  /** The event names no field, so we know which has expired only if exactly one has an expiry. */
  #fieldExpired(): EntryChange[] | undefined {
    const expiring = [...this.entries].flatMap(([field, { deadline }]) =>
      deadline === undefined ? [] : [field],
    );
    return expiring.length === 1 ? this.remove('expired', expiring) : undefined;
  }

  #increment(entry: EntryName, by: number): EntryChange {
    const sum = Number(this.entries.has(entry) ? this.entries.get(entry)?.value : 0) + by;
    const next = { ...this.entries.get(entry), value: Number.isNaN(sum) ? undefined : String(sum) };
    return { ...this.#put(entry, next, by === 0 ? 'renewed' : 'overwritten'), adds: true };
  }

  #applyToCounterHashOrSet(event: string, words: readonly string[]): EntryChange[] | undefined {
    const [name, , ...rest] = words;
    // SMOVE names two keys before its member.
    const members = upper(name) === 'SMOVE' ? rest.slice(1) : rest;
    switch (event) {
      case 'incrby':
        return [
          this.#increment(
            UNNAMED,
            Number(rest[0] ?? 1) * (upper(name).startsWith('DECR') ? -1 : 1),
          ),
        ];
      case 'hset':
        return /^H(?:M?SET|SETNX)$/.test(upper(name))
          ? pairsOf(rest).map(([field, value]) => this.#put(field, { value }))
          : undefined;
      case 'hincrby':
      case 'hincrbyfloat':
        return [this.#increment(rest[0], Number(rest[1]))];
      case 'sadd':
        return members.flatMap((member) =>
          this.entries.has(member) ? [] : [this.#put(member, {})],
        );
      case 'hdel':
        if (upper(name) === 'HGETDEL') return this.remove('deleted', fieldsOf(words));
        return upper(name) === 'HDEL' ? this.remove('deleted', members) : undefined;
      case 'srem':
        return this.remove('deleted', members);
      default:
        return undefined;
    }
  }

  #applyToSortedSet(
    event: string,
    [name, , ...rest]: readonly string[],
  ): EntryChange[] | undefined {
    const [first = '', second = ''] = rest;
    if (event === 'zadd' || event === 'zincr') {
      return this.#addScores(upper(name) === 'ZINCRBY' ? ['INCR', ...rest] : rest);
    }
    if (event === 'zrem') return this.remove('deleted', rest);
    const ranked = [...this.entries]
      .map(([member = '', { score = 0 }]) => ({ member, score }))
      .sort((left, right) => left.score - right.score || (left.member < right.member ? -1 : 1));
    const remove = (what: ChangeKind, members: typeof ranked): EntryChange[] =>
      this.remove(
        what,
        members.map(({ member }) => member),
      );
    const count = /^ZPOP/.test(upper(name)) ? Number(first || 1) : 1;
    // For ZREMRANGEBYSCORE, the arguments are the bounds, and `(` makes a bound exclusive.
    const isAboveMin = (score: number): boolean =>
      first.startsWith('(') ? score > scoreOf(first) : score >= scoreOf(first);
    const isBelowMax = (score: number): boolean =>
      second.startsWith('(') ? score < scoreOf(second) : score <= scoreOf(second);
    switch (event) {
      case 'zremrangebyscore':
      case 'zrembyscore':
        // Locks use times as scores, so a removal by score counts as an expiry.
        return remove(
          'expired',
          ranked.filter(({ score }) => isAboveMin(score) && isBelowMax(score)),
        );
      case 'zremrangebyrank':
      case 'zrembyrank':
        // The last rank is inclusive, and -1 means the end of the set.
        return remove('deleted', ranked.slice(Number(first), Number(second) + 1 || undefined));
      case 'zpopmin':
      case 'zpopmax':
        // ZMPOP and BZMPOP have their count in an option, which is not parsed here.
        return upper(name).includes('MPOP')
          ? undefined
          : remove('deleted', event === 'zpopmin' ? ranked.slice(0, count) : ranked.slice(-count));
      default:
        return undefined;
    }
  }

  /** Replays ZADD. `words` are its options, followed by pairs of a score and a member. */
  #addScores(words: readonly string[]): EntryChange[] {
    const firstScore = words.findIndex((word) => !ZADD_OPTION.test(upper(word)));
    const has = (option: string): boolean =>
      words.slice(0, firstScore).some((word) => upper(word) === option);
    return pairsOf(words.slice(firstScore)).flatMap(([word, member]) => {
      const before = this.entries.get(member)?.score;
      const score = scoreOf(word) + (has('INCR') ? (before ?? 0) : 0);
      const isSkipped =
        before === undefined
          ? has('XX')
          : has('NX') ||
            score === before ||
            (has('GT') && score < before) ||
            (has('LT') && score > before);
      return isSkipped ? [] : [this.#put(member, { score })];
    });
  }
}
