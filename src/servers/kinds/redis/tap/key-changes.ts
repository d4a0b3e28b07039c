/**
 * Turns what one attachment of the watch sees (a snapshot, then commands and keyspace events in the
 * server's order) into `change` lines.
 */
import { createHash } from 'node:crypto';
import type { ChangeLine } from '../../../../model/conversation.ts';
import type { Millis } from '../../../../model/time.ts';
import type { LockKeys } from '../../../links/tap/lock-keys.ts';
import { describeCommand } from './describe-command.ts';
import type { MonitorLine } from './monitor-line.ts';
import type { SentCommand } from './senders.ts';
import type { KeySample } from './snapshot.ts';
import { type EntryChange, scoreOf, TrackedKey } from './stored-key.ts';

export interface KeyspaceEvent {
  readonly db: string;
  readonly key: string;
  readonly event: string;
}

interface Cause {
  readonly line: MonitorLine;
  readonly sent: SentCommand | undefined;
}

export interface KeyChangesOptions {
  readonly keys: LockKeys;
  /**
   * Since Redis 6.2, MONITOR shows a command after its events. A script always precedes its
   * commands.
   */
  readonly eventsComeFirst: boolean;
  readonly identify: (line: MonitorLine) => SentCommand | undefined;
  readonly onChange: (
    change: Omit<ChangeLine, 'node' | 'replicated'>,
    sent: SentCommand | undefined,
  ) => void;
  /** The copy of a key could not follow an event, so a new snapshot is needed. */
  readonly onLost: () => void;
}

const BY_SERVER = ['expired', 'hexpired', 'evicted'];
const WRITE_WITHOUT_MEMORY =
  /^(?:[HX]?DEL|UNLINK|H?GETDEL|H?P?EXPIRE(?:AT)?$|H?PERSIST|[LSZ]REM|[LX]TRIM|[LRSZ]POP(?!LPUSH)|RENAME)/i;
const WRITE_WITH_MEMORY = /SET|ADD|PUSH|INCR|DECR|APPEND|INSERT|STORE/i;

const writeOf = (name = ''): SentCommand['firstWrite'] =>
  WRITE_WITHOUT_MEMORY.test(name)
    ? 'needs none'
    : WRITE_WITH_MEMORY.test(name)
      ? 'needs memory'
      : undefined;

/** A push may wake a blocked client, whose pop has events and no line. */
const explains = ({ words }: MonitorLine, { key, event }: KeyspaceEvent): boolean =>
  !BY_SERVER.includes(event) &&
  words.includes(key, 1) &&
  !(/pop|^del$/.test(event) && /^(?:[LR]PUSH|ZADD)/i.test(words[0] ?? ''));

export class KeyChanges {
  readonly #options: KeyChangesOptions;
  /** By database and key. */
  readonly #stored = new Map<string, Map<string, TrackedKey>>();
  /**
   * The keys that the history has, and whether it has their values. An entry keeps its name there
   * until its key is gone.
   */
  readonly #reported = new WeakMap<TrackedKey, boolean>();
  #waiting: KeyspaceEvent[] = [];
  #latest: Cause | undefined;
  #now: Millis;

  constructor({ at, keys }: KeySample, options: KeyChangesOptions) {
    this.#options = options;
    this.#now = at;
    for (const { db, key, type, ttl, entries } of keys) {
      const stored = this.#storedKey(db, key);
      stored.deadline = ttl === undefined ? undefined : at + ttl;
      for (const [entry, content, left] of entries) {
        const deadline = left === undefined ? undefined : at + left;
        stored.entries.set(
          entry,
          type === 'zset' ? { score: scoreOf(content ?? '') } : { value: content, deadline },
        );
      }
      this.#report(db, key, stored.asCreated(), undefined);
    }
  }

