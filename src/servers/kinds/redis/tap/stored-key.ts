/**
 * A copy of one key of Redis. It is kept up to date from keyspace events and their commands, and
 * says how each entry changes.
 */
import type { ChangeKind } from '../../../../model/conversation.ts';
import type { Millis } from '../../../../model/time.ts';
import { optionsOf } from './describe-command.ts';
import type { MonitorLine } from './monitor-line.ts';

/** Strings, lists and streams have one entry without a name. */
export type EntryName = string | undefined;

export interface EntryChange {
  readonly entry: EntryName;
  readonly what: ChangeKind;
  readonly value?: string | undefined;
  readonly score?: number | undefined;
  /** The write builds on the value, and does not replace it. */
  readonly adds?: true;
}

interface Entry {
  /** Absent for a member, and where the value is not followed. */
  readonly value?: string | undefined;
  readonly score?: number;
  /** The expiry of a field that has its own, by the server's wall clock. */
  readonly deadline?: Millis | undefined;
}

/**
 * Events of lists, streams and parts of strings. They change the value in a way that is not
 * followed.
 */
const OPAQUE_WRITES =
  /^(?:[lr]push|[lr]pop|linsert|lset|lrem|ltrim|x\w+|xgroup-\w+|append|setrange|setbit|pfadd|incrbyfloat)$/;
const TIME_UNITS: Readonly<Record<string, Millis>> = { EX: 1_000, PX: 1, EXAT: 1_000, PXAT: 1 };
/** For these commands, the time is the word after the key. */
const TIME_OPTIONS: Readonly<Record<string, string>> = {
  SETEX: 'EX',
  PSETEX: 'PX',
  EXPIRE: 'EX',
  PEXPIRE: 'PX',
  EXPIREAT: 'EXAT',
  PEXPIREAT: 'PXAT',
};
const ZADD_OPTION = /^(?:NX|XX|GT|LT|CH|INCR)$/;

const upper = (word = ''): string => word.toUpperCase();

const pairsOf = (words: readonly string[]): (readonly [string, string])[] =>
  words.flatMap((word, index) =>
    index % 2 === 0 ? [[word, words[index + 1] ?? ''] as const] : [],
  );

