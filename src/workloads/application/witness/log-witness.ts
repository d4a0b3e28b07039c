/**
 * Finds holds in the output of a service's copies. A line may be read long after it was logged, so
 * a hold is dated by the times in its lines, or by the request that released its key. A line
 * without a time was logged between two reads, and its hold is taken to be the shortest.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Tail } from '../../../history/tail.ts';
import type { LogReading } from '../../../logs/reading/log-reading.ts';
import type { EventOf } from '../../../model/event.ts';
import {
  isLockKey,
  type ServiceLocks,
  type ServiceLog,
  serviceOutputOf,
} from '../../../model/service.ts';
import { type Clock, type Nanos, nanos } from '../../../model/time.ts';
import { isRelease } from './request-witness.ts';
import type { ServiceHolds } from './service-holds.ts';
import {
  isEnd,
  type LockMessage,
  type LogLineReader,
  messageReader,
  UNNAMED_LOCK,
} from './service-log.ts';

export interface LogWitnessOptions {
  readonly copies: readonly string[];
  /** The folder of their output. */
  readonly logs: string;
  readonly log: ServiceLog;
  readonly reading: LogReading;
  readonly locks: ServiceLocks | undefined;
  readonly holds: ServiceHolds;
  readonly clock: Clock;
}

export class LogWitness implements Disposable {
  readonly #options: LogWitnessOptions;
  readonly #outputs: readonly {
    readonly copy: string;
    readonly tail: Tail;
    readonly read: LogLineReader;
  }[];
  /**
   * The log says when the work ends, whenever the release is. Then work that outlasts its release
   * shows.
   */
  readonly #logsEndOfWork: boolean;
  /** When each copy sent its last request. */
  readonly #requestedAt = new Map<string, Nanos>();
  /** Copies whose log has said whether they lead. */
  readonly #announced = new Set<string>();
  #polledAt: Nanos = 0;

  constructor(options: LogWitnessOptions) {
    const { copies, logs, log, reading } = options;
    this.#options = options;
    this.#outputs = copies.map((copy) => {
      const file = join(logs, serviceOutputOf(copy));
      writeFileSync(file, '', { flag: 'a' });
      return { copy, tail: new Tail(file), read: messageReader(reading) };
    });
    const read = messageReader(reading);
    const exits = log.sample
      .flatMap((line) => read(line, 0) ?? [])
      .filter(({ type }) => isEnd(type));
    this.#logsEndOfWork = log.outlastsRelease ?? exits.every(({ type }) => type === 'releasing');
  }

  /** Reads new lines. */
  poll(): void {
    const { clock } = this.#options;
    const unreadSince = this.#polledAt;
    this.#polledAt = clock.now();
    const messages = this.#outputs.flatMap(({ copy, tail, read }) => {
      const lines = tail.lines();
      const readAt = clock.now();
      const wall = clock.wall();
      return lines.flatMap((line) => {
        const message = read(line, wall);
        if (!message) return [];
        const at = message.age === undefined ? readAt : Math.max(0, readAt - nanos(message.age));
        return [{ copy, message, at, earliest: message.age === undefined ? unreadSince : at }];
      });
    });
    for (const { copy, message, at, earliest } of messages.toSorted(
      (one, other) => one.at - other.at,
    )) {
      if (this.#options.log.leader) {
        this.#applyToLeader(copy, message, at, earliest);
      } else if (message.type === 'enter' || isEnd(message.type)) {
        this.#apply(copy, message, message.type === 'enter' ? at : earliest);
      }
    }
  }

  /**
   * A whole copy leads, whichever of its threads says so, and not all of its lines name the lock.
   */
  #applyToLeader(copy: string, { type }: LockMessage, at: Nanos, earliest: Nanos): void {
    const { holds } = this.#options;
    const [term] = holds.of(copy);
    this.#announced.add(copy);
    if (!term) {
      if (type === 'enter' || type === 'holds') holds.enter(copy, UNNAMED_LOCK, undefined, at);
    } else if (type === 'outside') {
      holds.abandon(term);
    } else if (isEnd(type)) {
      holds.exit(term, Math.max(term.since, earliest));
    } else {
      holds.confirm(term, Math.max(term.since, earliest));
    }
  }

  /** Whether the followers of this source announce themselves, and this copy has not yet. */
  isUnannounced(copy: string): boolean {
    const { log, reading } = this.#options;
    return (
      log.leader !== undefined &&
      reading.wording.sources.some(({ outside }) => outside) &&
      !this.#announced.has(copy)
    );
  }

  /** The copy's command has ended, and with it the holds whose end it did not log. */
  ended(copy: string): void {
    const { holds } = this.#options;
    this.poll();
    for (const hold of holds.of(copy)) holds.abandon(hold);
  }

  #apply(copy: string, { type, key: name, who }: LockMessage, at: Nanos): void {
    const { log, locks, holds } = this.#options;
    const key = `${log.prefix}${name}${log.suffix}`;
    if (locks && !isLockKey(locks, key)) return;
    const ofKey = holds.of(copy).filter((hold) => hold.key === key);
    const own = ofKey.find(({ owner }) => owner === who);
    if (type === 'enter') {
      // The service has not logged the end of this hold, for example after an exception.
      if (own) holds.abandon(own);
      holds.enter(copy, key, who, at);
    } else if (own) {
      // Where requests name no key, the last one is taken for the release. Its reply, and so the
      // message, may have been delayed.
      const releasedAt = !locks && type === 'released' ? (this.#requestedAt.get(copy) ?? at) : at;
      holds.exit(own, Math.max(own.since, releasedAt > own.since ? Math.min(at, releasedAt) : at));
    }
  }

  /**
   * A message after the release may come after the next grant. Such a hold ends with its release.
   */
  requested(request: EventOf<'request'>): void {
    const { locks, holds } = this.#options;
    if (request.topic !== 'heartbeat') this.#requestedAt.set(request.by, request.at);
    if (this.#logsEndOfWork || !locks?.releases.includes(request.shape)) return;
    this.poll();
    for (const hold of holds.of(request.by)) {
      if (isRelease(locks, request, hold.key)) holds.exit(hold, request.at);
    }
  }

  [Symbol.dispose](): void {
    for (const { tail } of this.#outputs) tail[Symbol.dispose]();
  }
}
