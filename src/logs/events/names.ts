/**
 * A table that gives each distinct name a number, in the order of first use, so that log events can
 * store numbers instead of the names of workers and locks. It is a hash table over bytes, since
 * making a string for each line of a log would take longer than all the rest of the reading.
 */
import { textOf } from '../../history/encoding.ts';

export class Names {
  /** The names, indexed by their numbers. */
  readonly all: string[] = [];
  /**
   * The bytes of all names, one after the other. A buffer for each would take ten times the memory.
   */
  #bytes = Buffer.allocUnsafeSlow(1 << 10);
  /** Where each name begins, and where the last one ends. */
  readonly #starts: number[] = [0];
  /**
   * The hash table, with open addressing. A slot has the number of a name plus 1, or 0 if it is
   * free. Its length is a power of two.
   */
  #slots = new Int32Array(256);

  idOf(text: string): number {
    const bytes = Buffer.from(text);
    return this.idIn(bytes, 0, bytes.length);
  }

  /**
   * The number of the name between the offsets `from` and `to`. A new name gets the next number.
   */
  idIn(data: Uint8Array, from: number, to: number): number {
    const slot = this.#slotOf(data, from, to);
    const idPlusOne = this.#slots[slot] ?? 0;
    return idPlusOne === 0 ? this.#add(data.subarray(from, to), slot) : idPlusOne - 1;
  }

  /** The slot that has this name, or else the free one that it would get. */
  #slotOf(data: Uint8Array, from: number, to: number): number {
    // A variant of the FNV-1a hash.
    let hash = to - from;
    for (let at = from; at < to; at += 1) hash = Math.imul(hash ^ (data[at] ?? 0), 0x01000193);
    const mask = this.#slots.length - 1;
    for (let slot = (hash ^ (hash >>> 15)) & mask; ; slot = (slot + 1) & mask) {
      const idPlusOne = this.#slots[slot] ?? 0;
      if (idPlusOne === 0 || this.#hasSameBytes(idPlusOne - 1, data, from, to)) return slot;
    }
  }

  #hasSameBytes(id: number, data: Uint8Array, from: number, to: number): boolean {
    const bytes = this.#bytes;
    const start = this.#starts[id] ?? 0;
    if ((this.#starts[id + 1] ?? 0) - start !== to - from) return false;
    for (let at = 0; at < to - from; at += 1) {
      if (bytes[start + at] !== data[from + at]) return false;
    }
    return true;
  }

  #add(name: Uint8Array, slot: number): number {
    const start = this.#starts.at(-1) ?? 0;
    const end = start + name.length;
    if (end > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * end);
    this.#bytes.set(name, start);
    this.#starts.push(end);
    // `push` returns the new length, which is the number of the name plus 1.
    this.#slots[slot] = this.all.push(textOf(this.#bytes.subarray(start, end)));
    if (2 * this.all.length > this.#slots.length) this.#rehash();
    return this.all.length - 1;
  }

  #rehash(): void {
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (let id = 0; id < this.all.length; id += 1) {
      this.#slots[this.#slotOf(this.#bytes, this.#starts[id] ?? 0, this.#starts[id + 1] ?? 0)] =
        id + 1;
    }
  }
}
