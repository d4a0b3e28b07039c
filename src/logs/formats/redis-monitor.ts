/**
 * Reads lock events from the output of Redis' MONITOR command. MONITOR shows commands but no
 * replies, so this reader simulates them: a `SET … NX` counts as a grant if the key is free by
 * then.
 *
 * A release is matched to its holder by its token, since clients take their connections from a
 * pool.
 */

import { millisToNanos, type Nanos } from '../../model/time.ts';
import type { LogMoment } from '../events/event-columns.ts';
import { wordSet } from '../wording/tokens.ts';
import { type LineReader, lineIn, type ReaderOutput } from './line-reader.ts';

/** `1772619302.120000 [0 127.0.0.1:50101] "SET" "lock:orders" …` */
export const MONITOR_LINE = /^\+?(\d{10}\.\d+) \[(\d+) (.+?)\] "/;
const WORD = /"((?:[^"\\]|\\.)*)"/g;
const NEVER = Number.POSITIVE_INFINITY;

/** A client that has, or had, the key of a lock. */
interface Holder {
  readonly who: string;
  token: string;
  /** When its lease ends, which is when the key expires. */
  until: Nanos;
}

/** A conditional SET: if the key has `token`, it gets `newToken` and the expiry in `options`. */
interface Renewal {
  readonly token: string;
  readonly newToken: string;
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
  readonly #holders = new Map<string, Holder>();
  /** Holders whose key is gone. They may not know it. */
  readonly #formerHolders = new Map<string, Holder[]>();
  /**
   * The tokens of recent attempts. A release with any other token belongs to an attempt from before
   * the log began.
   */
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
      this.#applyPendingScript();
      this.#applyCommand({
        name,
        args,
        client,
        moment: { line: this.#line, at },
        database: database === '0' ? '' : `${database}/`,
      });
    }
  }

  end(): void {
    this.#applyPendingScript();
  }

  /** Applies the latest script, whose effect is known only once all its commands have been read. */
  #applyPendingScript(): void {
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
      this.#applyAttempt(key, { who: client, token: value, until: NEVER }, moment);
    } else if (name === 'EXPIRE' || name === 'PEXPIRE') {
      const holder = this.#holders.get(key);
      if (holder && holder.until > moment.at) {
        this.#extend(key, holder, moment, leaseOfExpire(name, value));
      }
    } else if (deletedToken !== undefined) {
      this.#deleteIfToken(key, deletedToken, moment);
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
    const holder = this.#holders.get(key);
    const options = args.slice(2).map((word) => word.toUpperCase());
    const expectedToken = tokenAfterIfEq(args.slice(2));
    // EXAT and PXAT give the expiry by the server's clock, which is not simulated.
    if ((holder || options.includes('NX')) && options.some((option) => /^[EP]XAT$/.test(option))) {
      this.#output.unknown(key, moment.line);
    }
    if (options.includes('NX')) {
      this.#applyAttempt(
        key,
        { who: client, token: value, until: leaseEnd(options, moment.at) },
        moment,
      );
    } else if (expectedToken !== undefined || (options.includes('XX') && holder?.token === value)) {
      this.#renew(key, { token: expectedToken ?? value, newToken: value, options }, moment);
    } else {
      this.#reportUnknownWrite(command);
    }
  }

  /** Reports each lock that a command may have changed in a way that is not simulated. */
  #reportUnknownWrite({ name, args, moment, database }: Command): void {
    if (/^(?:FLUSH(?:ALL|DB)|SWAPDB)$/.test(name)) {
      for (const key of this.#holders.keys()) this.#output.unknown(key, moment.line);
      return;
    }
    const keys = /^(?:MSET|RENAME|COPY)/.test(name) ? args : args.slice(0, 1);
    for (const key of keys) {
      if (this.#holders.has(database + key)) this.#output.unknown(database + key, moment.line);
    }
  }

  /** `SET … IFEQ` and `SET … XX` change nothing once the key has expired or has another token. */
  #renew(key: string, { token, newToken, options }: Renewal, moment: LogMoment): void {
    const holder = this.#holders.get(key);
    if (holder?.token !== token || holder.until <= moment.at) return;
    holder.token = newToken;
    if (!options.includes('KEEPTTL')) {
      this.#extend(key, holder, moment, leaseEnd(options, moment.at) - moment.at);
    }
  }

  /**
   * A release by token. It ends the work of that token's holder, whether or not the key is still
   * its own.
   */
  #deleteIfToken(key: string, token: string, moment: LogMoment): void {
    const holder = this.#holders.get(key);
    if (holder?.token === token) {
      this.#holders.delete(key);
      this.#reportEnd('exit', key, holder.who, moment);
    } else if (holder && !this.#recentTokens.has(token)) {
      // We saw no attempt with this token, so its client acquired before the log began. Without the
      // reply, we cannot tell whether it still had the key.
      this.#output.unknown(key, moment.line);
    }
    this.#endFormerHolds(key, (former) => former.token === token, moment);
  }

  /** Applies an attempt to acquire. It succeeds if the key is free or has expired. */
  #applyAttempt(key: string, holder: Holder, moment: LogMoment): void {
    if (this.#recentTokens.size >= TOKENS_KEPT) this.#recentTokens.clear();
    this.#recentTokens.add(holder.token);
    const current = this.#holders.get(key);
    if (current && current.until > moment.at) {
      if (current.who !== holder.who) return;
      // The presumed holder asks again, so it had not got the lock. Somebody else must have had it
      // since before the log's first line. `undo` withdraws the `enter` that we reported.
      this.#reportEnd('undo', key, current.who, moment);
    } else if (current) {
      this.#noteLost(key, current);
    }
    // A new attempt shows that this client's earlier work is over, but not when it ended.
    this.#endFormerHolds(key, ({ who }) => who === holder.who, moment, 'abandon');
    this.#holders.set(key, holder);
    this.#output.add({
      type: 'enter',
      who: holder.who,
      key,
      ...moment,
      ...(holder.until !== NEVER && { until: holder.until }),
    });
  }

  #extend(key: string, holder: Holder, moment: LogMoment, lease: Nanos): void {
    holder.until = moment.at + lease;
    this.#output.add({ type: 'extend', who: holder.who, key, ...moment, until: holder.until });
  }

  /** A client that deletes a key has finished its work, even if the key is another client's. */
  #delete(key: string, client: string, moment: LogMoment): void {
    const holder = this.#holders.get(key);
    this.#holders.delete(key);
    if (holder?.who === client) {
      this.#reportEnd('exit', key, client, moment);
    } else {
      if (holder) this.#noteLost(key, holder);
      this.#endFormerHolds(key, ({ who }) => who === client, moment);
    }
  }

  /** Works out from the commands that a script ran whether it acquired, renewed or released. */
  #applyScript(script: Script, key: string): void {
    const { moment, tokens } = script;
    // `endsWith`, because our `key` may begin with the number of its database.
    const commands = script.commands.filter(
      ([, target]) => target !== undefined && key.endsWith(target),
    );
    const findCommand = (...names: readonly string[]): readonly string[] | undefined =>
      commands.find(([name = '']) => names.includes(name));
    const holder = this.#holders.get(key);
    if (holder && commands.some(([name = '']) => !KNOWN_IN_SCRIPTS.has(name))) {
      this.#output.unknown(key, moment.line);
    }
    // The current holder, if the script was given its token.
    const renewingHolder = holder && tokens.includes(holder.token) ? holder : undefined;
    const isFree = !holder || holder.until <= moment.at;
    const set = findCommand('SET');
    // A reentrant lock, such as Redisson's, is a hash in which a field is named after the holder,
    // and counts how often it has taken the lock.
    const [, , hashField = '', increment = '1'] = findCommand('HINCRBY', 'HSET') ?? [];
    if (findCommand('DEL', 'UNLINK')) {
      const hasCompared = findCommand('GET') !== undefined;
      this.#releaseByScript(key, script, hasCompared);
    } else if (set) {
      this.#setByScript(key, script, set, renewingHolder);
    } else if (hashField !== '' && increment === '1' && isFree) {
      const until = leaseEndByPexpire(findCommand('PEXPIRE'), moment.at);
      this.#applyAttempt(key, { who: hashField, token: hashField, until }, moment);
    } else if (renewingHolder && findCommand('PEXPIRE', 'EXPIRE')) {
      const [name, , lease] = findCommand('PEXPIRE', 'EXPIRE') ?? [];
      this.#extend(key, renewingHolder, moment, leaseOfExpire(name, lease));
    } else {
      // The script changed nothing, so it is taken for a release that came too late.
      this.#endFormerHolds(key, ({ token }) => tokens.includes(token), moment);
    }
  }

  /**
   * A script has run `set`. That is a renewal if there is a `renewingHolder`, and otherwise an
   * attempt to acquire.
   */
  #setByScript(
    key: string,
    { client, moment }: Script,
    set: readonly string[],
    renewingHolder: Holder | undefined,
  ): void {
    const [, , token = '', ...options] = set;
    const until = leaseEnd(options, moment.at);
    if (!renewingHolder) {
      this.#applyAttempt(key, { who: client, token, until }, moment);
    } else if (!options.some((option) => /^(?:NX|KEEPTTL)$/i.test(option))) {
      this.#extend(key, renewingHolder, moment, until - moment.at);
    }
  }

  /**
   * Applies a script that has deleted the key.
   * @param hasCompared Whether the script read the key's token first.
   */
  #releaseByScript(key: string, { client, moment, tokens }: Script, hasCompared: boolean): void {
    const isReleased = ({ token }: Holder): boolean => tokens.includes(token);
    const holder = this.#holders.get(key);
    this.#holders.delete(key);
    if (holder && isReleased(holder)) {
      this.#reportEnd('exit', key, holder.who, moment);
    } else if (holder && hasCompared && !this.#formerHolders.get(key)?.some(isReleased)) {
      // The script deleted the key after comparing it with a token that no holder known to us has.
      // So the key was this client's all along, and the grant that we assumed was really a refusal.
      this.#reportEnd('undo', key, holder.who, moment);
      this.#reportEnd('exit', key, client, moment);
    } else if (holder) {
      this.#noteLost(key, holder);
    }
    this.#endFormerHolds(key, isReleased, moment);
  }

  /**
   * Remembers a holder whose key has expired or was deleted by another client. It may still be at
   * work.
   */
  #noteLost(key: string, holder: Holder): void {
    this.#formerHolders.getOrInsert(key, []).push(holder);
  }

  /** Reports the end of work for the chosen holders among those that have lost the key. */
  #endFormerHolds(
    key: string,
    isEnded: (holder: Holder) => boolean,
    moment: LogMoment,
    type: 'left' | 'abandon' = 'left',
  ): void {
    const former = this.#formerHolders.get(key) ?? [];
    for (const holder of former.filter(isEnded)) this.#reportEnd(type, key, holder.who, moment);
    const remaining = former.filter((holder) => !isEnded(holder));
    if (remaining.length > 0) this.#formerHolders.set(key, remaining);
    else this.#formerHolders.delete(key);
  }

  #reportEnd(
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
  const index = options.findIndex((option) => /^(?:PX|EX)$/i.test(option));
  if (index === -1) return NEVER;
  return (
    at +
    millisToNanos(Number(options[index + 1]) * (options[index]?.toUpperCase() === 'EX' ? 1_000 : 1))
  );
};

/** When the key expires after this PEXPIRE at the time `at`. Without the command, it never does. */
const leaseEndByPexpire = (pexpire: readonly string[] | undefined, at: Nanos): Nanos => {
  const [, , lease] = pexpire ?? [];
  return lease === undefined ? NEVER : at + millisToNanos(Number(lease));
};

/** The lease that an EXPIRE, in seconds, or a PEXPIRE, in milliseconds, sets. */
const leaseOfExpire = (name: string | undefined, amount: string | undefined): Nanos =>
  millisToNanos(Number(amount) * (name === 'EXPIRE' ? 1_000 : 1));

const tokenAfterIfEq = (options: readonly string[]): string | undefined => {
  const index = options.findIndex((word) => word.toUpperCase() === 'IFEQ');
  return index === -1 ? undefined : options[index + 1];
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
