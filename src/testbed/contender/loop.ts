/**
 * The loop of a contender: acquire, enter, read, wait, write, exit, release, pause, and again.
 * Every step goes into the history. An operation gets an `invoke` line, and then `ok`, `fail`, or
 * `info` if its outcome is unknown.
 *
 * The read and the write go to a *resource* that the lock protects, so that an overlap of two
 * holders shows as a lost update. That is usually the ledger.
 */

import { pause } from '../../model/deadline.ts';
import { messageOf, UsageError } from '../../model/errors.ts';
import type { EventOf } from '../../model/event.ts';
import type {
  Granted,
  HolderStatus,
  Lock,
  Refused,
  ReleaseOrExtension,
  Stored,
  Unanswered,
} from '../../model/lock.ts';
import { draw } from '../../model/random.ts';
import type { OperationKind } from '../../model/stored/contender-lines.ts';
import { type Clock, type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { Ledger, LedgerAnswer } from '../../servers/ledger.ts';
import type { LoopBehaviour } from './behaviour.ts';
import type { Gates } from './gates.ts';
import { ActiveHold } from './hold.ts';
import { ObservedLease } from './observed-lease.ts';
import { untilTick } from './period-timer.ts';
import type { Recorder } from './recorder.ts';

/**
 * The time of the write is estimated from that of the read, up to this limit. A slower read was
 * held up, for example by a pause, and says nothing about the write.
 */
const LONGEST_WRITE: Millis = 50;

export interface LoopOptions {
  /** The contender's name and incarnation, such as `c1#2`. Unique in the run. */
  readonly who: string;
  readonly key: string;
  /** The name of the protected value in the ledger. */
  readonly resource: string;
  readonly ttl: Millis;
  readonly clock: Clock;
  readonly lock: Lock;
  readonly ledger: Ledger;
  readonly behaviour: LoopBehaviour;
  /** The resource checks fencing tokens. */
  readonly fenced: boolean;
  readonly random: () => number;
  readonly gates: Gates;
  /**
   * Resolves when the recovery begins. From then on `behaviour.attempts` no longer limits the
   * attempts.
   */
  readonly recovery: Promise<void>;
  readonly recorder: Recorder;
  /**
   * Every wait is followed by this, so that the loop stands still while a fault pauses the
   * contender.
   */
  readonly whenUnpaused: () => Promise<void>;
  /** Aborts when the contender must finish. */
  readonly stop: AbortSignal;
}

interface GrantedLock {
  /** The acquire's operation number in the history. */
  readonly op: number;
  readonly token: string;
  /** Undefined if the resource does not check fencing tokens. */
  readonly fencing: string | undefined;
  /** Set if the holder is the user's code, which may leave by itself or report a lost lock. */
  readonly holder: HolderStatus | undefined;
  /** The holder is a reader of a read-write lock. */
  readonly shared: true | undefined;
  /** The latest possible end of the lease at the time of the grant. */
  readonly latestEnd: Nanos | undefined;
  /** When the holder entered. */
  readonly since: Nanos;
}

type ResourceCredentials = Pick<Granted, 'token'> & { readonly fencing?: string | undefined };

type ResourceAnswer = Stored | Refused | Unanswered;

export class Loop {
  readonly #options: LoopOptions;
  #lastOp = 0;
  #hasAwaitedRecovery = false;
  #isRecovering = false;
  /**
   * A write in the transaction that holds the lock, with the value that it has replaced. The
   * release shows whether it was stored.
   */
  #uncommitted: { readonly op: number; readonly replaced: string } | undefined;

  constructor(options: LoopOptions) {
    this.#options = options;
    void options.recovery.then(() => {
      this.#isRecovering = true;
    });
  }

  async run(): Promise<void> {
    const { gates, behaviour, lock, random, whenUnpaused, stop } = this.#options;
    for (let attempt = 1; !stop.aborted; attempt += 1) {
      if (attempt > behaviour.attempts) await this.#awaitRecovery();
      // A user's program says when it wants the lock. Other locks have nothing to wait for.
      await lock.lockRequested?.(stop).finally(whenUnpaused);
      await gates.pass('acquire');
      await this.#awaitTimer(attempt);
      if (stop.aborted) return;
      const isOptimistic = lock.resource?.compares;
      const granted = isOptimistic ? await this.#attemptOptimisticWrite() : await this.#attempt();
      await this.#pause(draw(random, granted ? behaviour.think : behaviour.retry), stop);
    }
  }

  /** Ends early if `signal` aborts. */
  #pause(duration: Millis, signal: AbortSignal): Promise<void> {
    return pause(duration, signal).then(this.#options.whenUnpaused, this.#options.whenUnpaused);
  }

  /** If the work is due once in each period, waits for the next one, as cron would. */
  async #awaitTimer(attempt: number): Promise<void> {
    const { behaviour, clock, stop } = this.#options;
    const { contract, timer } = behaviour;
    if (contract.oncePer && timer !== undefined) {
      await this.#pause(untilTick(contract.oncePer, timer, clock.wall(), attempt === 1), stop);
    }
  }

  /**
   * Tries to take the lock, and works in the critical section.
   * @returns whether the lock was granted
   */
  async #attempt(): Promise<boolean> {
    const grant = await this.#acquire();
    if (!grant) return false;
    const hasReleasedByItself = await this.#criticalSection(grant).finally(
      this.#options.whenUnpaused,
    );
    if (!hasReleasedByItself) await this.#release(grant.token);
    return true;
  }

  /**
   * For optimistic locks, which have no critical section: reads, and tries to store a change.
   * @returns whether it was stored
   */
  async #attemptOptimisticWrite(): Promise<boolean> {
    const { behaviour, key, lock, random, stop } = this.#options;
    const op = this.#invoke('acquire');
    // Here `acquire` locks nothing. Its token is the current version, which the write must still
    // find.
    const version = await lock.acquire(key, stop).catch(unknownOutcome);
    if (version.outcome !== 'granted') {
      this.#recordFailure(op, 'acquire', version);
      return false;
    }
    let answer = await this.#read(version);
    if (answer.outcome === 'done') {
      await pause(draw(random, behaviour.hold));
      answer = await this.#write(answer.value, version);
    }
    if (answer.outcome === 'done') this.#recordGrant(op, version);
    else this.#recordFailure(op, 'acquire', answer);
    return answer.outcome === 'done';
  }

  /**
   * Waits for the recovery, once all attempts are used up. The history shows that as a wait at the
   * acquire gate.
   */
  async #awaitRecovery(): Promise<void> {
    const { recorder, recovery } = this.#options;
    if (this.#hasAwaitedRecovery) return;
    this.#hasAwaitedRecovery = true;
    recorder.record({ type: 'gate', gate: 'acquire', state: 'waiting' });
    await recovery;
    recorder.record({ type: 'gate', gate: 'acquire', state: 'passed' });
  }

  /** @returns undefined if the lock was refused, or did not answer */
  async #acquire(): Promise<GrantedLock | undefined> {
    const { behaviour, clock, lock, whenUnpaused, stop, key } = this.#options;
    for (;;) {
      const op = this.#invoke('acquire', behaviour.shared ? { shared: true } : {});
      const outcome = await lock.acquire(key, stop).catch(unknownOutcome).finally(whenUnpaused);
      if (outcome.outcome === 'granted') {
        const {
          token,
          fencing,
          holder,
          shared,
          latestEnd,
          unknownLease,
          enteredAt = clock.now(),
        } = outcome;
        if (unknownLease === undefined) {
          this.#recordGrant(op, outcome);
        } else {
          // The lock claims a grant, but the servers show no running lease. The holder enters
          // anyway.
          this.#options.recorder.record({
            type: 'info',
            op,
            f: 'acquire',
            key,
            ...unknownLease,
            answers: outcome.answers,
          });
        }
        return {
          op,
          token,
          fencing: this.#options.fenced ? fencing : undefined,
          holder,
          shared,
          latestEnd,
          since: enteredAt,
        };
      }
      this.#recordFailure(op, 'acquire', outcome);
      // A blocking acquire is reported as a series of refusals. It may be granted at any moment, so
      // it is followed to its end, even when the run ends.
      const isStillWaiting = outcome.outcome === 'refused' && outcome.waits;
      if (!isStillWaiting) return undefined;
    }
  }

  /**
   * Writes `enter` after the acquire's `ok`, and `exit` after the resource has answered and before
   * the release is sent.
   * @returns whether a program has left the critical section by itself
   */
  async #criticalSection(grant: GrantedLock): Promise<boolean> {
    const { clock, recorder, whenUnpaused, key, ttl } = this.#options;
    const hold = new ActiveHold(recorder, grant.op, key, grant.holder, grant.shared);
    hold.onRenewal(() => this.#recordRenewal(grant.token));
    const readStarted = clock.now();
    const read = await this.#read(grant);
    const readEnded = clock.now();

    // `stay` aborts when the hold time is over, or earlier if the holder leaves or loses the lock.
    const stay = new AbortController();
    const earlyEnd = hold.endEarly(stay);
    const lease = this.#observedLease(grant);
    const extending = Promise.all([
      this.#keepExtending(grant.token, stay),
      lease?.follow(ttl, stay.signal),
    ]);
    // The read and the write count towards the hold time, so the wait between them is shorter by
    // that much.
    const writeTime = Math.min(nanosToMillis(readEnded - readStarted), LONGEST_WRITE);
    await this.#waitInside(nanosToMillis(readEnded - grant.since) + writeTime, stay);
    earlyEnd[Symbol.dispose]();

    const mayWrite = await hold.mayWrite().finally(whenUnpaused);
    // After a hold longer than the ttl, the judge needs to know when the lease really ended.
    const needsLeaseEnd = mayWrite && nanosToMillis(clock.now() - grant.since) > ttl;
    const [leaseEnd] = await Promise.all([
      needsLeaseEnd ? lease?.latestEnd() : undefined,
      mayWrite && read.outcome === 'done' && this.#finishWork(read.value, grant),
    ]);
    const hasLeft = await hold.exit(leaseEnd);
    // A pending extension does not delay the exit, but the release must come after it.
    await extending;
    return hasLeft;
  }

  /**
   * Waits for the rest of the hold time, and then at the exit gate, unless `stay` aborts first.
   * Then it aborts `stay`, which ends the extensions of the lease.
   */
  async #waitInside(spent: Millis, stay: AbortController): Promise<void> {
    const { gates, behaviour, random } = this.#options;
    const holdTime = draw(random, this.#isRecovering ? behaviour.recoveryHold : behaviour.hold);
    await this.#pause(Math.max(0, holdTime - spent), stay.signal);
    if (!stay.signal.aborted) await gates.pass('exit', stay.signal);
    stay.abort();
  }

  /**
   * An exclusive holder stores its update. Other holders (readers, holders of a semaphore, and
   * periodic jobs) only read again, which also proves that they are still inside. `basis` is the
   * value that was read first.
   */
  async #finishWork(basis: string, grant: GrantedLock): Promise<void> {
    const { behaviour, ledger, resource, who } = this.#options;
    const { permits, oncePer } = behaviour.contract;
    const mayOverlapOthers = permits || oncePer || grant.shared;
    await (mayOverlapOthers ? this.#read(grant) : this.#write(basis, grant));
    if (permits) await ledger.leave(resource, who).finally(this.#options.whenUnpaused);
  }

  /**
   * Some locks keep the resource in their own database (`lock.resource`), and all others use the
   * ledger. For a semaphore (`permits`), the read joins the ledger's set of holders, and
   * `#finishWork` leaves it.
   */
  async #read({ token, fencing }: ResourceCredentials): Promise<ResourceAnswer> {
    const { behaviour, recorder, key, ledger, lock, resource, who } = this.#options;
    const op = this.#invoke('read');
    const answer = lock.resource
      ? await lock.resource.read(key, token).catch(unknownOutcome)
      : fromLedger(
          fencing,
          await (behaviour.contract.permits
            ? ledger.join(resource, who)
            : ledger.read(resource, fencing)),
        );
    await this.#options.whenUnpaused();
    if (answer.outcome === 'done') {
      recorder.record({ type: 'ok', op, f: 'read', key, value: answer.value });
    } else {
      this.#recordFailedAccess(op, 'read', answer);
    }
    return answer;
  }

  async #write(basis: string, { token, fencing }: ResourceCredentials): Promise<ResourceAnswer> {
    const { key, ledger, lock, resource, who } = this.#options;
    // The value is unique: it ends in the number that `#invoke` is about to give this write.
    const value = `${who}/${this.#lastOp + 1}`;
    const op = this.#invoke('write', { value, basis });
    const answer = lock.resource
      ? await lock.resource.write(key, token, value).catch(unknownOutcome)
      : fromLedger(fencing, await ledger.write(resource, value, fencing));
    await this.#options.whenUnpaused();
    if (answer.outcome !== 'done') {
      this.#recordFailedAccess(op, 'write', answer);
    } else if (lock.resource && !lock.resource.compares) {
      // The write is part of the lock's transaction, so `#recordCommit` records it at the release.
      this.#uncommitted = { op, replaced: answer.value };
    } else {
      this.#recordWrite(op, answer.value);
    }
    return answer;
  }

  #recordWrite(op: number, replaced: string): void {
    const { recorder, key } = this.#options;
    recorder.record({ type: 'ok', op, f: 'write', key, replaced });
  }

  #recordFailedAccess(
    op: number,
    f: 'read' | 'write',
    { outcome, reason }: Refused | Unanswered,
  ): void {
    const { recorder, key } = this.#options;
    recorder.record({ type: outcome === 'unknown' ? 'info' : 'fail', op, f, key, reason });
  }

  #recordCommit(released: ReleaseOrExtension): void {
    if (!this.#uncommitted) return;
    const { op, replaced } = this.#uncommitted;
    this.#uncommitted = undefined;
    if (released.outcome === 'done') this.#recordWrite(op, replaced);
    else this.#recordFailedAccess(op, 'write', released);
  }

  /**
   * Extends the lease until `stay` aborts. If an extension is refused, and the scenario wants the
   * holder to leave then, this aborts `stay` itself.
   */
  async #keepExtending(token: string, stay: AbortController): Promise<void> {
    const { behaviour, lock } = this.#options;
    const { extend } = behaviour;
    if (!extend) return;
    if (!lock.extend) {
      throw new UsageError('this lock cannot extend a lease, and the scenario asks for it');
    }
    for (;;) {
      await pause(extend.every, stay.signal).catch(() => {});
      if (stay.signal.aborted) return;
      const extended = await this.#extend(lock.extend.bind(lock), token);
      if (!extended && extend.onRefusal === 'leave') return stay.abort();
    }
  }

  async #extend(extend: NonNullable<Lock['extend']>, token: string): Promise<boolean> {
    const { recorder, key } = this.#options;
    const op = this.#invoke('extend', { token });
    const outcome = await extend(key, token).catch(unknownOutcome);
    if (outcome.outcome === 'done') {
      const { until, answers } = outcome;
      recorder.record({
        type: 'ok',
        op,
        f: 'extend',
        key,
        ...(until !== undefined && { until }),
        answers,
      });
    } else {
      this.#recordFailure(op, 'extend', outcome);
    }
    return outcome.outcome === 'done';
  }

  /** Records a renewal that the user's lock has made and reported by itself. */
  #recordRenewal(token: string): void {
    const { recorder, key } = this.#options;
    const op = this.#invoke('extend', { token, reported: true });
    recorder.record({ type: 'ok', op, f: 'extend', key, answers: [] });
  }

  /**
   * Follows the lease on the servers. Undefined for a lock that reports its renewals, and for a
   * lock whose lease was not seen there.
   */
  #observedLease({ token, latestEnd }: GrantedLock): ObservedLease | undefined {
    const { lock, recorder, whenUnpaused, key, clock } = this.#options;
    const currentLease = lock.currentLease?.bind(lock, token);
    if (!currentLease || latestEnd === undefined) return undefined;
    const renewed = (until: Nanos): void => {
      // `seen` marks a renewal that was only observed on the servers.
      const op = this.#invoke('extend', { token, seen: true });
      recorder.record({ type: 'ok', op, f: 'extend', key, until, answers: [] });
    };
    return new ObservedLease({
      grantedUntil: latestEnd,
      read: () => whenUnpaused().then(currentLease).finally(whenUnpaused),
      renewed,
      clock,
    });
  }

  async #release(token: string): Promise<void> {
    const { lock, recorder, key } = this.#options;
    const op = this.#invoke('release', { token });
    const outcome = await lock
      .release(key, token)
      .catch(unknownOutcome)
      .finally(this.#options.whenUnpaused);
    this.#recordCommit(outcome);
    if (outcome.outcome === 'done') {
      recorder.record({ type: 'ok', op, f: 'release', key, answers: outcome.answers });
    } else {
      this.#recordFailure(op, 'release', outcome);
    }
  }

  /** Records the start of the operation `f`, and returns its number. */
  #invoke(
    f: OperationKind,
    details: Pick<
      EventOf<'invoke'>,
      'token' | 'shared' | 'seen' | 'reported' | 'value' | 'basis'
    > = {},
  ): number {
    this.#lastOp += 1;
    this.#options.recorder.record({
      type: 'invoke',
      op: this.#lastOp,
      f,
      key: this.#options.key,
      ...details,
    });
    return this.#lastOp;
  }

  #recordGrant(op: number, { token, start, until, fencing, answers }: Granted): void {
    this.#options.recorder.record({
      type: 'ok',
      op,
      f: 'acquire',
      key: this.#options.key,
      token,
      ...(start !== undefined && { start }),
      ...(until !== undefined && { until }),
      ...(fencing !== undefined && { fencing }),
      answers,
    });
  }

  #recordFailure(op: number, f: OperationKind, result: Refused | Unanswered): void {
    const { reason, answers } = result;
    const fields = { op, f, key: this.#options.key, reason, answers };
    if (result.outcome === 'unknown') {
      this.#options.recorder.record({
        type: 'info',
        ...fields,
        ...(result.cancelled && { cancelled: true }),
      });
    } else {
      this.#options.recorder.record({
        type: 'fail',
        ...fields,
        ...(result.waits && { waits: true }),
      });
    }
  }
}

/** The ledger refuses a fencing token if it has seen a higher one. */
const fromLedger = (token: string | undefined, answer: LedgerAnswer): ResourceAnswer =>
  'value' in answer
    ? { outcome: 'done', value: answer.value }
    : {
        outcome: 'refused',
        reason: `the resource has seen token ${answer.fencedOffBy}, and this is ${token}`,
        answers: [],
      };

const unknownOutcome = (error: unknown): Unanswered => ({
  outcome: 'unknown',
  reason: `the lock threw: ${messageOf(error)}`,
  answers: [],
});