export const scoreOf = (word: string): number =>
  Number(word.replace(/^\(/, '').replace(/inf(inity)?$/i, 'Infinity'));

/** The words after `FIELDS` and their number. */
const fieldsOf = (words: readonly string[]): readonly string[] =>
  words.slice(words.map(upper).indexOf('FIELDS', 2) + 2);

const deadlineIn = ({ words, at }: MonitorLine): Millis | undefined => {
  const name = upper(words[0]);
  const implied = TIME_OPTIONS[name.replace(/^H(?=P?EXPIRE)/, '')];
  const options = implied ? [implied, words[2]] : optionsOf(name, words);
  const index = options.findIndex((option = '') => Object.hasOwn(TIME_UNITS, option));
  const option = options[index];
  if (option === undefined) return undefined;
  return (option.endsWith('AT') ? 0 : at) + Number(options[index + 1]) * (TIME_UNITS[option] ?? 1);
};

export class TrackedKey {
  readonly entries = new Map<EntryName, Entry>();
  /** By the server's wall clock. */
  deadline: Millis | undefined;

  /** Undefined if the entry is gone, or does not expire. */
  deadlineOf(name: EntryName): Millis | undefined {
    const entry = this.entries.get(name);
    const deadlines = entry
      ? [entry.deadline, this.deadline].filter((deadline) => deadline !== undefined)
      : [];
    return deadlines.length > 0 ? Math.min(...deadlines) : undefined;
  }

  asCreated(): EntryChange[] {
    return [...this.entries].map(([entry, { value, score }]) => ({
      entry,
      what: 'created',
      value,
      score,
    }));
  }

  /** Removes these entries. Default: all. */
  remove(what: ChangeKind, names: readonly EntryName[] = [...this.entries.keys()]): EntryChange[] {
    return names.flatMap((entry) => (this.entries.delete(entry) ? [{ entry, what }] : []));
  }

  /**
   * `command`: the one that has caused the event, if it is known.
   * @returns undefined if the copy cannot follow
   */
  apply(key: string, event: string, command: MonitorLine | undefined): EntryChange[] | undefined {
    if (event === 'del' || event === 'rename_from' || event === 'move_from') {
      return this.remove('deleted');
    }
    if (event === 'expired') return this.remove('expired');
    if (event === 'evicted') return this.remove('dropped');
    if (OPAQUE_WRITES.test(event)) {
      return [{ ...this.#put(undefined, {}, 'overwritten'), adds: true }];
    }
    if (event === 'hexpired') return this.#fieldExpired();
    if (!command) return undefined;
    if (event === 'hexpire' || event === 'hpersist') return this.#expireFields(command);
    if (event === 'hset' && upper(command.words[0]) === 'HSETEX') return this.#setFields(command);
    if (event === 'set') return this.#set(key, command);
    if (event === 'expire' || event === 'persist') return this.#expire(command);
    return event.startsWith('z')
      ? this.#applyToScores(event, command.words)
      : this.#applyToValues(event, command.words);
  }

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
    const value = name.startsWith('MSET')
      ? new Map(pairsOf(pairs)).get(key)
      : words[name.endsWith('SETEX') ? 3 : 2];
    if (!optionsOf(name, words).includes('KEEPTTL')) this.deadline = deadlineIn(command);
    const parts = [...this.entries.keys()].filter((entry) => entry !== undefined);
    return [...this.remove('deleted', parts), this.#put(undefined, { value })];
  }

  #expire(command: MonitorLine): EntryChange[] {
    // Its `set` has had the time already.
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
    const keeps = optionsOf('HSETEX', command.words).includes('KEEPTTL');
    return pairsOf(fieldsOf(command.words)).map(([field, value]) =>
      this.#put(field, {
        value,
        deadline: keeps ? this.entries.get(field)?.deadline : deadlineIn(command),
      }),
    );
  }

  #expireFields(command: MonitorLine): EntryChange[] | undefined {
    // Its `hset` has had the time already.
    if (upper(command.words[0]) === 'HSETEX') return [];
    const fields = fieldsOf(command.words).filter((field) => this.entries.has(field));
    // With a condition such as GT, the event does not tell which fields have changed.
    if (fields.length > 1 && /^(?:NX|XX|GT|LT)$/.test(upper(command.words[3]))) return undefined;
    return fields.map((field) =>
      this.#put(field, { ...this.entries.get(field), deadline: deadlineIn(command) }),
    );
  }

  /** The event names no field, so it can be followed only while one field has an expiry. */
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

  #applyToValues(event: string, words: readonly string[]): EntryChange[] | undefined {
    const [name, , ...rest] = words;
    // SMOVE names two keys before its member.
    const members = upper(name) === 'SMOVE' ? rest.slice(1) : rest;
    switch (event) {
      case 'incrby':
        return [
          this.#increment(
            undefined,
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

  #applyToScores(event: string, [name, , ...rest]: readonly string[]): EntryChange[] | undefined {
    const [first = '', second = ''] = rest;
    if (event === 'zadd' || event === 'zincr') {
      return this.#addScores(upper(name) === 'ZINCRBY' ? ['INCR', ...rest] : rest);
    }
    if (event === 'zrem') return this.remove('deleted', rest);
    const ranked = [...this.entries]
      .map(([member = '', { score = 0 }]) => ({ member, score }))
      .sort((one, other) => one.score - other.score || (one.member < other.member ? -1 : 1));
    const remove = (what: ChangeKind, some: typeof ranked): EntryChange[] =>
      this.remove(
        what,
        some.map(({ member }) => member),
      );
    const count = /^ZPOP/.test(upper(name)) ? Number(first || 1) : 1;
    const isAbove = (score: number): boolean =>
      first.startsWith('(') ? score > scoreOf(first) : score >= scoreOf(first);
    const isBelow = (score: number): boolean =>
      second.startsWith('(') ? score < scoreOf(second) : score <= scoreOf(second);
    switch (event) {
      case 'zremrangebyscore':
      case 'zrembyscore':
        return remove(
          'expired',
          ranked.filter(({ score }) => isAbove(score) && isBelow(score)),
        );
      case 'zremrangebyrank':
      case 'zrembyrank':
        return remove('deleted', ranked.slice(Number(first), Number(second) + 1 || undefined));
      case 'zpopmin':
      case 'zpopmax':
        return upper(name).includes('MPOP')
          ? undefined
          : remove('deleted', event === 'zpopmin' ? ranked.slice(0, count) : ranked.slice(-count));
      default:
        return undefined;
    }
  }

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
