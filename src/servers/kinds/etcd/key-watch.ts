/**
 * The watch on etcd.
 *
 * It opens a watch stream on all members at once, and takes each revision from the member that is
 * first to report it. So a member that is dead, paused or cut off leaves no gap. While no member
 * has its stream open, the history says that the watch is off.
 */
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { fromBase64, toBase64 } from '../../../model/base64.ts';
import { abortedAfter, pause } from '../../../model/deadline.ts';
import { sendRequest } from '../../../model/http.ts';
import type { ChangeKind } from '../../../model/stored/conversation.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import type { Attributed } from '../../links/proxy/attribution.ts';
import { keepAttached } from '../../links/proxy/keep-attached.ts';
import { type LockPlace, lockPlaceOf } from '../../links/proxy/lock-place.ts';
import type { KeyWatch, KindContext } from '../../links/proxy/protocol.ts';
import { inHex } from './calls.ts';
import type { EtcdWrites } from './writes.ts';

const CATCH_UP_POLL_INTERVAL: Millis = 5;
const LIST_LIMIT: Millis = 1_000;
/** etcd's notation for the range of all keys. Its JSON API has keys and values in base64. */
const EVERY_KEY = { key: toBase64('\0'), range_end: toBase64('\0') };

interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly lease?: string;
  /**
   * The revision of the key's last change. etcd numbers all changes of a cluster in one sequence.
   */
  readonly mod_revision: string;
}

interface Listing {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly KeyValue[];
}

interface WatchMessage {
  readonly result?: {
    readonly canceled?: true;
    readonly events?: readonly { readonly type?: 'DELETE'; readonly kv: KeyValue }[];
  };
}

/** The id of the key's lease, or 0 if it has none. */
const leaseOf = ({ lease = '0' }: KeyValue): bigint => BigInt(lease);

/** The gateway sends the messages of a stream as one JSON value on each line. */
const messagesOf = async function* (response: IncomingMessage): AsyncGenerator<WatchMessage> {
  let rest = '';
  for await (const chunk of response.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) yield JSON.parse(line);
  }
};

const apiOf = ({ host, port }: Address): string => `http://${host}:${port}/v3`;

/**
 * Notices when a member shuts down. In an orderly shutdown it closes its idle connections, and then
 * waits seconds for open streams. The watch's stream must not delay the shutdown, so we keep an
 * idle connection, whose end tells us to close the stream.
 * @returns a signal that aborts when the member closes that connection
 */
const shutdownOf = ({ host, port }: Address): Disposable & { readonly signal: AbortSignal } => {
  const shutdown = new AbortController();
  const idle = connect({ host, port }).on('error', () => {}); // `close` follows every error
  idle.on('close', () => shutdown.abort()).resume();
  idle.write('GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n');
  return { signal: shutdown.signal, [Symbol.dispose]: () => void idle.destroy() };
};

export class EtcdWatch implements KeyWatch {
  readonly attached: Promise<void>;
  readonly #context: KindContext;
  readonly #writes: EtcdWrites;
  readonly #members: readonly Address[];
  readonly #closed = new AbortController();
  /** The present keys, by their name in base64. */
  readonly #entries = new Map<string, KeyValue>();
  /** The last revision that was reported. Undefined while the watch is off. */
  #revision: bigint | undefined;
  /** The number of members whose stream is open, or is being opened. */
  #streamCount = 0;

  constructor(context: KindContext, writes: EtcdWrites) {
    this.#context = context;
    this.#writes = writes;
    this.#members = context.servers.flatMap(({ admin }) => admin ?? []);
    const attempts = this.#members.map((member) =>
      keepAttached(this.#closed.signal, (onAttached) => this.#watch(member, onAttached)),
    );
    this.attached = Promise.all(attempts).then(() => {});
  }

  /**
   * Lists all keys, oldest first. The read is linearizable, so it never returns an outdated state.
   */
  async #list(member: Address): Promise<Listing> {
    const body = { ...EVERY_KEY, sort_target: 'CREATE', sort_order: 'ASCEND' };
    const response = await sendRequest(`${apiOf(member)}/kv/range`, {
      method: 'POST',
      body,
      signal: abortedAfter(LIST_LIMIT, this.#closed.signal),
    });
    const listing = (await json(response)) as Listing;
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
    return listing;
  }

