/**
 * Finds contention for a key among self-driven programs, which do not report their attempts. A copy
 * that takes a key right after another copy has left it was waiting for it. One that comes later
 * proves nothing: it would have got a broken lock too.
 */
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';

const FIRST_KEYS = 10;

export interface KeyHolders {
  readonly key: string;
  readonly copies: Set<string>;
  holds: number;
  last: { readonly copy: string; readonly enterAt: Nanos; exitAt: Nanos | undefined } | undefined;
}

/**
 * Whether the next holder came so soon, for the length of the hold, that it must have been waiting.
 */
export const isPromptHandover = (enterAt: Nanos, exitAt: Nanos, nextEnterAt: Nanos): boolean =>
  nextEnterAt - exitAt < (exitAt - enterAt) / 2;

export class Handovers {
  readonly #keys = new Map<string, KeyHolders>();
  /** The first keys of each copy. */
  readonly #keysOfCopy = new Map<string, string[]>();
  #all = 0;
  #prompt = 0;
  /** Some copy has held the same key twice. */
  #hasRepeats = false;
  /** The key that the most copies held. */
  mostShared: KeyHolders | undefined;

  /**
   * Holds that another copy waited for. Timers may follow each other by chance. So if no copy
   * repeats a key, most handovers must be prompt.
   */
  get contended(): number {
    return this.#hasRepeats || 2 * this.#prompt >= this.#all ? this.#prompt : 0;
  }

  /** The key of each copy, if every copy has repeated one key and used no other. */
  get ownKeys(): string[] {
    const keys = [...this.#keysOfCopy.values()];
    return keys.every((own) => own.length > 1 && own.every((key) => key === own[0]))
      ? keys.flatMap((own) => own.slice(0, 1))
      : [];
  }

  /** @returns whether this copy had waited for the previous holder */
  entered({ writer, key, at }: EventOf<'enter'>): boolean {
    const copy = processOf(writer);
    this.#keysOfCopy.set(copy, [...(this.#keysOfCopy.get(copy) ?? []), key].slice(0, FIRST_KEYS));
    const holders = this.#keys.get(key) ?? { key, copies: new Set(), holds: 0, last: undefined };
    const { last, copies } = holders;
    const isHandover = last !== undefined && last.copy !== copy;
    const isPrompt =
      isHandover && (last.exitAt === undefined || isPromptHandover(last.enterAt, last.exitAt, at));
    if (isHandover) this.#all += 1;
    if (isPrompt) this.#prompt += 1;
    this.#hasRepeats ||= copies.has(copy);
    copies.add(copy);
    holders.holds += 1;
    holders.last = { copy, enterAt: at, exitAt: undefined };
    this.#keys.set(key, holders);
    if (copies.size > (this.mostShared?.copies.size ?? 1)) this.mostShared = holders;
    return isPrompt;
  }

  exited({ writer, key, at }: EventOf<'exit'>): void {
    const last = this.#keys.get(key)?.last;
    if (last?.copy === processOf(writer)) last.exitAt = at;
  }
}
