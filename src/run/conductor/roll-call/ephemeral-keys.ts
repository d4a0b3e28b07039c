/** Reads the ephemeral keys from the servers again and again, and records each change. */

import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ID_PLACEHOLDER, patternOfKey } from '../../../model/key-pattern.ts';
import type { EphemeralKey } from '../../../model/stored/session.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { Node } from '../../../servers/cluster.ts';

const READ_INTERVAL: Millis = 500;
/** This keeps a line short if the application has a key for each of its jobs. */
const MOST_RECORDED = 100;

/** The last part of a path usually names one instance or one attempt, and is new after a failover. */
export const familyOfKey = (key: string): string => {
  const slash = key.lastIndexOf('/');
  const withoutIds = (text: string) => patternOfKey(text).text.replaceAll(ID_PLACEHOLDER, '*');
  return slash > 0 ? `${withoutIds(key.slice(0, slash))}/*` : withoutIds(key);
};

interface WatchOptions {
  readonly nodes: readonly Node[];
  readonly now: () => Nanos;
  readonly record: (keys: readonly EphemeralKey[]) => void;
}

export class EphemeralKeyWatch implements Disposable {
  readonly #options: WatchOptions;
  readonly #end = new AbortController();
  /** By key and session, with the oldest first. */
  #present = new Map<string, EphemeralKey>();
  #recorded: readonly EphemeralKey[] = [];
  /** The servers whose last reading is still under way, as that of a frozen one is. */
  readonly #busyNodes = new Set<Node>();

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#keepReading().catch(() => {}); // it ends by its abort
  }

  async #keepReading(): Promise<void> {
    const { signal } = this.#end;
    for (;;) {
      // No server answers while the quorum is lost, and no key changes then.
      const keys = await this.#readAnyNode().catch(() => undefined);
      if (keys && !signal.aborted) this.#see(keys);
      await setTimeout(READ_INTERVAL, undefined, { signal });
    }
  }

  #readAnyNode(): Promise<ReadonlyMap<string, string> | undefined> {
    const idleNodes = this.#options.nodes.filter((node) => !this.#busyNodes.has(node));
    return Promise.any(
      idleNodes.map(async (node) => {
        this.#busyNodes.add(node);
        try {
          return await node.server.ephemeralKeys?.();
        } finally {
          this.#busyNodes.delete(node);
        }
      }),
    );
  }

  #see(sessionsByKey: ReadonlyMap<string, string>): void {
    const since = this.#options.now();
    const seen = new Map([...sessionsByKey].map((pair) => [pair.join(' '), pair]));
    this.#present = new Map([...this.#present].filter(([name]) => seen.has(name)));
    for (const [name, [key, session]] of seen) {
      if (!this.#present.has(name)) {
        this.#present.set(name, { family: familyOfKey(key), session, since });
      }
    }
    const keys = [...this.#present.values()].slice(0, MOST_RECORDED);
    if (isDeepStrictEqual(keys, this.#recorded)) return;
    this.#recorded = keys;
    this.#options.record(keys);
  }

  [Symbol.dispose](): void {
    this.#end.abort();
  }
}
