/**
 * Makes sure that an instance has handled a request once before a round uses it. The first call
 * opens connections and fills caches, so its queries may differ from those in the profile.
 */

import { doesWorkOf } from '../../../../history/call-queries.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import type { Calls } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { PreparationError } from '../../service/clients/preparation.ts';
import type { Preparations } from './preparations.ts';
import { UnprovedError } from './round.ts';

type Preparer = Pick<Preparations, 'start' | 'renew'>;

interface WarmUpCall {
  readonly step: string;
  readonly instance: string;
  /** The position of the request in `profilesIn`. */
  readonly index: number;
}

/** A call that `differed` has got its reply, but has not made its usual writes. */
type WarmUp = 'worked' | 'differed' | 'failed';

/** For `catch`: any error but that of a preparation is thrown on. */
const failedIfUnprepared = (error: unknown): WarmUp => {
  if (error instanceof PreparationError) return 'failed';
  throw error;
};

/** One warm-up serves all variants of a recorded route that write the same tables. */
const workOf = ({ recorded }: CallProfile, index: number): string =>
  recorded ? `${recorded.request.route} ${recorded.writes}` : `${index}`;

export class WarmInstances {
  readonly #bed: DataBed;
  readonly #calls: Calls;
  readonly #preparer: Preparer;
  /**
   * For each instance, the requests that it has handled. An entry is stale once its `life` differs
   * from what `#lifeOf` gives.
   */
  readonly #warm = new Map<string, { readonly life: number; readonly requests: Set<string> }>();

  constructor(bed: DataBed, calls: Calls, preparer: Preparer) {
    this.#bed = bed;
    this.#calls = calls;
    this.#preparer = preparer;
  }

  /** Notes that both web instances have already handled every request of the profile. */
  assumeWarm(profile: CallProfile): void {
    for (const instance of WEB_INSTANCES) {
      const requests = new Set(profilesIn(profile).map(workOf));
      this.#warm.set(instance, { life: this.#lifeOf(instance), requests });
    }
  }

  /** A cold worker makes both web instances cold, since only the jobs of new calls can warm it. */
  markCold(instance: string): void {
    if (this.#bed.workerOf(instance)) this.#warm.clear();
    else this.#warm.delete(instance);
  }

  /**
   * Makes the call, unless the instance is already warm for its request.
   * @throws UnprovedError if the instance has not recovered from an earlier fault
   */
  async warmUp(call: WarmUpCall, profile: CallProfile): Promise<void> {
    const { instance, index } = call;
    const known = this.#warm.get(instance);
    const requests = known?.life === this.#lifeOf(instance) ? known.requests : new Set<string>();
    const request = profilesIn(profile)[index] ?? profile;
    const work = workOf(request, index);
    if (requests.has(work)) return;

    const firstTry = await this.#make(call, request).catch(failedIfUnprepared);
    // The first call after a restart of a server may meet a dead connection.
    if (firstTry !== 'worked') {
      this.#preparer.renew();
      const secondTry = await this.#make(call, request);
      const isBroken = secondTry === 'failed' && this.#bed.run.faults.all.length > 0;
      // A trial would pass just because this instance takes no part, so it needs fresh servers.
      if (isBroken) {
        throw new UnprovedError(
          `${this.#bed.nameOf(instance)} still failed after an earlier fault`,
        );
      }
    }
    // The instance's life is read again, since a program may end after each round of its loop.
    this.#warm.set(instance, { life: this.#lifeOf(instance), requests: requests.add(work) });
  }

  async #make({ step, instance, index }: WarmUpCall, request: CallProfile): Promise<WarmUp> {
    const homes = { 1: instance, 2: instance };
    await this.#preparer.start({ step, pair: [index, index], homes, waitsFor: 0 });
    const call = await this.#calls.make(step, instance);
    if (doesWorkOf(request.first, call.signatures())) return 'worked';
    return call.returned()?.reply.outcome === 'unknown' ? 'failed' : 'differed';
  }

  /** How often this web instance and the workers have ended. */
  #lifeOf(instance: string): number {
    return [instance, ...this.#bed.workers].reduce(
      (sum, member) => sum + this.#bed.lifeOf(member),
      0,
    );
  }
}
