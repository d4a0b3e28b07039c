/**
 * Finds contention for an optimistic lock, which keeps nobody out and instead refuses a write if
 * the value has changed since it was read. Two contenders that read the same value compete to
 * replace it.
 */
import type { EventOf } from '../../../model/event.ts';

export class SharedReads {
  readonly #lastValueByKey = new Map<
    string,
    { readonly value: string; readonly firstReader: string }
  >();

  /** Notes a successful read, and returns whether another contender has read this value before. */
  isShared({ key, writer: reader, value = '' }: EventOf<'ok'>): boolean {
    const last = this.#lastValueByKey.get(key);
    if (last?.value === value) return last.firstReader !== reader;
    this.#lastValueByKey.set(key, { value, firstReader: reader });
    return false;
  }
}
