/**
 * Reads lock events from the output of Redis' MONITOR command. MONITOR shows commands but no
 * replies, so this reader simulates them: a `SET … NX` counts as a grant if the key is free by
 * then.
 *
 * A token is the unique value that a client stores in the lock's key. A release is matched to its
 * holder by that token, since clients take their connections from a pool. The events that are
 * reported (`enter`, `exit`, `left`, `undo` and so on) are explained at `EVENT_TYPES`.
 */

import { type Nanos, nanos } from '../../model/time.ts';
import type { LogMoment } from '../events/event-columns.ts';
import { wordSet } from '../wording/tokens.ts';
import { type LineReader, lineIn, type ReaderOutput } from './line-reader.ts';

/** `1772619302.120000 [0 127.0.0.1:50101] "SET" "lock:orders" …` */
export const MONITOR_LINE = /^\+?(\d{10}\.\d+) \[(\d+) (.+?)\] "/;
const WORD = /"((?:[^"\\]|\\.)*)"/g;
const NEVER = Number.POSITIVE_INFINITY;

/** A client that has, or had, the key of a lock. */
interface Lock {
  readonly who: string;
  token: string;
  /** When its lease ends, which is when the key expires. */
  until: Nanos;
}

/**
 * A conditional SET: if the key has `token`, it gets the token `next` and the expiry in `options`.
 */
interface Renewal {
  readonly token: string;
  readonly next: string;
  readonly options: readonly string[];
}

/** Commands that change no key, or whose first argument is no key. */
const READS = wordSet(
  'GET MGET EXISTS TTL PTTL EXPIRETIME PEXPIRETIME TYPE STRLEN DIGEST WATCH HGET HGETALL HEXISTS HLEN PUBLISH SUBSCRIBE UNSUBSCRIBE',
);
/** A script is understood if it does no more than this to a lock's key. */
const KNOWN_IN_SCRIPTS = new Set([
  ...READS,
  ...wordSet('SET DEL UNLINK EXPIRE PEXPIRE HINCRBY HSET'),
]);
const TOKENS_KEPT = 100_000;

/** A script, and the commands that it ran. */
interface Script {
  readonly client: string;
  readonly moment: LogMoment;
  readonly keys: readonly string[];
  /** The arguments after the keys. One of them may be a token. */
  readonly tokens: readonly string[];
  readonly commands: (readonly string[])[];
}

/** A command that a client sent. */
interface Command {
  /** In capitals. */
  readonly name: string;
  readonly args: readonly string[];
  readonly client: string;
  readonly moment: LogMoment;
  /** The prefix of its keys: `2/` for database 2, and empty for database 0. */
  readonly database: string;
}

export class MonitorLogReader implements LineReader {
  readonly #output: ReaderOutput;
  /** The holder of each key, as far as the commands tell. */
  readonly #locks = new Map<string, Lock>();
  /** Holders whose key is gone. They may not know it. */
  readonly #formerHolders = new Map<string, Lock[]>();
  /** The tokens of recent attempts. */
  readonly #recentTokens = new Set<string>();
  #script: Script | undefined;
  #line = 0;

