/**
 * Works out how the lock's keys change on one Redis, and who changed them, for the `change` lines
 * of the run's history.
 *
 * It starts from a reading of the keys, and then gets two streams in the server's order. Keyspace
 * events say what happened (`del` on `orders`), and MONITOR's lines say by which command and from
 * which client. It pairs each event with its command, applies both to its own copy of the key
 * (`TrackedKey`), and reports what changed for each entry.
 */
import { hash } from 'node:crypto';
import type { ChangeLine } from '../../../../model/stored/conversation.ts';
import type { Millis } from '../../../../model/time.ts';
import type { LockKeys } from '../../../links/proxy/lock-keys.ts';
import { describeCommand } from './describe-command.ts';
import type { KeyspaceReading } from './keyspace-reading.ts';
import type { MonitorLine } from './monitor-line.ts';
import type { SentCommand } from './senders.ts';
import { type EntryChange, scoreOf, TrackedKey } from './tracked-key.ts';

export interface KeyspaceEvent {
  readonly db: string;
  readonly key: string;
  readonly event: string;
}

/** A command that MONITOR has shown, and the client's query behind it, if that is known. */
interface Cause {
  readonly line: MonitorLine;
  readonly sent: SentCommand | undefined;
}

export interface KeyChangesOptions {
  readonly keys: LockKeys;
  /**
   * True since Redis 6.2, where MONITOR shows a command after its events. In all versions, the line
   * of a script comes before those of its commands.
   */
  readonly eventsComeFirst: boolean;
  /** Finds the client's query behind a line of MONITOR. */
  readonly identify: (line: MonitorLine) => SentCommand | undefined;
  readonly onChange: (
    change: Omit<ChangeLine, 'node' | 'replicated'>,
    sent: SentCommand | undefined,
  ) => void;
  /** Called when our copy of a key could not follow an event, so that a new reading is needed. */
  readonly onLost: () => void;
}

/** The events that the server causes by itself, without a command. */
const SERVER_EVENTS = ['expired', 'hexpired', 'evicted'];
/** Redis allows these writes even when it is out of memory. */
const WRITE_WITHOUT_MEMORY =
  /^(?:[HX]?DEL|UNLINK|H?GETDEL|H?P?EXPIRE(?:AT)?$|H?PERSIST|[LSZ]REM|[LX]TRIM|[LRSZ]POP(?!LPUSH)|RENAME)/i;
const WRITE_WITH_MEMORY = /SET|ADD|PUSH|INCR|DECR|APPEND|INSERT|STORE/i;

/**
 * Whether a full Redis would refuse this write. A fault injects an out-of-memory error into a
 * script only if its first write is of that kind. Undefined for a command that does not write.
 */
const memoryNeedOf = (name = ''): SentCommand['firstWrite'] => {
  if (WRITE_WITHOUT_MEMORY.test(name)) return 'needs none';
  return WRITE_WITH_MEMORY.test(name) ? 'needs memory' : undefined;
};

/**
 * Whether this command can have caused the event. LPUSH, RPUSH and ZADD do not explain a removal:
 * they may wake a blocked client, whose pop has events but no line in MONITOR.
 */
const explains = ({ words }: MonitorLine, { key, event }: KeyspaceEvent): boolean =>
  !SERVER_EVENTS.includes(event) &&
  words.includes(key, 1) &&
  !(/pop|^del$/.test(event) && /^(?:[LR]PUSH|ZADD)/i.test(words[0] ?? ''));

export class KeyChanges {
  readonly #options: KeyChangesOptions;
  /** Our copies of the keys, by database and key. */
  readonly #tracked = new Map<string, Map<string, TrackedKey>>();
  /**
   * The keys that the history has, each mapped to whether the history shows its values. That choice
   * stays until the key is gone, so that an entry keeps the same name (plain or hashed) in the
   * history.
   */
  readonly #reported = new WeakMap<TrackedKey, boolean>();
  /** The events whose command MONITOR has yet to show. */
  #waitingEvents: KeyspaceEvent[] = [];
  #latestCommand: Cause | undefined;
  #now: Millis;

  constructor({ at, keys }: KeyspaceReading, options: KeyChangesOptions) {
    this.#options = options;
    this.#now = at;
    for (const { db, key, type, ttl, entries } of keys) {
      const tracked = this.#getOrCreateTrackedKey(db, key);
      tracked.deadline = ttl === undefined ? undefined : at + ttl;
      for (const [entry, content, entryTtl] of entries) {
        const deadline = entryTtl === undefined ? undefined : at + entryTtl;
        tracked.entries.set(
          entry,
          type === 'zset' ? { score: scoreOf(content ?? '') } : { value: content, deadline },
        );
      }
      this.#report(db, key, tracked.asCreated(), undefined);
    }
  }

  /** Called when the proxy begins to follow a key. Its present entries are reported as created. */
  reveal(key: string): void {
    for (const [db, keys] of this.#tracked) {
      const tracked = keys.get(key);
      if (tracked && !this.#reported.has(tracked)) {
        this.#report(db, key, tracked.asCreated(), undefined);
      }
    }
  }

