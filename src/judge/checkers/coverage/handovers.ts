/**
 * Finds contention among programs that report only when they enter and leave the critical section,
 * and not when they ask for the lock. A run without contention has tested nothing.
 *
 * In a handover, a key passes from one instance to another. If that is prompt, the second instance
 * must have been waiting, so the lock had kept it out. An instance that comes much later proves
 * nothing, because it would have behaved the same with a broken lock.
 */
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';

/** This many of an instance's first holds are enough to see whether it always uses one key. */
const KEYS_KEPT_PER_INSTANCE = 10;

/** Who has held one key, how often, and who held it last. */
export interface KeyHolders {
  readonly key: string;
  readonly instances: Set<string>;
  holds: number;
  last:
    | { readonly instance: string; readonly enterAt: Nanos; exitAt: Nanos | undefined }
    | undefined;
}

/**
 * Whether the next holder came so soon that it must have been waiting: within half the length of
 * the previous hold.
 */
export const isPromptHandover = (enterAt: Nanos, exitAt: Nanos, nextEnterAt: Nanos): boolean =>
  nextEnterAt - exitAt < (exitAt - enterAt) / 2;

export class Handovers {
  readonly #keys = new Map<string, KeyHolders>();
  readonly #firstKeysByInstance = new Map<string, string[]>();
  #handoverCount = 0;
  #promptCount = 0;
  #hasInstanceReusedKey = false;
  /** The key that the most instances held. */
  mostShared: KeyHolders | undefined;

  /**
   * The number of holds that another instance waited for. If no instance has held a key twice, the
   * instances may run on timers that follow each other by chance. Then at least half of the
   * handovers must be prompt for any to count.
   */
  get contended(): number {
    return this.#hasInstanceReusedKey || 2 * this.#promptCount >= this.#handoverCount
      ? this.#promptCount
      : 0;
  }

  /**
   * The key of each instance, if every instance has held one key several times, and no other key.
   * Otherwise empty.
   */
  get ownKeys(): string[] {
    const keys = [...this.#firstKeysByInstance.values()];
    return keys.every((own) => own.length > 1 && own.every((key) => key === own[0]))
      ? keys.flatMap((own) => own.slice(0, 1))
      : [];
  }

  /** @returns whether this instance had waited for the previous holder */
  entered({ writer, key, at }: EventOf<'enter'>): boolean {
    const instance = processOf(writer);
    this.#firstKeysByInstance.set(
      instance,
      [...(this.#firstKeysByInstance.get(instance) ?? []), key].slice(0, KEYS_KEPT_PER_INSTANCE),
    );
    const holders = this.#keys.get(key) ?? { key, instances: new Set(), holds: 0, last: undefined };
    const { last, instances } = holders;
    const isHandover = last !== undefined && last.instance !== instance;
    // An instance that enters before the previous holder's exit is recorded has also wanted the key
    // meanwhile.
    const isPrompt =
      isHandover && (last.exitAt === undefined || isPromptHandover(last.enterAt, last.exitAt, at));
    if (isHandover) this.#handoverCount += 1;
    if (isPrompt) this.#promptCount += 1;
    this.#hasInstanceReusedKey ||= instances.has(instance);
    instances.add(instance);
    holders.holds += 1;
    holders.last = { instance, enterAt: at, exitAt: undefined };
    this.#keys.set(key, holders);
    if (instances.size > (this.mostShared?.instances.size ?? 1)) this.mostShared = holders;
    return isPrompt;
  }

  exited({ writer, key, at }: EventOf<'exit'>): void {
    const last = this.#keys.get(key)?.last;
    if (last?.instance === processOf(writer)) last.exitAt = at;
  }
}
