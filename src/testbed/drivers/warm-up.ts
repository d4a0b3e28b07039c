/**
 * Warms up a custom lock, so that its connections are open and its libraries are loaded when the
 * scenario begins.
 */

import { MUTEX } from '../../model/contract.ts';
import type { CustomLockAssignment } from '../../model/custom-lock.ts';
import { pause, within } from '../../model/deadline.ts';
import { askersOf } from '../../model/scenario.ts';
import type { Clock, Millis } from '../../model/time.ts';
import { millisToNanos } from '../../model/time.ts';
import { READINESS_LIMIT } from '../../servers/kinds/other/readiness.ts';
import { type ContenderContext, isVisibleOnServers } from './contender-context.ts';
import { type AskerDriver, EndedError, type LockDriver } from './driver.ts';
import type { KeyLookup } from './key-lookup.ts';
import { oneAtATime } from './one-at-a-time.ts';

/** It is generous, since all contenders acquire the same lock, one after the other. */
const WARM_UP_LIMIT: Millis = 50_000;
const WARM_UP_RETRY: Millis = 100;
/** The preflight refuses a lock that keeps a released key for longer. */
const COOLDOWN_LIMIT: Millis = 5_000;
const COOLDOWN_INTERVAL: Millis = 20;

/** The warm-up is skipped where it would change the run. */
export const skipsWarmUp = (
  { name, workload }: ContenderContext,
  lock: CustomLockAssignment,
): boolean => {
  const { oncePer, leader } = workload.contract ?? MUTEX;
  return Boolean(
    // It would use up the work that is due once in each period.
    oncePer ||
      // An elected leader, or a lock that its release does not free, would keep the others out.
      leader ||
      lock.traits?.keepsLock ||
      // This contender locks another name, which must not be used before the scenario does.
      workload.roles?.[name]?.otherName ||
      // It starts during a fault, and its first attempt is what the scenario tests.
      workload.roles?.[name]?.connects === 'late' ||
      // The scenario asks for a cold start. If the test cannot read the servers, the lock is warmed
      // up anyway, since only a grant shows that they are ready.
      (workload.cold && isVisibleOnServers(lock)),
  );
};

/**
 * Other code looks for these words in a run's failure, to recognise an instance that has hung in
 * its warm-up.
 */
export const FIRST_ACQUIRE = 'acquiring its lock for the first time';

/** Acquires the lock and releases it. Resolves to false if the lock was refused. */
const acquireOnce = async (driver: AskerDriver, name: string): Promise<boolean> => {
  const outcome = await within(WARM_UP_LIMIT, `${name} ${FIRST_ACQUIRE}`, driver.acquire());
  if ('refused' in outcome) return false;
  await within(WARM_UP_LIMIT, `${name} releasing its lock`, driver.release());
  return true;
};

const warmUpAskers = async (
  driver: LockDriver,
  askers: readonly string[],
  warmUp: typeof acquireOnce,
  serversMayBeStarting: () => boolean,
): Promise<void> => {
  for (const [index, name] of askers.entries()) {
    while (!(await warmUp(driver.asker(index + 1), name)) && serversMayBeStarting()) {
      await pause(WARM_UP_RETRY);
    }
  }
};

/**
 * Starts a driver, and warms up each of its askers. The contenders take turns, through a mutex in
 * the file system. A program may end when it is refused the lock, and is then started again.
 */
export const startWarm = async (
  start: () => Promise<LockDriver>,
  contender: ContenderContext,
  lock: CustomLockAssignment,
  clock: Clock,
): Promise<LockDriver> => {
  const { name, workload, history } = contender;
  // If the test cannot read the servers, only a grant shows that they are ready. Until `readyBy`,
  // each refusal or error is then followed by another attempt.
  const readyBy = clock.now() + millisToNanos(READINESS_LIMIT);
  const serversMayBeStarting = (): boolean => !isVisibleOnServers(lock) && clock.now() < readyBy;
  const warmUp: typeof acquireOnce = async (asker, askerName) => {
    await asker.wantsLock(AbortSignal.timeout(WARM_UP_LIMIT));
    if (skipsWarmUp(contender, lock)) return true;
    return oneAtATime(`${history}.warm-up`, () => acquireOnce(asker, askerName));
  };
  const askers = askersOf(workload, name);
  for (;;) {
    let driver: LockDriver | undefined;
    try {
      driver = await start();
      await warmUpAskers(driver, askers, warmUp, serversMayBeStarting);
      return driver;
    } catch (error) {
      await driver?.[Symbol.asyncDispose]();
      if (serversMayBeStarting()) await pause(WARM_UP_RETRY);
      else if (!(error instanceof EndedError && error.wasAcquiring)) throw error;
    }
  }
};

/**
 * A lock may keep its key for a while after a release. The key of a warm-up must not refuse the
 * first attempt of the scenario. So this waits until the values that the key has now are gone.
 */
export const awaitFreedKey = async (
  lookup: KeyLookup,
  key: string,
  clock: Clock,
): Promise<void> => {
  const heldTokens = async (): Promise<string[]> =>
    (await lookup.find(key)).held.map(({ token }) => token);
  let remainingTokens = await heldTokens();
  for (
    const end = clock.now() + millisToNanos(COOLDOWN_LIMIT);
    remainingTokens.length > 0 && clock.now() < end;
  ) {
    await pause(COOLDOWN_INTERVAL);
    remainingTokens = (await heldTokens()).filter((token) => remainingTokens.includes(token));
  }
};