  #getOrCreateTrackedKey(db: string, key: string): TrackedKey {
    return this.#tracked
      .getOrInsert(db, new Map())
      .getOrInsertComputed(key, () => new TrackedKey());
  }

  /**
   * Handles a line of MONITOR. A command that a script runs has the client `lua`, and belongs to
   * the same query as the line before it.
   */
  onCommand(line: MonitorLine): void {
    const cause = {
      line,
      sent: line.client === 'lua' ? this.#latestCommand?.sent : this.#options.identify(line),
    };
    this.#latestCommand = cause;
    this.#now = line.at;
    if (cause.sent && line.client === 'lua') cause.sent.firstWrite ??= memoryNeedOf(line.words[0]);
    for (const event of this.#waitingEvents.splice(0)) this.#apply(event, cause);
    const name = line.words[0]?.toUpperCase();
    // SWAPDB, FLUSHALL and FLUSHDB change keys without any keyspace event.
    if (name === 'SWAPDB') this.#options.onLost();
    if (name !== 'FLUSHALL' && name !== 'FLUSHDB') return;
    for (const [db, keys] of this.#tracked) {
      if (name === 'FLUSHALL' || db === line.db) {
        for (const [key, tracked] of keys) this.#report(db, key, tracked.remove('dropped'), cause);
      }
    }
  }

  onEvent(event: KeyspaceEvent): void {
    if (!this.#options.keys.has(event.key)) return;
    // If events come first, each waits for its command. An expiry has none, but must not overtake
    // events that wait. On older servers, the command is the latest one shown.
    const waits =
      this.#options.eventsComeFirst &&
      (this.#waitingEvents.length > 0 || !SERVER_EVENTS.includes(event.event));
    if (waits) this.#waitingEvents.push(event);
    else this.#apply(event, this.#latestCommand);
  }

  #apply(event: KeyspaceEvent, candidate: Cause | undefined): void {
    const { db, key } = event;
    const cause = candidate && explains(candidate.line, event) ? candidate : undefined;
    const { keys, onLost } = this.#options;
    // A query that creates a key may have locked it, so `keys` may begin to follow that key.
    if (cause?.sent && !this.#tracked.get(db)?.has(key)) keys.created(cause.sent.query.shape, key);
    const changes = this.#getOrCreateTrackedKey(db, key).apply(key, event.event, cause?.line);
    // Without `changes`, our copy is out of date. That matters only for a key that is recorded.
    if (changes) this.#report(db, key, changes, cause);
    else if (keys.follows(key)) onLost();
    else this.#tracked.get(db)?.delete(key);
  }

  /**
   * The fields that describe a changed entry. Unless `showsValues`, its name is hashed and its
   * value omitted. `adds` marks a write that builds on the old value, as INCR does.
   */
  #contentOf(
    { entry, value, score, adds }: EntryChange,
    deadline: Millis | undefined,
    showsValues: boolean,
  ) {
    return {
      ...(entry !== undefined && {
        entry: showsValues ? entry : hash('sha1', entry).slice(0, 8),
      }),
      ...(value !== undefined && showsValues && { value }),
      ...(adds && { adds }),
      ...(score !== undefined && {
        scored: true as const,
        ...(showsValues && Number.isFinite(score) && { score }),
      }),
      ...(deadline !== undefined && { ttl: Math.max(0, Math.round(deadline - this.#now)) }),
    };
  }

  /**
   * Passes the changes of a key to `onChange`, if the history should have them. `cause` is
   * undefined for an expiry, and for entries that are reported as they were found.
   */
  #report(
    db: string,
    key: string,
    changes: readonly EntryChange[],
    cause: Cause | undefined,
  ): void {
    const { keys, onChange } = this.#options;
    const tracked = this.#getOrCreateTrackedKey(db, key);
    const { entries } = tracked;
    if (entries.size === 0) this.#tracked.get(db)?.delete(key);
    // The preflight records a sample of all queries under the topic `lock`, and needs their effects
    // on any key.
    const isSampled = keys.concernsAllKeys && cause?.sent?.query.topic === 'lock';
    const endsReportedKey = entries.size === 0 && this.#reported.has(tracked);
    const belongsInHistory = keys.follows(key) || isSampled || endsReportedKey;
    if (!belongsInHistory) return;
    const showsValues = this.#reported.get(tracked) ?? keys.showsValueOf(key);
    this.#reported.set(tracked, showsValues);
    const origin = {
      ...(cause?.sent && { by: cause.sent.by }),
      ...(cause?.sent?.isRecorded && { request: cause.sent.query.id }),
      ...(cause?.line.client === 'lua' && {
        command: describeCommand(cause.line.words, keys).text,
      }),
    };
    for (const change of changes) {
      const { what } = change;
      const content = this.#contentOf(change, tracked.deadlineOf(change.entry), showsValues);
      onChange(
        { type: 'change', ...(db !== '0' && { db: Number(db) }), key, what, ...origin, ...content },
        cause?.sent,
      );
    }
  }
}