  constructor(output: ReaderOutput) {
    this.#output = output;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const text = lineIn(bytes, from, to);
    const [, time = '', database = '0', client = ''] = MONITOR_LINE.exec(text) ?? [];
    const at = time === '' ? undefined : this.#output.timeIn(time);
    if (at === undefined) return;
    const [word = '', ...args] = [...text.matchAll(WORD)].map(([, quoted = '']) => quoted);
    const name = word.toUpperCase();
    // MONITOR lists the commands of a script after it, with `lua` as their client.
    if (client === 'lua') {
      this.#script?.commands.push([name, ...args]);
    } else {
      this.end();
      this.#applyCommand({
        name,
        args,
        client,
        moment: { line: this.#line, at },
        database: database === '0' ? '' : `${database}/`,
      });
    }
  }

  /** Applies the latest script, whose effect is known only once all its commands have been read. */
  end(): void {
    const script = this.#script;
    this.#script = undefined;
    if (script) {
      for (const key of script.keys) this.#applyScript(script, key);
    }
  }

  #applyCommand(command: Command): void {
    const { name, args, client, moment, database } = command;
    const [firstArg = '', value = ''] = args;
    const key = database + firstArg;
    const deletedToken = tokenOfConditionalDelete(command);
    if (name === 'SET') {
      this.#applySet(key, value, command);
    } else if (name === 'SETNX') {
      this.#grant(key, { who: client, token: value, until: NEVER }, moment);
    } else if (name === 'EXPIRE' || name === 'PEXPIRE') {
      const lock = this.#locks.get(key);
      if (lock) this.#extend(key, lock, moment, leaseOfExpire(name, value));
    } else if (deletedToken !== undefined) {
      this.#deleteIf(key, deletedToken, moment);
    } else if (isPlainDelete(command)) {
      for (const each of args) this.#delete(database + each, client, moment);
    } else if (/^(?:EVAL|EVALSHA|FCALL)$/.test(name)) {
      this.#script = scriptOf(command);
    } else if (!READS.has(name)) {
      this.#reportUnknownWrite(command);
    }
  }

  #applySet(key: string, value: string, command: Command): void {
    const { args, client, moment } = command;
    const lock = this.#locks.get(key);
    const options = args.slice(2).map((word) => word.toUpperCase());
    const expectedToken = tokenAfterIfEq(args.slice(2));
    // EXAT and PXAT give the expiry by the server's clock, which is not simulated.
    if ((lock || options.includes('NX')) && options.some((option) => /^[EP]XAT$/.test(option))) {
      this.#output.unknown(key, moment.line);
    }
    if (options.includes('NX')) {
      this.#grant(key, { who: client, token: value, until: leaseEnd(options, moment.at) }, moment);
    } else if (expectedToken !== undefined || (options.includes('XX') && lock?.token === value)) {
      this.#renew(key, { token: expectedToken ?? value, next: value, options }, moment);
    } else {
      this.#reportUnknownWrite(command);
    }
  }

  /** Reports each lock that a command may have changed in a way that is not simulated. */
  #reportUnknownWrite({ name, args, moment, database }: Command): void {
    if (/^(?:FLUSH(?:ALL|DB)|SWAPDB)$/.test(name)) {
      for (const key of this.#locks.keys()) this.#output.unknown(key, moment.line);
      return;
    }
    const keys = /^(?:MSET|RENAME|COPY)/.test(name) ? args : args.slice(0, 1);
    for (const key of keys) {
      if (this.#locks.has(database + key)) this.#output.unknown(database + key, moment.line);
    }
  }

  /** `SET … IFEQ` and `SET … XX` change nothing once the key has expired or has another token. */
  #renew(key: string, { token, next, options }: Renewal, moment: LogMoment): void {
    const lock = this.#locks.get(key);
    if (lock?.token !== token || lock.until <= moment.at) return;
    lock.token = next;
    if (!options.includes('KEEPTTL')) {
      this.#extend(key, lock, moment, leaseEnd(options, moment.at) - moment.at);
    }
  }

  /**
   * A release by token. It ends the work of that token's holder, whether or not the key is still
   * its own.
   */
  #deleteIf(key: string, token: string, moment: LogMoment): void {
    const lock = this.#locks.get(key);
    if (lock?.token === token) {
      this.#locks.delete(key);
      this.#report('exit', key, lock.who, moment);
    } else if (lock && !this.#recentTokens.has(token)) {
      // A holder from before the first line had the key, or has lost it. No reply says which.
      this.#output.unknown(key, moment.line);
    }
    this.#endFormerHolds(key, (former) => former.token === token, moment);
  }

  /** Applies an attempt to acquire. It succeeds if the key is free or has expired. */
  #grant(key: string, lock: Lock, moment: LogMoment): void {
    if (this.#recentTokens.size >= TOKENS_KEPT) this.#recentTokens.clear();
    this.#recentTokens.add(lock.token);
    const current = this.#locks.get(key);
    if (current && current.until > moment.at) {
      if (current.who !== lock.who) return;
      // The presumed holder asks again, so it had not got the lock. Somebody else must have had it
      // since before the log's first line.
      this.#report('undo', key, current.who, moment);
    } else if (current) {
      this.#noteLost(key, current);
    }
    // A new attempt shows that this client's earlier work is over, but not when it ended.
    this.#endFormerHolds(key, ({ who }) => who === lock.who, moment, 'abandon');
    this.#locks.set(key, lock);
    this.#output.add({
      type: 'enter',
      who: lock.who,
      key,
      ...moment,
      ...(lock.until !== NEVER && { until: lock.until }),
    });
  }

  #extend(key: string, lock: Lock, moment: LogMoment, lease: Nanos): void {
    lock.until = moment.at + lease;
    this.#output.add({ type: 'extend', who: lock.who, key, ...moment, until: lock.until });
  }

  /** A client that deletes a key has finished its work, even if the key is another client's. */
  #delete(key: string, client: string, moment: LogMoment): void {
    const lock = this.#locks.get(key);
    this.#locks.delete(key);
    if (lock?.who === client) {
      this.#report('exit', key, client, moment);
    } else {
      if (lock) this.#noteLost(key, lock);
      this.#endFormerHolds(key, ({ who }) => who === client, moment);
    }
  }

  /** Works out from the commands that a script ran whether it acquired, renewed or released. */
  #applyScript(script: Script, key: string): void {
    const { moment, tokens } = script;
    const commands = script.commands.filter(([, name]) => name !== undefined && key.endsWith(name));
    const findCommand = (...names: readonly string[]): readonly string[] | undefined =>
      commands.find(([name = '']) => names.includes(name));
    const lock = this.#locks.get(key);
    if (lock && commands.some(([name = '']) => !KNOWN_IN_SCRIPTS.has(name))) {
      this.#output.unknown(key, moment.line);
    }
    const ownLock = lock && tokens.includes(lock.token) ? lock : undefined;
    const isFree = !lock || lock.until <= moment.at;
    const set = findCommand('SET');
    // A reentrant lock, such as Redisson's, is a hash in which a field counts its holder's entries.
    const [, , holder = '', increment = '1'] = findCommand('HINCRBY', 'HSET') ?? [];
    if (findCommand('DEL', 'UNLINK')) {
      this.#releaseByScript(key, script, findCommand('GET') !== undefined);
    } else if (set) {
      this.#setByScript(key, script, set, ownLock);
    } else if (holder !== '' && increment === '1' && isFree) {
      const until = leaseEndByPexpire(findCommand('PEXPIRE'), moment.at);
      this.#grant(key, { who: holder, token: holder, until }, moment);
    } else if (ownLock && findCommand('PEXPIRE', 'EXPIRE')) {
      const [name, , lease] = findCommand('PEXPIRE', 'EXPIRE') ?? [];
      this.#extend(key, ownLock, moment, leaseOfExpire(name, lease));
    } else {
      // The script changed nothing, so it is taken for a release that came too late.
      this.#endFormerHolds(key, ({ token }) => tokens.includes(token), moment);
    }
  }

  /** A script has run `set`. That is a renewal if it was given the token of `ownLock`. */
  #setByScript(
    key: string,
    { client, moment }: Script,
    set: readonly string[],
    ownLock: Lock | undefined,
  ): void {
    const [, , token = '', ...options] = set;
    const until = leaseEnd(options, moment.at);
    if (!ownLock) {
      this.#grant(key, { who: client, token, until }, moment);
    } else if (!options.some((option) => /^(?:NX|KEEPTTL)$/i.test(option))) {
      this.#extend(key, ownLock, moment, until - moment.at);
    }
  }

  /** A script has deleted the key. `hasCompared`: it read the token first. */
  #releaseByScript(key: string, { client, moment, tokens }: Script, hasCompared: boolean): void {
    const isReleased = ({ token }: Lock): boolean => tokens.includes(token);
    const lock = this.#locks.get(key);
    this.#locks.delete(key);
    if (lock && isReleased(lock)) {
      this.#report('exit', key, lock.who, moment);
    } else if (lock && hasCompared && !this.#formerHolders.get(key)?.some(isReleased)) {
      // The key had another token, so the presumed grant was a refusal.
      this.#report('undo', key, lock.who, moment);
      this.#report('exit', key, client, moment);
    } else if (lock) {
      this.#noteLost(key, lock);
    }
    this.#endFormerHolds(key, isReleased, moment);
  }

  /**
   * Remembers a holder whose key has expired or was deleted by another client. It may still be at
   * work.
   */
  #noteLost(key: string, lock: Lock): void {
    this.#formerHolders.set(key, [...(this.#formerHolders.get(key) ?? []), lock]);
  }

  /** Reports the end of work for the chosen holders among those that have lost the key. */
  #endFormerHolds(
    key: string,
    isEnded: (lock: Lock) => boolean,
    moment: LogMoment,
    type: 'left' | 'abandon' = 'left',
  ): void {
    const former = this.#formerHolders.get(key) ?? [];
    for (const lock of former.filter(isEnded)) this.#report(type, key, lock.who, moment);
    const others = former.filter((lock) => !isEnded(lock));
    if (others.length > 0) this.#formerHolders.set(key, others);
    else this.#formerHolders.delete(key);
  }

  #report(
    type: 'exit' | 'left' | 'undo' | 'abandon',
    key: string,
    who: string,
    moment: LogMoment,
  ): void {
    this.#output.add({ type, who, key, ...moment });
  }
}

