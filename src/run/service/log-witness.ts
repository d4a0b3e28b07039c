/**
 * Finds holds in the output of a service's copies. A line may be read long after it was logged, so a hold is dated by the times in its
 * lines, or by the request that released its key.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Tail } from '../../history/tail.ts';
import type { LogReading } from '../../judge/logs/reading/log-reading.ts';
import type { EventOf } from '../../model/event.ts';
import { matchesPattern, type ServiceLocks, type ServiceLog, serviceOutputOf } from '../../model/service.ts';
import { type Clock, type Nanos, nanos } from '../../model/time.ts';
import { isRelease } from './request-witness.ts';
import type { ServiceHolds } from './service-holds.ts';
import { type LockMessage, type MessageReader, messageReader } from './service-log.ts';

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
  readonly #outputs: readonly { readonly copy: string; readonly tail: Tail; readonly read: MessageReader }[];
  /** The log says when the work ends, whenever the release is. Then work that outlasts its release shows. */
  readonly #logsEndOfWork: boolean;
  /** When each copy sent its last request. */
  readonly #requestedAt = new Map<string, Nanos>();

  constructor(options: LogWitnessOptions) {
    const { copies, logs, log, reading } = options;
    this.#options = options;
    this.#outputs = copies.map((copy) => {
      const file = join(logs, serviceOutputOf(copy));
      writeFileSync(file, '', { flag: 'a' });
      return { copy, tail: new Tail(file), read: messageReader(reading) };
    });
    const read = messageReader(reading);
    const exits = log.sample.flatMap((line) => read(line, 0) ?? []).filter(({ type }) => type !== 'enter');
    this.#logsEndOfWork = log.outlastsRelease ?? exits.every(({ type }) => type === 'releasing');
  }

  /** Reads new lines. */
  poll(): void {
    const { clock } = this.#options;
    const messages = this.#outputs.flatMap(({ copy, tail, read }) => {
      const lines = tail.lines();
      const [readAt, wall] = [clock.now(), clock.wall()];
      return lines.flatMap((line) => {
        const message = read(line, wall);
        return message?.age === undefined ? [] : [{ copy, message, at: Math.max(0, readAt - nanos(message.age)) }];
      });
    });
    for (const { copy, message, at } of messages.toSorted((one, other) => one.at - other.at)) this.#apply(copy, message, at);
  }

  #apply(copy: string, { type, key: name, who }: LockMessage, at: Nanos): void {
    const { log, locks, holds } = this.#options;
    const key = `${log.prefix}${name}${log.suffix}`;
    if (locks && !matchesPattern(locks.pattern, key)) return;
    const ofKey = holds.of(copy).filter((hold) => hold.key === key);
    const own = ofKey.find(({ owner }) => owner === who);
    if (type === 'enter') {
      // The service has not logged the end of this hold, for example after an exception.
      if (own) holds.abandon(own);
      holds.enter(copy, key, who, at);
    } else if (own) {
      // Where requests name no key, the last one is taken for the release. Its reply, and so the message, may have been delayed.
      const releasedAt = !locks && type === 'released' ? (this.#requestedAt.get(copy) ?? at) : at;
      holds.exit(own, releasedAt > own.since ? Math.min(at, releasedAt) : at);
    }
  }

  /** A message after the release may come after the next grant. Such a hold ends with its release. */
  requested(request: EventOf<'request'>): void {
    const { locks, holds } = this.#options;
    if (request.topic !== 'heartbeat') this.#requestedAt.set(request.by, request.at);
    if (this.#logsEndOfWork || !locks?.releases.includes(request.shape)) return;
    this.poll();
    for (const hold of holds.of(request.by)) if (isRelease(locks, request, hold.key)) holds.exit(hold, request.at);
  }

  [Symbol.dispose](): void {
    for (const { tail } of this.#outputs) tail[Symbol.dispose]();
  }
}
