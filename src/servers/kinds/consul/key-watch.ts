/**
 * The watch on Consul. It records which session holds each of the lock's keys.
 *
 * It keeps a blocking read open on every server, and compares successive readings. Such a read
 * returns states, not events, so it may skip a lock that was taken and released in between.
 * `ConsulWrites` knows the clients' queries, and tells when that may have happened. The watch then
 * records that it went off and on again, so that nothing is concluded from the gap.
 */
import { text } from 'node:stream/consumers';
import { abortedAfter } from '../../../model/deadline.ts';
import { sendRequest } from '../../../model/http.ts';
import type { Millis } from '../../../model/time.ts';
import type { Attributed } from '../../links/proxy/attribution.ts';
import { keepAttached } from '../../links/proxy/keep-attached.ts';
import { type LockPlace, lockPlaceOf } from '../../links/proxy/lock-place.ts';
import type { KeyWatch, KindContext } from '../../links/proxy/protocol.ts';
import { pathOfKey } from './key-path.ts';
import { type ConsulWrites, reportedUpTo } from './writes.ts';

const LIST_LIMIT: Millis = 1_000;

interface KeyValue {
  readonly Key: string;
  readonly Session?: string;
  /** Changes if the key is deleted and created again. */
  readonly CreateIndex: number;
  /** Grows each time that a session other than the holder acquires the key. */
  readonly LockIndex: number;
}

interface Reading {
  /** Consul's version number of this state. A later state has a higher one. */
  readonly index: number;
  readonly entries: readonly KeyValue[];
}

interface Holder extends KeyValue {
  readonly Session: string;
  /**
   * The earliest time at which it can have acquired the key. It is 0 until the query that acquired
   * the key is identified.
   */
  since: Millis;
}

/** Whether the session still has the key, and has not lost and regained it in between. */
const hasKeptKey = (holder: Holder, entry: KeyValue | undefined): boolean =>
  holder.Session === entry?.Session &&
  holder.CreateIndex === entry.CreateIndex &&
  holder.LockIndex >= entry.LockIndex;

export class ConsulWatch implements KeyWatch {
  readonly attached: Promise<void>;
  readonly #context: KindContext;
  readonly #writes: ConsulWrites;
  readonly #urls: readonly string[];
  readonly #closed = new AbortController();
  readonly #holders = new Map<string, Holder>();
  /** The index of the last state that was reported. Undefined while the watch is off. */
  #reportedIndex: number | undefined;
  /** The number of servers that are being queried. The watch is off when none is. */
  #watchedServerCount = 0;

