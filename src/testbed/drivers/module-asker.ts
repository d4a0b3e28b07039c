/**
 * Calls `acquire`, `extend` and `release` of a lock that the user has written as a JavaScript
 * module, and translates their results for the test. One object serves one asker. All askers of a
 * process share the module's lock object.
 */

import { messageOf } from '../../model/errors.ts';
import type { OwnLock } from '../../model/lock-module.ts';
import type { AskerDriver, DriverGrant, DriverRefusal } from './driver.ts';
import { parseFencingToken } from './fencing-token.ts';

type Operation<Subject> = (subject: Subject, signal: never) => unknown;

/** Whether the function declares a second parameter, for an AbortSignal. */
export const takesSignal = (operation: Operation<never>): boolean => operation.length >= 2;

/**
 * Whether its second parameter destructures `shared`, the option that asks a read-write lock for a
 * reader's access. That needs a look at the source, since `(key, { shared } = {})` has a length of
 * 1.
 */
const takesShared = (operation: Operation<never>): boolean =>
  /^[^)]*,\s*\{[^}]*\bshared\b/.test(String(operation));

/**
 * Calls a function of the module. It gets the signal only if it declares a parameter for the signal
 * or for `shared`, since an optional second parameter may mean something else.
 */
const callModule = <Subject>(
  lock: OwnLock,
  operation: Operation<Subject>,
  subject: Subject,
  signal = new AbortController().signal,
): unknown =>
  Reflect.apply(
    operation,
    lock,
    takesSignal(operation) || takesShared(operation) ? [subject, signal] : [subject],
  );

export class ModuleAsker implements AskerDriver {
  readonly #lock: OwnLock;
  readonly #key: string;
  /** What `acquire` has returned. The module's other functions get it back. */
  #grant: unknown;
  readonly extend?: () => Promise<void>;
  /** The first detail of a grant that could not be read, such as `fencing=none`. */
  unreadable: string | undefined;
  /** Its `acquire` has looked at `shared`, so it is a read-write lock. */
  hasReadShared = false;
  readonly #isReader: boolean;

  constructor(lock: OwnLock, key: string, shared = false) {
    this.#isReader = shared;
    this.#lock = lock;
    this.#key = key;
    if (lock.extend) {
      this.extend = async () => {
        const answer = await lock.extend?.(this.#grant);
        // Only `false` and 0 are refusals, since many libraries return nothing on success. A Lua
        // script on Redis usually returns 0 if the key no longer has the holder's token.
        if (answer === false || answer === 0) throw new Error(`extend returned ${answer}`);
      };
    }
  }

  /** A module never asks for the lock by itself, so there is nothing to wait for. */
  async wantsLock(): Promise<void> {}

  /** `acquire` returns nothing, or throws, where the lock is refused. */
  async acquire(cancel?: AbortSignal): Promise<DriverGrant | DriverRefusal> {
    try {
      this.#grant = await callModule(
        this.#lock,
        this.#lock.acquire,
        this.#key,
        this.#withShared(cancel),
      );
    } catch (error) {
      return { refused: messageOf(error) };
    }
    if (this.#grant === undefined || this.#grant === null || this.#grant === false) {
      return { refused: '`acquire` returned no grant' };
    }
    // The module's optional `tell` describes a grant. `lost` is a signal that aborts if the lock is
    // lost.
    const { token, fencing, validity, lost } = this.#lock.tell?.(this.#grant) ?? {};
    const fencingToken = fencing === undefined ? undefined : parseFencingToken(String(fencing));
    if (fencing !== undefined && fencingToken === undefined) {
      this.unreadable ??= `fencing=${fencing}`;
    }
    return {
      // A module that ignores `shared` has granted an exclusive lock.
      ...(this.#isReader && this.hasReadShared && { shared: true }),
      ...(token !== undefined && { token }),
      ...(fencingToken !== undefined && { fencing: fencingToken }),
      ...(validity !== undefined && { validity }),
      // `program` marks the holder as the user's code. A module never leaves by itself, but the
      // test's loop leaves when `lost` aborts.
      ...(lost && { holder: { program: true, leaveSignal: lost, hasLeft: async () => false } }),
    };
  }

  /**
   * The second argument of `acquire` is both the signal and the options. Its getter `shared` notes
   * whether the module reads it.
   */
  #withShared(cancel = new AbortController().signal): AbortSignal {
    const get = (): boolean => {
      this.hasReadShared = true;
      return this.#isReader;
    };
    return Object.defineProperty(cancel, 'shared', { get, configurable: true });
  }

  /** A release that throws because it was cancelled is repeated without the cancellation. */
  async release(cancel?: AbortSignal): Promise<'released'> {
    const lock = this.#lock;
    const grant = this.#grant;
    try {
      await callModule(lock, lock.release, grant, cancel);
    } catch (error) {
      if (!cancel?.aborted || !takesSignal(lock.release)) throw error;
      await callModule(lock, lock.release, grant);
    }
    return 'released';
  }
}