/** When the key expires, by the options of a SET at the time `at`. */
const leaseEnd = (options: readonly string[], at: Nanos): Nanos => {
  const place = options.findIndex((option) => /^(?:PX|EX)$/i.test(option));
  if (place === -1) return NEVER;
  return (
    at + nanos(Number(options[place + 1]) * (options[place]?.toUpperCase() === 'EX' ? 1_000 : 1))
  );
};

/** When the key expires after this PEXPIRE at the time `at`. Without the command, it never does. */
const leaseEndByPexpire = (pexpire: readonly string[] | undefined, at: Nanos): Nanos => {
  const [, , lease] = pexpire ?? [];
  return lease === undefined ? NEVER : at + nanos(Number(lease));
};

/** The lease that an EXPIRE, in seconds, or a PEXPIRE, in milliseconds, sets. */
const leaseOfExpire = (name: string | undefined, amount: string | undefined): Nanos =>
  nanos(Number(amount) * (name === 'EXPIRE' ? 1_000 : 1));

const tokenAfterIfEq = (options: readonly string[]): string | undefined => {
  const place = options.findIndex((word) => word.toUpperCase() === 'IFEQ');
  return place === -1 ? undefined : options[place + 1];
};

/** The token in `DELIFEQ key token` or `DELEX key IFEQ token`. Undefined for other commands. */
const tokenOfConditionalDelete = ({ name, args }: Command): string | undefined => {
  if (name === 'DELIFEQ') return args[1] ?? '';
  return name === 'DELEX' ? tokenAfterIfEq(args.slice(1)) : undefined;
};

const isPlainDelete = ({ name, args }: Command): boolean =>
  name === 'DEL' || name === 'UNLINK' || (name === 'DELEX' && args.length === 1);

/** Parses `EVAL script numkeys key… arg…`. The commands that it runs are added later. */
const scriptOf = ({ args, client, moment, database }: Command): Script => {
  const keyCount = Number(args[1] ?? '');
  const keys = args.slice(2, 2 + keyCount).map((key) => database + key);
  return { client, moment, keys, tokens: args.slice(2 + keyCount), commands: [] };
};
