/** What the locks share. Each server has a file of its own, and wallet.mts chooses one. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Returns the holder's fencing token, which comes from the lock's server. */
export type GetToken = () => Promise<number>;

/** Waits for the lock of a wallet, does the work, and releases the lock. */
export type WithLock = <T>(id: number, work: (getToken: GetToken) => Promise<T>) => Promise<T>;

export const noToken: GetToken = () => Promise.reject(new Error('This lock has no fencing token'));

export const noLock: WithLock = (_id, work) => work(noToken);

export const logError = (error: Error) => console.error(error.message);

/** Repeats an attempt to take a lock for ten seconds, and returns its first truthy result. */
export async function untilGranted<T>(attempt: () => Promise<T | false>): Promise<T> {
  const deadline = performance.now() + 10_000;
  while (performance.now() < deadline) {
    const grant = await attempt();
    if (grant) return grant;
    await sleep(100);
  }
  throw new Error('The wallet is still locked');
}
