/**
 * A map that forgets old entries, so that the proxy needs bounded memory in a long run. It keeps at
 * least the last `size` entries, and at most twice as many.
 */

export class RecentMap<K, V> {
  readonly #size: number;
  #recent = new Map<K, V>();
  #older = new Map<K, V>();

  constructor(size: number) {
    this.#size = size;
  }

  get(key: K): V | undefined {
    return this.#recent.get(key) ?? this.#older.get(key);
  }

  has(key: K): boolean {
    return this.#recent.has(key) || this.#older.has(key);
  }

  /**
   * When the recent half is full, drops the older half at once, which is cheaper than one by one.
   */
  set(key: K, value: V): void {
    if (this.#recent.size >= this.#size && !this.#recent.has(key)) {
      this.#older = this.#recent;
      this.#recent = new Map();
    }
    this.#recent.set(key, value);
  }

  delete(key: K): void {
    this.#recent.delete(key);
    this.#older.delete(key);
  }
}
