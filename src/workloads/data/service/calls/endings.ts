/**
 * Remembers after which queries the work of a call has been over. An application may go on working
 * after its reply, and nothing announces the end of that work. So the test must wait and see, but it
 * need not wait as long each time that a call ends in the same way.
 */

import type { CallReply } from '../clients/reply.ts';

/** A single wait may have ended too early, on a busy machine. */
const SIGHTINGS_NEEDED = 2;

interface EndingCall {
  readonly requestIndex: number;
  readonly returned: () => { readonly reply: CallReply } | undefined;
  readonly signatures: () => string[];
}

export class Endings {
  readonly #sightings = new Map<string, number>();
  /** A trial may wait for the same call several times. */
  readonly #counted = new WeakSet<EndingCall>();

  #keyOf({ requestIndex, returned, signatures }: EndingCall): string {
    return [requestIndex, returned()?.reply.inShort, ...signatures().sort()].join();
  }

  /** Call it when the call has come to rest, and the test holds nothing back. */
  add(call: EndingCall): void {
    if (this.#counted.has(call)) return;
    this.#counted.add(call);
    const key = this.#keyOf(call);
    this.#sightings.set(key, (this.#sightings.get(key) ?? 0) + 1);
  }

  /** Whether earlier calls with this reply and these queries have sent nothing further. */
  isKnown(call: EndingCall): boolean {
    return (this.#sightings.get(this.#keyOf(call)) ?? 0) >= SIGHTINGS_NEEDED;
  }
}
