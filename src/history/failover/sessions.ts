/** Follows the sessions of the instances, and the ephemeral keys that belong to them. */

import type { EventOf, HistoryEvent } from '../../model/event.ts';
import type { EphemeralKeys, Session } from '../../model/session.ts';
import type { Millis, Nanos } from '../../model/time.ts';
import { LONGEST_AWAITED_SESSION } from '../../model/tolerances.ts';
import type { Moment } from '../time-span.ts';
import type { Traffic } from '../traffic.ts';
import type { Sighting } from './sightings.ts';

export interface OwnedKeys extends EphemeralKeys {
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

export const sightingOfKeys = ({ family }: EphemeralKeys): Sighting => ({
  kind: 'ephemeral',
  id: `ephemeral ${family}`,
  group: 'ephemeral',
  key: family,
});

export class Sessions {
  /** The keys that have disappeared while their instances lived. */
  readonly losses: (OwnedKeys & Moment)[] = [];
  /** By id. */
  readonly #sessions = new Map<string, Session & { readonly instance: string }>();
  #keys: readonly EphemeralKeys[] = [];

  see(event: HistoryEvent, line: number): void {
    if (event.type === 'ephemeral') this.#seeKeys(event, line);
    if (event.type === 'reply' && event.session) {
      this.#sessions.set(event.session.id, { ...event.session, instance: event.by });
    }
    if (event.type !== 'death' && event.type !== 'rerun') return;
    // The key of a dead process stays until its session expires, but is no credit to its successor.
    const ended = event.type === 'death' ? event.contender : event.writer;
    for (const [id, { instance }] of this.#sessions) {
      if (instance === ended) this.#sessions.delete(id);
    }
  }

  #seeKeys({ keys, at }: EventOf<'ephemeral'>, line: number): void {
    const isGone = ({ family, session }: OwnedKeys): boolean =>
      !keys.some((other) => other.family === family && other.session === session);
    this.losses.push(...this.keys.filter(isGone).map((lost) => ({ ...lost, at, line })));
    this.#keys = keys;
  }

  /** The keys that the living instances have now. */
  get keys(): OwnedKeys[] {
    return this.#keys.flatMap((keys) => {
      const session = this.#sessions.get(keys.session);
      return session ? { ...keys, instance: session.instance, timeout: session.timeout } : [];
    });
  }

  /** @param since only the keys that have existed since then count */
  keysOf(instance: string, since: Nanos = Number.POSITIVE_INFINITY): Sighting[] {
    return this.keys
      .filter((keys) => keys.instance === instance && keys.since <= since)
      .map(sightingOfKeys);
  }
}
