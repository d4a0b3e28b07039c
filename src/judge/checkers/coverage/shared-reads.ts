/**
 * Finds values that two contenders have read. With an optimistic lock, which keeps nobody out, that
 * is contention.
 */
import type { EventOf } from '../../../model/event.ts';

export class SharedReads {
  /** The last value of each key, and its first reader. */
  readonly #last = new Map<string, { readonly value: string; readonly writer: string }>();

  /** Whether another contender has read this value before. */
  isShared({ key, writer, value = '' }: EventOf<'ok'>): boolean {
    const last = this.#last.get(key);
    if (last?.value === value) return last.writer !== writer;
    this.#last.set(key, { value, writer });
    return false;
  }
}
