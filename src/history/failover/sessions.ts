/** Follows the sessions of the instances, and the ephemeral keys that belong to them. */

import type { HistoryEvent } from '../../model/event.ts';
import type { EphemeralKey, Session } from '../../model/stored/session.ts';
import type { Millis, Nanos } from '../../model/time.ts';
import { LONGEST_AWAITED_SESSION } from '../../model/tolerances.ts';
import { type Moment, NEVER } from '../time-span.ts';
import type { Traffic } from '../traffic.ts';
import type { Sighting } from './sightings.ts';

export interface OwnedKey extends EphemeralKey {
  readonly instance: string;
  readonly timeout: Millis | undefined;
}

export const sessionTimeoutsIn = (traffic: Traffic): Millis[] =>
  traffic.all.flatMap(({ reply }) => reply?.session?.timeout ?? []);

/** The timeout of the longest session whose end the test can wait for, or else 0. */
export const longestSessionIn = (traffic: Traffic): Millis =>
  sessionTimeoutsIn(traffic)
    .filter((timeout) => timeout <= LONGEST_AWAITED_SESSION)
    .reduce((longest, timeout) => Math.max(longest, timeout), 0);

/** Keys of the same depth may be renamed ones, as `/shards/asia/*` and `/shards/europe/*` are. */
export const sightingOfEphemeral = ({ family }: EphemeralKey): Sighting => ({
  kind: 'ephemeral',
  id: `ephemeral ${family}`,
  group: `ephemeral at depth ${family.split('/').length}`,
  family: 0,
  key: family,
});

interface Reading extends Moment {
  readonly keys: readonly OwnedKey[];
  /** The sessions that have a key, including those of dead processes. */
  readonly sessions: readonly string[];
}

export class Sessions {
  /** By id. */
  readonly #sessions = new Map<string, Session & { readonly instance: string }>();
  readonly #readings: Reading[] = [];
  #keys: readonly EphemeralKey[] = [];

  see(event: HistoryEvent, line: number): void {
    if (event.type === 'reply' && event.session) {
      this.#sessions.set(event.session.id, { ...event.session, instance: event.by });
    }
    if (event.type === 'death') this.#forget(event.contender);
    if (event.type === 'rerun') this.#forget(event.writer);
    if (event.type !== 'ephemeral') return;
    this.#keys = event.keys;
    this.#readings.push({
      at: event.at,
      line,
      keys: this.keys,
      sessions: event.keys.map(({ session }) => session),
    });
  }

  /** The key of a dead process stays until its session expires, but is no credit to its successor. */
  #forget(deadInstance: string): void {
    for (const [id, { instance }] of this.#sessions) {
      if (instance === deadInstance) this.#sessions.delete(id);
    }
  }

  /** The keys that the living instances have now. */
  get keys(): OwnedKey[] {
    return this.#keys.flatMap((keys) => {
      const session = this.#sessions.get(keys.session);
      return session ? { ...keys, instance: session.instance, timeout: session.timeout } : [];
    });
  }

  /** @param since only the keys that have existed since then count */
  keysOf(instance: string, since: Nanos = NEVER): Sighting[] {
    return this.keys
      .filter((keys) => keys.instance === instance && keys.since <= since)
      .map(sightingOfEphemeral);
  }

  keysAt(at: Nanos): readonly OwnedKey[] {
    return this.#readings.findLast((reading) => reading.at <= at)?.keys ?? [];
  }

  /** When the test first found that this session had no key any more. */
  endOf(session: string, after: Nanos): Nanos | undefined {
    return this.#readings.find(({ at, sessions }) => at > after && !sessions.includes(session))?.at;
  }

  /** In a queue, the oldest key is the one that has the lock. */
  oldestAt(family: string | undefined, at: Nanos): OwnedKey | undefined {
    return this.keysAt(at).find((one) => one.family === family);
  }

  /** When the test last found that the instance no longer had a key of this family. */
  lossOf(instance: string, family: string | undefined, until: Nanos): Moment | undefined {
    const readings = this.#readings.filter(({ at }) => at <= until);
    const lastWithKey = readings.findLastIndex(({ keys }) =>
      keys.some((one) => one.instance === instance && one.family === family),
    );
    return lastWithKey < 0 ? undefined : readings[lastWithKey + 1];
  }
}
