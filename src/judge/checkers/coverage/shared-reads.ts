/**
 * Finds contention for an optimistic lock, which keeps nobody out and instead refuses a write if
 * the value has changed since it was read. Two contenders that read the same value compete to
 * replace it.
 */
import type { EventOf } from '../../../model/event.ts';

export class SharedReads {
  /** The last value of each key, and its first reader. */
  readonly #last = new Map<string, { readonly value: string; readonly writer: string }>();

  /** Notes a successful read, and returns whether another contender has read this value before. */
  isShared({ key, writer, value = '' }: EventOf<'ok'>): boolean {
    const last = this.#last.get(key);
    if (last?.value === value) return last.writer !== writer;
    this.#last.set(key, { value, writer });
    return false;
  }
}
