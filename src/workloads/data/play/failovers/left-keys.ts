/**
 * Watches the keys of Redis that a request usually releases, or gives an expiry, before it ends. If a
 * failover comes in between, such a key may stay for ever, and keep all later requests out.
 */

import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { KeyChange } from '../../../../model/table-changes.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

/** The script of a lock may name a second key for its token. Those of job queues name many more. */
const MOST_KEYS_OF_LOCK = 2;

const firstKeysOf = (places: readonly CallQuery[]): string[] =>
  places.flatMap(({ touches = [] }) => touches[0] ?? []);

/** The families of the keys that this request locks, and of those that it gives an expiry. */
const passingKeysOf = ({ requests, sqlServers = [] }: CallProfile) => {
  const places = requests.filter(
    ({ node, worker, isQueue }) => !sqlServers.includes(node) && !worker && !isQueue,
  );
  return {
    ofLocks: firstKeysOf(
      places.filter(
        ({ role, touches = [] }) => role === 'lock' && touches.length <= MOST_KEYS_OF_LOCK,
      ),
    ),
    withExpiry: firstKeysOf(places.filter(({ shape }) => /^P?EXPIRE/.test(shape))),
  };
};

/**
 * Whether the value has a time that is still to come, in seconds or milliseconds since 1970. Some
 * locks store their end in that way, and let the next request take over after it.
 */
export const namesLaterTime = (value: string, now: number): boolean =>
  (value.match(/(?<!\d)\d{10}(?:\d{3})?(?!\d)/g) ?? []).some((digits) => {
    const time = Number(digits.padEnd(13, '0'));
    return time > now && time < now + 7 * 24 * 3_600_000;
  });

const isIn = (families: readonly string[], { key }: KeyChange): boolean =>
  families.includes(keyFamilyOf({ keys: [key] }));

export class LeftKeys {
  readonly #bed: DataBed;
  readonly #families: ReturnType<typeof passingKeysOf>;
  /** Undefined if the request has no such key. */
  #start: { readonly saved: SavedData; readonly read: () => Promise<KeyChange[]> } | undefined;

  constructor(bed: DataBed, profile: CallProfile) {
    this.#bed = bed;
    this.#families = passingKeysOf(profile);
  }

  /** Call it before the request. Without that, no key counts as left. */
  async watch(): Promise<void> {
    const { stores } = this.#bed;
    if (Object.values(this.#families).flat().length === 0) return;
    this.#start = { saved: await stores.saveKeys(), read: await stores.watchKeys() };
  }

  async #left(): Promise<KeyChange[]> {
    return ((await this.#start?.read()) ?? []).filter(({ after }) => after !== undefined);
  }

  async #locks(): Promise<KeyChange[]> {
    return (await this.#left()).filter((key) => !key.before && isIn(this.#families.ofLocks, key));
  }

  /** The locks that are still taken, and have no time to live. */
  async lastingLocks(): Promise<KeyChange[]> {
    return (await this.#locks()).filter(({ after }) => after?.ttl === undefined);
  }

  /** The keys that usually get a time to live, and have none now. */
  async withoutExpiry(): Promise<string[]> {
    return (await this.#left())
      .filter((key) => key.after?.ttl === undefined && isIn(this.#families.withExpiry, key))
      .filter(({ before }) => before === undefined || before.ttl !== undefined)
      .map(({ key }) => key);
  }

  /** A lock may rightly block until its time is over. Deleting it spares the trial that wait. */
  async expireLocks(): Promise<void> {
    const locks = await this.#locks();
    await this.remove(locks.flatMap(({ key, after }) => (after?.ttl === undefined ? [] : key)));
  }

  async remove(keys: readonly string[]): Promise<void> {
    if (!this.#start || keys.length === 0) return;
    await this.#bed.stores.restoreKeys(this.#start.saved, (key) => keys.includes(key));
  }
}
