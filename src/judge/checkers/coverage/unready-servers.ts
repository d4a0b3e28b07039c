/**
 * Finds holds that the kill of a server did not test, on servers whose protocol we do not know. The
 * test probes such a server to see whether it is back, but it also answers during an election, when
 * it would grant the lock to nobody. If the holder leaves before the election ends, no rival had a
 * chance to get in.
 *
 * Only the clients show that the servers were ready: another contender is refused, or the lock is
 * granted again soon after its release.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { EventOf } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import type { Nanos } from '../../../model/time.ts';
import { SERVER_DELAY } from '../../../model/tolerances.ts';

/** A hold that was open when a server was killed. */
interface HitHold {
  readonly fault: FaultSpan;
  readonly hold: Hold;
  /** Since the latest change to the servers, the lock has refused another contender. */
  wasRefused: boolean;
  /** When the next hold began; `Infinity` until one does. */
  nextEnterAt: Nanos;
}

export class UnreadyServers {
  readonly #hitHolds: HitHold[] = [];

  /** `holds`: the holds that are open when the fault begins. */
  injected(fault: FaultSpan, holds: readonly Hold[]): void {
    const killsServer = effectsOf(fault.kind).losesKeys;
    if (!killsServer) return;
    for (const hold of holds) {
      this.#hitHolds.push({
        fault,
        hold,
        wasRefused: false,
        nextEnterAt: Number.POSITIVE_INFINITY,
      });
    }
  }

  get #open(): readonly HitHold[] {
    return this.#hitHolds.filter(({ hold }) => hold.end === 'open');
  }

  /** A fault began or ended, so earlier refusals no longer show that the servers are ready. */
  serversChanged(): void {
    for (const hit of this.#open) hit.wasRefused = false;
  }

  /** An attempt has failed. That is no refusal if the lock's acquire goes on waiting. */
  failed({ waits }: EventOf<'fail'>): void {
    if (!waits) {
      for (const hit of this.#open) hit.wasRefused = true;
    }
  }

  opened({ enterAt }: Hold): void {
    for (const hit of this.#hitHolds) hit.nextEnterAt = Math.min(hit.nextEnterAt, enterAt);
  }

  /**
   * The holder that the test released before the servers were seen to be ready after this fault, if
   * any.
   */
  releasedEarly(fault: FaultSpan): string | undefined {
    // A holder that left because its lock reported a loss was not released by the test.
    const isEarly = ({ hold, wasRefused, nextEnterAt }: HitHold): boolean =>
      hold.end === 'exit' &&
      !hold.lossReported &&
      !wasRefused &&
      nextEnterAt > hold.endAt + SERVER_DELAY;
    return this.#hitHolds.find((hit) => hit.fault === fault && isEarly(hit))?.hold.contender;
  }
}
