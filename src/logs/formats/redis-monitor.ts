/**
 * Reads the output of Redis' MONITOR. It shows no replies, so the commands are played through: a
 * `SET … NX` succeeds if the key is free by then. The token tells whose a release is, since clients
 * take their connections from a pool.
 */

import { type Nanos, nanos } from '../../model/time.ts';
import type { LogMoment } from '../events/event-columns.ts';
import { wordSet } from '../wording/tokens.ts';
import { type LineReader, lineIn, type ReaderOutput } from './line-reader.ts';

/** `1772619302.120000 [0 127.0.0.1:50101] "SET" "lock:orders" …` */
export const MONITOR_LINE = /^\+?(\d{10}\.\d+) \[(\d+) (.+?)\] "/;
const WORD = /"((?:[^"\\]|\\.)*)"/g;
const NEVER = Number.POSITIVE_INFINITY;

interface Lock {
  readonly who: string;
  token: string;
  until: Nanos;
}

interface Renewal {
  readonly token: string;
  readonly next: string;
  readonly options: readonly string[];
}

/** Commands that change no key, or whose first word is none. */
const READS = wordSet(
  'GET MGET EXISTS TTL PTTL EXPIRETIME PEXPIRETIME TYPE STRLEN DIGEST WATCH HGET HGETALL HEXISTS HLEN PUBLISH SUBSCRIBE UNSUBSCRIBE',
);
/** A script is understood if it does no more than this to a lock's key. */
const IN_SCRIPTS = new Set([...READS, ...wordSet('SET DEL UNLINK EXPIRE PEXPIRE HINCRBY HSET')]);
const TOKENS_KEPT = 100_000;

/** A script, and the commands that it ran. */
interface Script {
  readonly client: string;
  readonly moment: LogMoment;
  readonly keys: readonly string[];
  readonly tokens: readonly string[];
  readonly commands: (readonly string[])[];
}

