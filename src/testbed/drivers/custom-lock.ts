/**
 * Adapts a custom lock to the `Lock` interface of the built-in locks, so that one loop can test
 * both. The driver often learns only "granted" or "refused". So this class reads the rest from the
 * lock's key on the servers: the value (its *token*), the end of the lease, and which servers have
 * it.
 *
 * The servers show only bounds for the end of a lease: `until` is the earliest, and `latestEnd` the
 * latest.
 */

import type { ReportedTraits } from '../../model/custom-lock.ts';
import { pause } from '../../model/deadline.ts';
import { messageOf } from '../../model/errors.ts';
import type {
  Granted,
  LeaseBounds,
  Lock,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../model/lock.ts';
import type { Cancellable, NodeAnswer } from '../../model/stored/contender-lines.ts';
import {
  type Clock,
  type Millis,
  millisToNanos,
  type Nanos,
  nanosToMillis,
} from '../../model/time.ts';
import { Cancellation } from './cancellation.ts';
import {
  type AskerDriver,
  type DriverGrant,
  type DriverRefusal,
  EndedError,
  type LockDriver,
} from './driver.ts';
import type { HeldKey, KeyLookup, LookupResult } from './key-lookup.ts';
import type { OtherHolders } from './other-holders.ts';

/** After this time, the outcome of a release is unknown. */
const RELEASE_LIMIT: Millis = 10_000;
const LOOKUP_INTERVAL: Millis = 50;
/** The longest wait for a released key to disappear. No server should keep it for that long. */
const REMOVAL_LIMIT: Nanos = millisToNanos(800);
/**
 * If a holder's key was gone before its release, the missing key does not show that the release is
 * over. That release may still delete the next holder's key, so the driver gets this long to report
 * its end.
 */
const LATE_RELEASE_WAIT: Millis = 2_000;
/** How often the lookup after a grant is repeated if its result is unclear. */
const LOOKUP_RETRIES = 4;
/**
 * The reason with which timers are aborted. Without a reason, `abort` would create an error in each
 * attempt, and a stack trace is slow.
 */
const WAIT_IS_OVER = new Error('the wait is over');

export interface CustomLockOptions {
  readonly driver: AskerDriver;
  /** What the driver has reported so far. */
  readonly traits: () => LockDriver['traits'];
  /** The locks of the contender's other askers, which share its driver. */
  readonly siblings?: readonly Lock[];
  /** Reads the key directly from the servers. */
  readonly lookup: KeyLookup;
  /**
   * What the servers answer to this contender while another has the lock. The driver does not
   * report that, so they are asked through the contender's links.
   */
  readonly refusals: () => Promise<readonly NodeAnswer[]>;
  /**
   * The lock's key on the servers. Undefined in the preflight, which has yet to find it, and where
   * no server shows it.
   */
  readonly key: string | undefined;
  readonly ttl: Millis;
  /** False where the lock ends with a session or a connection. */
  readonly hasLease: boolean;
  readonly clock: Clock;
  /** Knows from the run's history which tokens were granted to other contenders. */
  readonly otherHolders: OtherHolders;
  /**
   * A driver that waits for the lock counts as refused once in this time, because scenarios may
   * count attempts.
   */
  readonly attemptLength: Millis;
  /** The attempts of one wait grow up to this length. Default: they do not grow. */
  readonly longestAttempt?: Millis;
  /** Closes the driver, the lookups and their connections. */
  readonly close: () => Promise<void>;
}

/** What the servers show of the lease of a grant. `from` is when the lookup began. */
type ObservedLease =
  | { readonly state: 'running'; readonly ownKey: HeldKey; readonly from: Nanos }
  | { readonly state: 'over'; readonly ownKey?: HeldKey }
  | { readonly state: 'unknown'; readonly ownKey?: HeldKey; readonly reason: string };

export class ObservedCustomLock implements Lock {
  readonly #options: CustomLockOptions;
  readonly #cancellation = new Cancellation();
  readonly siblings: readonly Lock[];
  /** From the grant until the driver is asked to release. */
  #isHolding = false;
  #pendingAcquire: Promise<DriverGrant | DriverRefusal> | undefined;
  #acquireStarted: Nanos = 0;
  /** The end of the latest grant's lease, as seen at the grant. */
  #leaseEnd: Nanos = 0;
  #releasedToken: string | undefined;
  /** The latest grant had its key on enough servers. */
  #hadQuorum = false;
  readonly extend?: NonNullable<Lock['extend']>;
  readonly timeItself?: NonNullable<Lock['timeItself']>;

  constructor(options: CustomLockOptions) {
    this.#options = options;
    this.siblings = options.siblings ?? [];
    const { extend, timeItself } = options.driver;
    if (timeItself) this.timeItself = timeItself;
    if (extend) this.extend = (_, token) => this.#extendBy(extend, token);
  }

  get traits(): ReportedTraits {
    return { ...this.#options.traits(), extends: this.extend !== undefined };
  }

  async lockRequested(signal: AbortSignal): Promise<void> {
    await this.#options.driver.wantsLock(signal);
    // A lock without a lease belongs to a session, whose key from the previous hold must be gone
    // before the next attempt. We can delay that attempt only if the lock `asks` for our go-ahead.
    if (!this.#options.hasLease && this.#options.traits().asks) await this.#awaitKeyRemoval(signal);
  }

  /**
   * One attempt. If the driver still waits at its end, the attempt counts as refused, and the next
   * call goes on waiting for the same acquire.
   */
  async acquire(): Promise<Granted | Refused | Unanswered> {
    if (!this.#pendingAcquire) {
      this.#acquireStarted = this.#options.clock.now();
      this.#pendingAcquire = this.#cancellation.run('acquire', (cancel) =>
        this.#options.driver.acquire(cancel),
      );
    }
    const pendingAcquire = this.#pendingAcquire;
    const timer = new AbortController();
    const outcome = await Promise.race([
      pendingAcquire,
      this.#refusalsOfAttempt(timer.signal),
    ]).finally(() => timer.abort(WAIT_IS_OVER));
    if ('answers' in outcome) {
      return {
        outcome: 'refused',
        waits: true,
        reason: 'it still waits for the lock',
        answers: outcome.answers,
      };
    }
    this.#pendingAcquire = undefined;
    if (!('refused' in outcome)) return this.#describeGrant(outcome);
    return { outcome: 'refused', reason: outcome.refused, answers: await this.#options.refusals() };
  }

  readonly acquireUnobserved = async (signal: AbortSignal) => {
    const { driver } = this.#options;
    await driver.wantsLock(signal);
    return 'refused' in (await driver.acquire()) ? undefined : () => driver.release();
  };

  cancel(operation: Cancellable | undefined, onCancel: (operation: Cancellable) => void): boolean {
    if (!this.#options.traits().cancels) return false;
    if (operation !== 'release' || !this.#isHolding) {
      return this.#cancellation.cancel(operation, onCancel);
    }
    // The holder has not begun to release, so its release will start out cancelled.
    this.#cancellation.cancelNextRelease(onCancel);
    return true;
  }

  /**
   * What the servers answer during an attempt that lasts its whole time.
   * @throws the signal's reason, if the attempt is over before
   */
  async #refusalsOfAttempt(
    signal: AbortSignal,
  ): Promise<{ readonly answers: readonly NodeAnswer[] }> {
    const { key, refusals, clock, longestAttempt = 0 } = this.#options;
    // An attempt lasts twice as long as the wait so far, but at most `longestAttempt`, and in any
    // case the `attemptLength` of the options.
    const attemptLength = Math.max(
      this.#options.attemptLength,
      Math.min(longestAttempt, 2 * nanosToMillis(clock.now() - this.#acquireStarted)),
    );
    // Most attempts are over at once, and need no lookup, so the servers are asked only halfway
    // through. Servers that do not show the key are asked at the very end, since they may block a
    // client that sends many queries that they do not understand.
    const answering = pause(key === undefined ? attemptLength : attemptLength / 2, signal).then(
      refusals,
    );
    const [answers] = await Promise.all([answering, pause(attemptLength, signal)]);
    return { answers };
  }

  /**
   * Waits until the released key is gone. While a session or connection still holds it, its owner
   * would be granted the lock again at once.
   */
  async #awaitKeyRemoval(signal: AbortSignal): Promise<void> {
    const { key, lookup, clock } = this.#options;
    const token = this.#releasedToken;
    this.#releasedToken = undefined;
    if (key === undefined || token === undefined) return;
    for (const end = clock.now() + REMOVAL_LIMIT; clock.now() < end && !signal.aborted;) {
      if (!isHeldBy(await lookup.find(key), token)) return;
      await pause(LOOKUP_INTERVAL, signal).catch(() => {});
    }
  }

  /**
   * The driver may report only that it has the lock. Its token, its lease and the servers that
   * granted it are read from its key afterwards.
   */
  async #describeGrant({
    token,
    fencing,
    validity,
    holder,
    shared,
  }: DriverGrant): Promise<Granted> {
    const { key, clock } = this.#options;
    const enteredAt = clock.now();
    this.#isHolding = true;
    const reportedEnd =
      validity === undefined ? Number.POSITIVE_INFINITY : enteredAt + millisToNanos(validity);
    const grant = {
      outcome: 'granted',
      token: token ?? '',
      answers: [],
      enteredAt,
      ...(fencing !== undefined && { fencing }),
      ...(holder && { holder }),
      ...(shared && { shared }),
    } as const satisfies Granted;
    if (key === undefined) return grant;
    let lease = await this.#lookUpLease(key, token);
    // A server that has just come back may not answer yet.
    for (let retry = 0; retry < LOOKUP_RETRIES && lease.state === 'unknown'; retry += 1) {
      await pause(LOOKUP_INTERVAL);
      lease = await this.#lookUpLease(key, token);
    }
    this.#leaseEnd = lease.ownKey?.until ?? 0;
    this.#hadQuorum = lease.ownKey?.isMinority === false;
    switch (lease.state) {
      case 'running':
        return {
          ...grant,
          token: lease.ownKey.token,
          ...this.#leaseOf(lease.ownKey, lease.from, reportedEnd),
          answers: lease.ownKey.inferredAnswers,
        };
      case 'over':
        return {
          ...grant,
          unknownLease: {
            reason: 'its lease was over when it said that it had the lock',
            since: this.#acquireStarted,
          },
        };
      case 'unknown':
        return { ...grant, unknownLease: { reason: lease.reason } };
    }
  }

  async #lookUpLease(key: string, token: string | undefined): Promise<ObservedLease> {
    const { lookup, otherHolders, clock } = this.#options;
    const { held, complete, from } = await lookup.find(key);
    // `held` has one entry for each value of the key. If the driver has reported no token, ours is
    // the first value that is no other contender's.
    const ownKey = held.find(
      (heldKey) =>
        (token === undefined || heldKey.token === token) &&
        !otherHolders.ownsKey(heldKey.token, heldKey.until),
    );
    if (!ownKey) {
      // `complete`: every server has answered, so the key is certainly gone.
      return complete
        ? { state: 'over' }
        : { state: 'unknown', reason: 'not every server told who has the lock' };
    }
    const now = clock.now();
    if (ownKey.until > now) return { state: 'running', ownKey, from };
    if (ownKey.latestEnd <= now) return { state: 'over', ownKey };
    return { state: 'unknown', ownKey, reason: 'no server told how long its lease would last' };
  }

  /**
   * When the lease began, and until when it is safe. The program may report its grant late, so the
   * start is worked out from the key: with a ttl of 1000 ms and 700 ms left, the lease began 300 ms
   * before the lookup (`from`). `reportedEnd` is the end by the lock's own account.
   */
  #leaseOf(
    { until, latestEnd }: HeldKey,
    from: Nanos,
    reportedEnd: Nanos,
  ): Pick<Granted, 'start' | 'until' | 'latestEnd'> {
    const { ttl } = this.#options;
    // The key never expires.
    if (!Number.isFinite(until)) return { start: from, latestEnd };
    const start = Math.min(from, until - millisToNanos(ttl));
    return { start, until: Math.min(until, reportedEnd, start + millisToNanos(ttl)), latestEnd };
  }

  /** The lease of this grant as the servers show it now. Undefined if they do not tell. */
  async currentLease(token: string): Promise<LeaseBounds | undefined> {
    const { key, lookup, otherHolders, clock } = this.#options;
    const found = key === undefined ? undefined : await lookup.find(key);
    // Where all holders write the same value, the key may be another holder's.
    if (!found || otherHolders.hadLatestGrant(token)) return undefined;
    const own = found.held.find((heldKey) => heldKey.token === token);
    // A late query or a failed renewal may leave younger keys on a minority of the servers. Those
    // keys outlive the lease, and must not be taken for its renewal.
    const hasLostQuorum = this.#hadQuorum && own?.isMinority === true;
    if (own && !hasLostQuorum) return own;
    // Some locks change the value of their key. Only a missing key means that the lease is over.
    const isGone = found.complete && (hasLostQuorum || found.held.length === 0);
    return isGone ? { until: Number.NEGATIVE_INFINITY, latestEnd: clock.now() } : undefined;
  }

  async #extendBy(extend: () => Promise<void>, token: string): Promise<ReleaseOrExtension> {
    try {
      await extend();
    } catch (error) {
      return { outcome: 'refused', reason: messageOf(error), answers: [] };
    }
    const { until = Number.POSITIVE_INFINITY } = (await this.currentLease(token)) ?? {};
    return { outcome: 'done', ...(Number.isFinite(until) && { until }), answers: [] };
  }

  /** The release is done when the driver says so, or when the key is gone. */
  async release(_: string, token: string): Promise<ReleaseOrExtension> {
    const { driver, key, lookup, clock } = this.#options;
    // A release after the end of the lease may delete another holder's key. To see that, the key is
    // read before and after it. An earlier release can only delete the holder's own key.
    const beforeLateRelease =
      key !== undefined && clock.now() >= this.#leaseEnd ? await lookup.find(key) : undefined;
    const done = new AbortController();
    const keyGone = async (): Promise<void> => {
      if (beforeLateRelease && !isHeldBy(beforeLateRelease, token)) {
        await pause(LATE_RELEASE_WAIT, done.signal);
      }
      for (;;) {
        await pause(LOOKUP_INTERVAL, done.signal);
        const found = key === undefined ? undefined : await lookup.find(key);
        if (found?.complete && !isHeldBy(found, token)) return;
      }
    };
    const timeout = pause(RELEASE_LIMIT, done.signal).then(
      () => 'timeout',
      () => undefined,
    );
    try {
      this.#isHolding = false;
      const released = this.#cancellation.run('release', (cancel) => driver.release(cancel));
      const first = await Promise.race([released, keyGone(), timeout]);
      this.#releasedToken = token;
      if (first === 'cancelled') {
        return { outcome: 'unknown', cancelled: true, reason: 'it was cancelled', answers: [] };
      }
      if (first === 'timeout') {
        return { outcome: 'unknown', reason: 'it did not confirm the release', answers: [] };
      }
      return {
        outcome: 'done',
        answers: beforeLateRelease
          ? removalsBetween(beforeLateRelease, await lookup.find(key ?? ''), clock.now())
          : [],
      };
    } catch (error) {
      if (error instanceof EndedError) throw error;
      return { outcome: 'unknown', reason: messageOf(error), answers: [] };
    } finally {
      done.abort(WAIT_IS_OVER);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#options.close();
  }
}

const isHeldBy = ({ held }: LookupResult, token: string): boolean =>
  held.some((heldKey) => heldKey.token === token);

/**
 * Infers each server's answer to a late release, in the form of Redis's DEL: `1` where the key is
 * gone, and `0` where it is still there. A changed value proves nothing, because the key's owner
 * may have changed it.
 */
const removalsBetween = (
  before: LookupResult,
  after: LookupResult,
  at: Nanos,
): readonly NodeAnswer[] => {
  const nodesWithKey = ({ held }: LookupResult): ReadonlySet<string> =>
    new Set(
      held.flatMap(({ inferredAnswers }) =>
        inferredAnswers.flatMap(({ node, said }) => (said === 'granted' ? [node] : [])),
      ),
    );
  if (!after.complete) return [];
  const remaining = nodesWithKey(after);
  return [...nodesWithKey(before)].map((node) => ({
    node,
    said: remaining.has(node) ? '0' : '1',
    at,
  }));
};
