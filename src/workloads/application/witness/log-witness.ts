/**
 * Derives an application's holds from the lines that it prints. For example, "acquired order-7"
 * begins a hold and "released order-7" ends it.
 *
 * A line may be read long after it was logged. So a hold is dated by the times in its lines, or by
 * the query that released its key. A line without a time was logged between two polls. The hold
 * then gets the latest possible start and the earliest possible end, so that no overlap is
 * invented.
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
import { type Clock, millisToNanos, type Nanos } from '../../../model/time.ts';
import { isRelease } from './query-witness.ts';
import type { ServiceHolds } from './service-holds.ts';
import {
  isEnd,
  type LockMessage,
  type LogLineReader,
  messageReader,
  UNNAMED_LOCK,
} from './service-log.ts';

/** The owner of a hold that belongs to a whole instance. */
const NO_THREAD = undefined;

export interface LogWitnessOptions {
  readonly instances: readonly string[];
  /** The folder of the instances' output. */
  readonly logs: string;
  readonly log: ServiceLog;
  readonly reading: LogReading;
  /** The lock's keys and queries on Redis. Undefined on other servers. */
  readonly locks: ServiceLocks | undefined;
  readonly holds: ServiceHolds;
  readonly clock: Clock;
}

export class LogWitness implements Disposable {
  readonly #options: LogWitnessOptions;
  readonly #outputs: readonly {
    readonly instance: string;
    readonly tail: Tail;
    readonly read: LogLineReader;
  }[];
  /**
   * The log's last message of a hold marks the end of the work, and not the release. Holds then end
   * by the log alone, which reveals work that goes on after its release.
   */
  readonly #logsEndOfWork: boolean;
  readonly #lastQueryAt = new Map<string, Nanos>();
  /** Instances whose log has said whether they lead. */
  readonly #announced = new Set<string>();
  #polledAt: Nanos = 0;

  constructor(options: LogWitnessOptions) {
    const { instances, logs, log, reading } = options;
    this.#options = options;
    this.#outputs = instances.map((instance) => {
      const file = join(logs, serviceOutputOf(instance));
      writeFileSync(file, '', { flag: 'a' });
      return { instance, tail: new Tail(file), read: messageReader(reading) };
    });
    const read = messageReader(reading);
    // Only the types of the sample's messages matter here, so the time of reading is 0.
    const exits = log.sample
      .flatMap((line) => read(line, 0) ?? [])
      .filter(({ type }) => isEnd(type));
    // Either the preflight has seen logged holds outlast their release, or every end is logged
    // before the release (`releasing`) and none after it.
    this.#logsEndOfWork = log.outlastsRelease ?? exits.every(({ type }) => type === 'releasing');
  }

  poll(): void {
    const { clock } = this.#options;
    const unreadSince = this.#polledAt;
    this.#polledAt = clock.now();
    const messages = this.#outputs.flatMap(({ instance, tail, read }) => {
      const lines = tail.lines();
      const readAt = clock.now();
      const wall = clock.wall();
      return lines.flatMap((line) => {
        const message = read(line, wall);
        if (!message) return [];
        // `age` is how long ago the line was logged, by its own time. Without one, it was logged
        // between the previous poll (`earliest`) and now (`at`).
        const at =
          message.age === undefined ? readAt : Math.max(0, readAt - millisToNanos(message.age));
        return [{ instance, message, at, earliest: message.age === undefined ? unreadSince : at }];
      });
    });
    for (const { instance, message, at, earliest } of messages.toSorted((a, b) => a.at - b.at)) {
      if (this.#options.log.leader) {
        this.#applyToLeader(instance, message, at, earliest);
      } else if (message.type === 'enter' || isEnd(message.type)) {
        this.#apply(instance, message, message.type === 'enter' ? at : earliest);
      }
    }
  }

  /**
   * A whole instance leads, whichever of its threads says so, and not all of its lines name the
   * lock. The message `holds` says that it still leads, and `outside` that it does not. A term is
   * one hold of a leader.
   */
  #applyToLeader(instance: string, { type }: LockMessage, at: Nanos, earliest: Nanos): void {
    const { holds } = this.#options;
    const [term] = holds.of(instance);
    this.#announced.add(instance);
    if (!term) {
      if (type === 'enter' || type === 'holds') holds.enter(instance, UNNAMED_LOCK, NO_THREAD, at);
    } else if (type === 'outside') {
      holds.abandon(term);
    } else if (isEnd(type)) {
      holds.exit(term, Math.max(term.since, earliest));
    } else {
      holds.confirm(term, Math.max(term.since, earliest));
    }
  }

  /**
   * Whether this kind of log says when an instance follows the leader, and this instance has not
   * said yet whether it leads or follows.
   */
  isUnannounced(instance: string): boolean {
    const { log, reading } = this.#options;
    return (
      log.leader !== undefined &&
      reading.wording.sources.some(({ outside }) => outside) &&
      !this.#announced.has(instance)
    );
  }

  /** The instance's command has ended, and with it the holds whose end it did not log. */
  ended(instance: string): void {
    const { holds } = this.#options;
    this.poll();
    for (const hold of holds.of(instance)) holds.abandon(hold);
  }

  /** Begins or ends a hold of an ordinary lock. `who` is the thread that the line names. */
  #apply(instance: string, { type, key: name, who }: LockMessage, at: Nanos): void {
    const { log, locks, holds } = this.#options;
    // The log may say `order-7` for the key `lock:order-7`.
    const key = `${log.prefix}${name}${log.suffix}`;
    if (locks && !isLockKey(locks, key)) return;
    const ofKey = holds.of(instance).filter((hold) => hold.key === key);
    const ownHold = ofKey.find(({ owner }) => owner === who);
    if (type === 'enter') {
      // The service has not logged the end of this hold, for example after an exception.
      if (ownHold) holds.abandon(ownHold);
      holds.enter(instance, key, who, at);
    } else if (ownHold) {
      // If the lock's queries are not known, the hold ends with the instance's last query, which is
      // taken for the release. The message's own time may be too late, since the reply to the
      // release may have been delayed.
      const releasedAt =
        !locks && type === 'released' ? (this.#lastQueryAt.get(instance) ?? at) : at;
      // A query from before the hold cannot be its release.
      const endedAt = releasedAt > ownHold.since ? Math.min(at, releasedAt) : at;
      holds.exit(ownHold, Math.max(ownHold.since, endedAt));
    }
  }

  /**
   * Must be called with every query. A message that follows the release may be logged only after
   * the next holder has entered. So such a hold ends with the query that releases it.
   */
  seeQuery(query: EventOf<'request'>): void {
    const { locks, holds } = this.#options;
    if (query.topic !== 'heartbeat') this.#lastQueryAt.set(query.by, query.at);
    if (this.#logsEndOfWork || !locks?.releases.includes(query.shape)) return;
    this.poll();
    for (const hold of holds.of(query.by)) {
      if (isRelease(locks, query, hold.key)) holds.exit(hold, query.at);
    }
  }

  [Symbol.dispose](): void {
    for (const { tail } of this.#outputs) tail[Symbol.dispose]();
  }
}