export class MonitorLogReader implements LineReader {
  readonly #output: ReaderOutput;
  /** The holder of each key, as far as the commands tell. */
  readonly #locks = new Map<string, Lock>();
  /** Holders whose key is gone. They may not know it. */
  readonly #former = new Map<string, Lock[]>();
  /** The tokens of recent attempts. */
  readonly #tokens = new Set<string>();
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
    const [name = '', ...words] = [...text.matchAll(WORD)].map(([, word = '']) => word);
    const command = [name.toUpperCase(), ...words];
    if (client === 'lua') {
      this.#script?.commands.push(command);
    } else {
      this.end();
      this.#run(command, client, { line: this.#line, at }, database === '0' ? '' : `${database}/`);
    }
  }

  /** A script is judged by all that it did. */
  end(): void {
    const script = this.#script;
    this.#script = undefined;
    if (script) {
      for (const key of script.keys) this.#conclude(script, key);
    }
  }

  #run(
    [name = '', ...words]: readonly string[],
    client: string,
    moment: LogMoment,
    database: string,
  ): void {
    const [key = '', value = '', third = ''] = words;
    const lock = this.#locks.get(database + key);
    const options = words.slice(2).map((word) => word.toUpperCase());
    const compared = (condition: readonly string[]): string | undefined => {
      const place = condition.findIndex((word) => word.toUpperCase() === 'IFEQ');
      return place === -1 ? undefined : condition[place + 1];
    };
    const token = name === 'DELIFEQ' ? value : compared(words.slice(name === 'SET' ? 2 : 1));
    // The moment at which the key expires is by the server's clock, and is not played through.
    if (
      name === 'SET' &&
      (lock || options.includes('NX')) &&
      options.some((option) => /^[EP]XAT$/.test(option))
    ) {
      this.#output.unknown(database + key, moment.line);
    }
    if (name === 'SET' && options.includes('NX')) {
      this.#grant(
        database + key,
        { who: client, token: value, until: leaseEnd(options, moment.at) },
        moment,
      );
    } else if (
      name === 'SET' &&
      (token !== undefined || (options.includes('XX') && lock?.token === value))
    ) {
      this.#renew(database + key, { token: token ?? value, next: value, options }, moment);
    } else if (name === 'SETNX') {
      this.#grant(database + key, { who: client, token: value, until: NEVER }, moment);
    } else if (name === 'EXPIRE' || name === 'PEXPIRE') {
      if (lock) {
        this.#extend(
          database + key,
          lock,
          moment,
          nanos(Number(value) * (name === 'EXPIRE' ? 1_000 : 1)),
        );
      }
    } else if (token !== undefined && (name === 'DELEX' || name === 'DELIFEQ')) {
      this.#deleteIf(database + key, token, moment);
    } else if (name === 'DEL' || name === 'UNLINK' || (name === 'DELEX' && words.length === 1)) {
      for (const each of words) this.#delete(database + each, client, moment);
    } else if (/^(?:EVAL|EVALSHA|FCALL)$/.test(name)) {
      const count = Number(value);
      const keys = words.slice(2, 2 + count).map((each) => database + each);
      const tokens = words.slice(2 + count);
      this.#script = {
        client,
        moment,
        keys: keys.length > 0 || third === '' ? keys : [],
        tokens,
        commands: [],
      };
    } else if (/^(?:FLUSH(?:ALL|DB)|SWAPDB)$/.test(name)) {
      for (const each of this.#locks.keys()) this.#output.unknown(each, moment.line);
    } else if (!READS.has(name)) {
      for (const each of words.slice(0, /^(?:MSET|RENAME|COPY)/.test(name) ? undefined : 1)) {
        if (this.#locks.has(database + each)) this.#output.unknown(database + each, moment.line);
      }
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
      this.#tell('exit', key, lock.who, moment);
    } else if (lock && !this.#tokens.has(token)) {
      // A holder from before the first line had the key, or has lost it. No reply says which.
      this.#output.unknown(key, moment.line);
    }
    this.#forget(key, (former) => former.token === token, moment);
  }

  #grant(key: string, lock: Lock, moment: LogMoment): void {
    if (this.#tokens.size >= TOKENS_KEPT) this.#tokens.clear();
    this.#tokens.add(lock.token);
    const current = this.#locks.get(key);
    if (current && current.until > moment.at) {
      if (current.who !== lock.who) return;
      // It asks again, so it had not got the lock: somebody had it since before the first line.
      this.#tell('undo', key, current.who, moment);
    } else if (current) {
      this.#lose(key, current);
    }
    // A new attempt shows that the earlier work is over, and not that it lasted until now.
    this.#forget(key, ({ who }) => who === lock.who, moment, 'abandon');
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
      this.#tell('exit', key, client, moment);
    } else {
      if (lock) this.#lose(key, lock);
      this.#forget(key, ({ who }) => who === client, moment);
    }
  }

  #conclude(script: Script, key: string): void {
    const { client, moment, tokens, commands } = script;
    const all = commands.filter(([, name]) => name !== undefined && key.endsWith(name));
    const did = (...names: readonly string[]): readonly string[] | undefined =>
      all.find(([name = '']) => names.includes(name));
    const lock = this.#locks.get(key);
    if (lock && all.some(([name = '']) => !IN_SCRIPTS.has(name))) {
      this.#output.unknown(key, moment.line);
    }
    const isOwn = lock !== undefined && tokens.includes(lock.token);
    const [, , field = '', by = '1'] = did('HINCRBY', 'HSET') ?? [];
    if (did('DEL', 'UNLINK')) {
      this.#release(key, script, did('GET') !== undefined);
    } else if (did('SET')) {
      const [, , token = '', ...options] = did('SET') ?? [];
      const until = leaseEnd(options, moment.at);
      if (!isOwn) {
        this.#grant(key, { who: client, token, until }, moment);
      } else if (!options.some((option) => /^(?:NX|KEEPTTL)$/i.test(option))) {
        this.#extend(key, lock, moment, until - moment.at);
      }
    } else if (field !== '' && by === '1' && (!lock || lock.until <= moment.at)) {
      const [, , lease] = did('PEXPIRE') ?? [];
      this.#grant(
        key,
        {
          who: field,
          token: field,
          until: lease === undefined ? NEVER : moment.at + nanos(Number(lease)),
        },
        moment,
      );
    } else if (lock && isOwn && did('PEXPIRE', 'EXPIRE')) {
      const [name, , lease] = did('PEXPIRE', 'EXPIRE') ?? [];
      this.#extend(key, lock, moment, nanos(Number(lease) * (name === 'EXPIRE' ? 1_000 : 1)));
    } else {
      // a release that came too late
      this.#forget(key, ({ token }) => tokens.includes(token), moment);
    }
  }

  /** A script has deleted the key. `hasCompared`: it read the token first. */
  #release(key: string, { client, moment, tokens }: Script, hasCompared: boolean): void {
    const isReleased = ({ token }: Lock): boolean => tokens.includes(token);
    const lock = this.#locks.get(key);
    this.#locks.delete(key);
    if (lock && isReleased(lock)) {
      this.#tell('exit', key, lock.who, moment);
    } else if (lock && hasCompared && !this.#former.get(key)?.some(isReleased)) {
      // The key had another token, so the presumed grant was a refusal.
      this.#tell('undo', key, lock.who, moment);
      this.#tell('exit', key, client, moment);
    } else if (lock) {
      this.#lose(key, lock);
    }
    this.#forget(key, isReleased, moment);
  }

  #lose(key: string, lock: Lock): void {
    this.#former.set(key, [...(this.#former.get(key) ?? []), lock]);
  }

  #forget(
    key: string,
    which: (lock: Lock) => boolean,
    moment: LogMoment,
    type: 'left' | 'abandon' = 'left',
  ): void {
    const former = this.#former.get(key) ?? [];
    for (const lock of former.filter(which)) this.#tell(type, key, lock.who, moment);
    const others = former.filter((lock) => !which(lock));
    if (others.length > 0) this.#former.set(key, others);
    else this.#former.delete(key);
  }

  #tell(
    type: 'exit' | 'left' | 'undo' | 'abandon',
    key: string,
    who: string,
    moment: LogMoment,
  ): void {
    this.#output.add({ type, who, key, ...moment });
  }
}

/** From the options of SET. */
const leaseEnd = (options: readonly string[], at: Nanos): Nanos => {
  const place = options.findIndex((option) => /^(?:PX|EX)$/i.test(option));
  if (place === -1) return NEVER;
  return (
    at + nanos(Number(options[place + 1]) * (options[place]?.toUpperCase() === 'EX' ? 1_000 : 1))
  );
};