  /** The key is followed from now on. What it has already is reported as a snapshot would. */
  reveal(key: string): void {
    for (const [db, keys] of this.#stored) {
      const stored = keys.get(key);
      if (stored && !this.#reported.has(stored)) {
        this.#report(db, key, stored.asCreated(), undefined);
      }
    }
  }

  #storedKey(db: string, key: string): TrackedKey {
    const keys = this.#stored.get(db) ?? new Map<string, TrackedKey>();
    const stored = keys.get(key) ?? new TrackedKey();
    this.#stored.set(db, keys.set(key, stored));
    return stored;
  }

  onCommand(line: MonitorLine): void {
    const cause = {
      line,
      sent: line.client === 'lua' ? this.#latest?.sent : this.#options.identify(line),
    };
    [this.#latest, this.#now] = [cause, line.at];
    if (cause.sent && line.client === 'lua') cause.sent.firstWrite ??= writeOf(line.words[0]);
    for (const event of this.#waiting.splice(0)) this.#apply(event, cause);
    const name = line.words[0]?.toUpperCase();
    if (name === 'SWAPDB') this.#options.onLost();
    if (name !== 'FLUSHALL' && name !== 'FLUSHDB') return;
    for (const [db, keys] of this.#stored) {
      if (name === 'FLUSHALL' || db === line.db) {
        for (const [key, stored] of keys) this.#report(db, key, stored.remove('dropped'), cause);
      }
    }
  }

  onEvent(event: KeyspaceEvent): void {
    if (!this.#options.keys.has(event.key)) return;
    const waits =
      this.#options.eventsComeFirst &&
      (this.#waiting.length > 0 || !BY_SERVER.includes(event.event));
    if (waits) this.#waiting.push(event);
    else this.#apply(event, this.#latest);
  }

  #apply(event: KeyspaceEvent, candidate: Cause | undefined): void {
    const { db, key } = event;
    const cause = candidate && explains(candidate.line, event) ? candidate : undefined;
    const { keys, onLost } = this.#options;
    if (cause?.sent && !this.#stored.get(db)?.has(key)) keys.created(cause.sent.request.shape, key);
    const changes = this.#storedKey(db, key).apply(key, event.event, cause?.line);
    if (changes) this.#report(db, key, changes, cause);
    else if (keys.follows(key)) onLost();
    else this.#stored.get(db)?.delete(key);
  }

  #report(
    db: string,
    key: string,
    changes: readonly EntryChange[],
    cause: Cause | undefined,
  ): void {
    const { keys, onChange } = this.#options;
    const stored = this.#storedKey(db, key);
    const { entries } = stored;
    if (entries.size === 0) this.#stored.get(db)?.delete(key);
    const isSampled = keys.isPreflight && cause?.sent?.request.topic === 'lock';
    if (!keys.follows(key) && !isSampled && !(entries.size === 0 && this.#reported.has(stored))) {
      return;
    }
    const isShown = this.#reported.get(stored) ?? keys.showsValueOf(key);
    this.#reported.set(stored, isShown);
    const origin = {
      ...(cause?.sent && { by: cause.sent.by }),
      ...(cause?.sent?.isRecorded && { request: cause.sent.request.id }),
      ...(cause?.line.client === 'lua' && {
        command: describeCommand(cause.line.words, keys).text,
      }),
    };
    for (const { entry, what, value, score, adds } of changes) {
      const deadline = stored.deadlineOf(entry);
      const content = {
        ...(entry !== undefined && {
          entry: isShown ? entry : createHash('sha1').update(entry).digest('hex').slice(0, 8),
        }),
        ...(value !== undefined && isShown && { value }),
        ...(adds && { adds }),
        ...(score !== undefined && {
          scored: true as const,
          ...(isShown && Number.isFinite(score) && { score }),
        }),
        ...(deadline !== undefined && { ttl: Math.max(0, Math.round(deadline - this.#now)) }),
      };
      onChange(
        { type: 'change', ...(db !== '0' && { db: Number(db) }), key, what, ...origin, ...content },
        cause?.sent,
      );
    }
  }
}
