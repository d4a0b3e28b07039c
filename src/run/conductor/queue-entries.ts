/**
 * Works out which entry in a lock's queue belongs to which waiting contender. A fair lock stores an
 * entry for each waiter on its server, such as a sequential znode in ZooKeeper. If a waiter is
 * killed, its entry may stay and block everybody behind it. Knowing the owners lets the report name
 * that entry.
 */

import { pause } from '../../model/deadline.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { endedIncarnation, incarnationOf } from '../../model/incarnation.ts';
import type { QueueEntry } from '../../model/stored/conductor-lines.ts';
import type { Millis } from '../../model/time.ts';
import type { Cluster } from '../../servers/cluster.ts';

const INTERVAL: Millis = 20;
/**
 * How many times the entry of a new waiter is looked for. The search can be short, because the
 * waiter's first query writes the entry.
 */
const MOST_LOOKS = 50;

interface Waiter {
  readonly contender: string;
  /** 0 when its entry was found or the search was given up. */
  looksLeft: number;
  entries: readonly QueueEntry[];
}

export class QueueEntries {
  readonly #cluster: Cluster;
  /** The lock's own key. It belongs to the holder, so it is not an entry of the queue. */
  readonly #key: string;
  /** All entries seen so far, by server and name. */
  readonly #known = new Set<string>();
  /**
   * The contenders that want the lock and do not hold it. The key is the incarnation, which tells a
   * restarted process from its predecessor of the same name.
   */
  readonly #waiters = new Map<string, Waiter>();
  readonly #entriesOfDead: QueueEntry[] = [];
  #search: Promise<void> | undefined;

  constructor(cluster: Cluster, key: string) {
    this.#cluster = cluster;
    this.#key = key;
  }

  /** Call with every line of the history. */
  onEvent(event: HistoryEvent): void {
    if (
      event.type === 'invoke' &&
      event.f === 'acquire' &&
      !this.#waiters.has(incarnationOf(event))
    ) {
      this.#waiters.set(incarnationOf(event), {
        contender: event.writer,
        looksLeft: MOST_LOOKS,
        entries: [],
      });
      this.#search ??= this.#findEntries().finally(() => {
        this.#search = undefined;
      });
    }
    if (event.type === 'enter') this.#waiters.delete(incarnationOf(event));
    if (event.type === 'death') {
      this.#entriesOfDead.push(...(this.#waiters.get(endedIncarnation(event))?.entries ?? []));
      this.#waiters.delete(endedIncarnation(event));
    }
  }

  /** Resolves when no search for an entry is under way. */
  async settled(): Promise<void> {
    await this.#search;
  }

  /** The entries of dead contenders that are still there. */
  async entriesLeftBehind(): Promise<readonly QueueEntry[]> {
    if (this.#entriesOfDead.length === 0) return [];
    const presentIds = new Set((await this.#read()).map(idOf));
    return this.#entriesOfDead.filter((entry) => presentIds.has(idOf(entry)));
  }

  /**
   * An entry that appears while a single contender joins belongs to that contender. If several join
   * at once, their entries cannot be told apart.
   */
  async #findEntries(): Promise<void> {
    const arriving = (): Waiter[] =>
      [...this.#waiters.values()].filter(({ looksLeft }) => looksLeft > 0);
    while (arriving().length > 0) {
      const arrivingBeforeRead = arriving();
      const newEntries = (await this.#read()).filter((entry) => !this.#known.has(idOf(entry)));
      for (const entry of newEntries) this.#known.add(idOf(entry));
      const [waiter] = arrivingBeforeRead;
      // Another contender may have arrived during the read.
      const isOnlyArrival = arrivingBeforeRead.length === 1 && arriving().length <= 1;
      if (waiter && isOnlyArrival) {
        waiter.entries = newEntries.map((entry) => ({ ...entry, contender: waiter.contender }));
      }
      // A new entry ends the search for all of them, even if its owner is unknown.
      for (const arrival of arrivingBeforeRead) {
        arrival.looksLeft = newEntries.length > 0 ? 0 : arrival.looksLeft - 1;
      }
      await pause(INTERVAL);
    }
  }

  /** A server that does not answer counts as empty. */
  async #read(): Promise<readonly Omit<QueueEntry, 'contender'>[]> {
    const reads = this.#cluster.lockNodes.map(async ({ name, server }) => {
      const lockEntries = await server.lockEntries?.().catch(() => undefined);
      return [...(lockEntries?.keys() ?? [])]
        .filter((entry) => entry !== this.#key)
        .map((entry) => ({ node: name, entry }));
    });
    return (await Promise.all(reads)).flat();
  }
}

const idOf = ({ node, entry }: Omit<QueueEntry, 'contender'>): string => `${node} ${entry}`;