  async #watch(member: Address, onAttached: () => void): Promise<void> {
    const listing = await this.#list(member);
    // The first stream turns the watch on. A later one goes on from what has been reported.
    const reportedUpTo = this.#revision ?? this.#turnOn(listing);
    const body = { create_request: { ...EVERY_KEY, start_revision: String(reportedUpTo + 1n) } };
    using shutdown = shutdownOf(member);
    const signal = AbortSignal.any([shutdown.signal, this.#closed.signal]);
    this.#streamCount += 1;
    try {
      const response = await sendRequest(`${apiOf(member)}/watch`, {
        method: 'POST',
        body,
        signal,
      });
      for await (const { result } of messagesOf(response)) {
        if (!result || result.canceled) return;
        onAttached();
        // Skip what another member has reported. `#revision` is read once for the whole message,
        // because the events of one transaction share a revision.
        const reported = this.#revision ?? 0n;
        for (const { type, kv } of result.events ?? []) {
          if (BigInt(kv.mod_revision) > reported) this.#onEvent(kv, type === 'DELETE');
        }
      }
    } finally {
      this.#streamCount -= 1;
      if (this.#streamCount === 0) this.#turnOff();
    }
  }

  /** Turns the watch on, reports the existing keys, and returns their revision. */
  #turnOn({ header, kvs = [] }: Listing): bigint {
    this.#context.write({ type: 'watch', state: 'on' });
    for (const entry of kvs) {
      this.#entries.set(entry.key, entry);
      this.#writeChangeLine(entry, 'created', {}); // its author is unknown
    }
    this.#revision = BigInt(header.revision);
    return this.#revision;
  }

  #turnOff(): void {
    this.#writes.attribution.flush(); // writes the changes that still wait for their author
    this.#entries.clear();
    this.#revision = undefined;
    this.#context.write({ type: 'watch', state: 'off' });
  }

  /**
   * The lock to which a key belongs, if any. Waiters queue by creating keys such as
   * `orders/<lease id>`, with the id in decimal or hexadecimal.
   */
  #placeOf(entry: KeyValue): LockPlace | undefined {
    const key = fromBase64(entry.key);
    const isQueued =
      entry.lease !== undefined &&
      [entry.lease, inHex(leaseOf(entry))].some((lease) => key.endsWith(`/${lease}`));
    return lockPlaceOf(this.#context.keys, key, isQueued);
  }

  #onEvent(event: KeyValue, isRemoval: boolean): void {
    const revision = BigInt(event.mod_revision);
    const before = this.#entries.get(event.key);
    // The event of a removal has no value or lease, so the key's last state is used.
    const entry = isRemoval ? before : event;
    this.#revision = revision;
    if (isRemoval) this.#entries.delete(event.key);
    else this.#entries.set(event.key, event);
    if (!entry || !this.#placeOf(entry)) return;
    const key = fromBase64(event.key);
    const lease = leaseOf(entry);
    const mayBeExpiry = (at: Millis): boolean =>
      isRemoval && this.#writes.mayHaveExpired(lease, at);
    const change = {
      subject: `${isRemoval} ${key}`,
      after: revision - 1n,
      key,
      isRemoval,
      revision,
      lease,
      mayBeExpiry,
    };
    this.#writes.attribution.report(change, ({ author, isUnprompted }) => {
      const isSame = before?.value === entry.value && before?.lease === entry.lease;
      const kindOfUpdate = isSame ? 'renewed' : 'overwritten';
      const kindOfPut = before ? kindOfUpdate : 'created';
      const kindOfRemoval = isUnprompted && lease !== 0n ? 'expired' : 'deleted';
      this.#writeChangeLine(entry, isRemoval ? kindOfRemoval : kindOfPut, author);
    });
  }

  #writeChangeLine(entry: KeyValue, what: ChangeKind, author: Attributed<never>['author']): void {
    const place = this.#placeOf(entry);
    if (!place) return;
    const exists = what !== 'deleted' && what !== 'expired';
    // A value is left out if it may be the user's data. etcd's own lock service stores no value, so
    // the lease identifies the owner.
    const value =
      exists && this.#context.keys.showsValueOf(place.key)
        ? fromBase64(entry.value ?? '') || entry.lease
        : undefined;
    const ttl = exists ? this.#writes.ttlOf(leaseOf(entry)) : undefined;
    const lifetime = {
      ...(ttl !== undefined && { ttl }),
      ...(entry.lease !== undefined && { ephemeral: true as const }),
    };
    this.#context.write({
      type: 'change',
      ...place,
      what,
      ...author,
      ...(value !== undefined && { value }),
      ...lifetime,
    });
  }

  async caughtUp(): Promise<void> {
    const { header } = await Promise.any(this.#members.map((member) => this.#list(member)));
    while (this.#revision !== undefined && this.#revision < BigInt(header.revision)) {
      await pause(CATCH_UP_POLL_INTERVAL, this.#closed.signal);
    }
    this.#writes.attribution.flush();
  }

  close(): void {
    this.#closed.abort();
  }
}