  constructor(context: KindContext, writes: ConsulWrites) {
    this.#context = context;
    this.#writes = writes;
    const { exact, patterns } = context.keys;
    // One known key is watched by its prefix. Otherwise all keys are read, and filtered here.
    const path = pathOfKey(exact.length === 1 && patterns.length === 0 ? exact.join() : '');
    this.#urls = context.servers.flatMap(({ admin }) =>
      admin ? [`http://${admin.host}:${admin.port}/v1/${path}?recurse`] : [],
    );
    const attempts = this.#urls.map((url) =>
      keepAttached(this.#closed.signal, (onAttached) => this.#watch(url, onAttached)),
    );
    this.attached = Promise.all(attempts).then(() => {});
  }

  async #fetchReading(url: string, signal: AbortSignal): Promise<Reading> {
    const response = await sendRequest(url, { method: 'GET', signal });
    const body = await text(response);
    const index = Number(response.headers['x-consul-index']);
    // 404 means that there is no such key yet.
    if (![200, 404].includes(response.statusCode ?? 0) || !(index > 0)) {
      throw new Error(`status ${response.statusCode}`);
    }
    const entries: readonly KeyValue[] = response.statusCode === 200 ? JSON.parse(body) : [];
    return { index, entries: entries.filter(({ Key }) => this.#isWatched(Key)) };
  }

  /**
   * Reads the keys with `consistent`, so that the leader answers and the state is not an old one.
   */
  #readFromLeader(url: string): Promise<Reading> {
    return this.#fetchReading(`${url}&consistent`, abortedAfter(LIST_LIMIT, this.#closed.signal));
  }

  async #watch(url: string, onAttached: () => void): Promise<void> {
    let reading = await this.#readFromLeader(url);
    this.#watchedServerCount += 1;
    try {
      for (;;) {
        this.#onReading(reading);
        onAttached();
        // Blocks until there is a later state. `stale` lets a follower answer by itself.
        reading = await this.#fetchReading(
          `${url}&stale&index=${this.#reportedIndex}`,
          this.#closed.signal,
        );
      }
    } finally {
      this.#watchedServerCount -= 1;
      if (this.#watchedServerCount === 0) this.#turnOff();
    }
  }

  /** The lock to which a key belongs, if any. Consul's locks keep no queue of waiters. */
  #placeOf(key: string): LockPlace | undefined {
    return lockPlaceOf(this.#context.keys, key, /* isQueued */ false);
  }

  #isWatched = (key: string): boolean => this.#placeOf(key) !== undefined;

  #onReading({ index, entries }: Reading): void {
    if (index <= (this.#reportedIndex ?? 0)) return; // another server has reported this state already
    const byKey = new Map(entries.map((entry) => [entry.Key, entry]));
    // Turning the watch off marks the gap. This reading then turns it on again, as a first one.
    if (this.#writes.mayHaveMissed(this.#isWatched, (key) => byKey.get(key)?.Session)) {
      this.#turnOff();
    }
    const isFirstReading = this.#reportedIndex === undefined;
    this.#reportedIndex = index;
    if (isFirstReading) this.#context.write({ type: 'watch', state: 'on' });
    for (const [key, holder] of this.#holders) {
      if (hasKeptKey(holder, byKey.get(key))) continue;
      this.#holders.delete(key);
      this.#attributeAndWrite(holder, 'lost');
    }
    for (const { Session, ...entry } of entries) {
      if (Session === undefined || this.#holders.has(entry.Key)) continue;
      const holder = { ...entry, Session, since: 0 };
      this.#holders.set(entry.Key, holder);
      // Nobody knows which query acquired a key that was held before the watch began, so its line
      // has no author.
      if (isFirstReading) this.#writeChangeLine(holder, 'created', {});
      else this.#attributeAndWrite(holder, 'acquired');
    }
  }

  #turnOff(): void {
    this.#writes.attribution.flush(); // writes the changes that still wait for their author
    this.#holders.clear();
    if (this.#reportedIndex !== undefined) this.#context.write({ type: 'watch', state: 'off' });
    this.#reportedIndex = undefined;
  }

  #attributeAndWrite(holder: Holder, event: 'acquired' | 'lost'): void {
    const isRemoval = event === 'lost';
    const { Key: key, Session: session } = holder;
    const change = {
      subject: `${isRemoval} ${key}`,
      after: reportedUpTo(),
      key,
      session,
      isRemoval,
      // This is a getter because a loss may be reported before the callback below has set `since`
      // for the acquire.
      get since() {
        return holder.since;
      },
      mayBeExpiry: (at: Millis) => isRemoval && this.#writes.mayHaveExpired(session, at),
    };
    this.#writes.attribution.report(change, ({ author, suspects, isUnprompted }) => {
      // When the author's query is known, it is the only suspect. The session cannot have had the
      // key before the proxy passed that query on.
      if (author.request !== undefined) holder.since = suspects[0]?.query.passedAt ?? 0;
      const removal = isUnprompted ? 'expired' : 'deleted';
      this.#writeChangeLine(holder, isRemoval ? removal : 'created', author);
    });
  }

  #writeChangeLine(
    { Key, Session }: Holder,
    what: 'created' | 'deleted' | 'expired',
    author: Attributed<never>['author'],
  ): void {
    const place = this.#placeOf(Key);
    if (place) {
      this.#context.write({
        type: 'change',
        ...place,
        what,
        ...author,
        ...(what === 'created' && { value: Session }),
        ephemeral: true,
      });
    }
  }

  async caughtUp(): Promise<void> {
    const reading = await Promise.any(this.#urls.map((url) => this.#readFromLeader(url)));
    if (this.#reportedIndex !== undefined) this.#onReading(reading);
    this.#writes.attribution.flush();
  }

  close(): void {
    this.#closed.abort();
  }
}
