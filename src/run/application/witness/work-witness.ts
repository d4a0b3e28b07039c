/** Turns calls to the work address into holds. A hold lasts until the test answers its call, or the caller hangs up. */
import { USUAL_WORK } from '../../../model/application.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import type { Clock } from '../../../model/time.ts';
import { type KeyOfCall, routeOf } from '../work-address/call-route.ts';
import type { Call, WorkAddresses } from '../work-address/work-addresses.ts';
import type { ServiceHold, ServiceHolds } from './service-holds.ts';

export interface WorkWitnessOptions {
  readonly addresses: WorkAddresses;
  readonly options: ServiceOptions;
  readonly holds: ServiceHolds;
  readonly clock: Clock;
  /** Called when a hold has begun or ended. */
  readonly onChange: () => void;
}

interface Work {
  readonly calls: Set<Call>;
  readonly timer: NodeJS.Timeout;
}

export class WorkWitness implements Disposable {
  readonly #options: WorkWitnessOptions;
  readonly #keyOf: KeyOfCall;
  readonly #answer: string;
  readonly #work = new Map<ServiceHold, Work>();

  constructor(options: WorkWitnessOptions) {
    this.#options = options;
    this.#keyOf = routeOf(options.options);
    this.#answer = options.options.callAnswer ?? '{}';
    options.addresses.onCall = (call) => this.#called(call);
  }

  #called(call: Call): void {
    const { holds, options, clock, onChange } = this.#options;
    const key = this.#keyOf(call);
    if (key === undefined) {
      call.answer(this.#answer);
      return;
    }
    // One holder may call an API several times at once. A call to `WORK_URL/KEY` stands for a whole hold.
    const joined = options.call === undefined ? undefined : holds.of(call.copy).find((one) => one.key === key);
    const hold = joined ?? holds.enter(call.copy, key, undefined, clock.now());
    const work = this.#work.get(hold) ?? { calls: new Set(), timer: setTimeout(() => this.finish(hold), USUAL_WORK) };
    this.#work.set(hold, work);
    work.calls.add(call);
    call.onHangUp(() => {
      if (!work.calls.delete(call) || work.calls.size > 0) return;
      this.#forget(hold);
      holds.abandon(hold);
      onChange();
    });
    onChange();
  }

  /** The hold lasts until `finish` is called. */
  keep(hold: ServiceHold): void {
    clearTimeout(this.#work.get(hold)?.timer);
  }

  /** The `exit` is written before the answer, so it never stands later than the release. */
  finish(hold: ServiceHold): void {
    const { holds, clock, onChange } = this.#options;
    const calls = this.#forget(hold);
    if (calls.length === 0) return;
    holds.exit(hold, clock.now());
    for (const call of calls) call.answer(this.#answer);
    onChange();
  }

  #forget(hold: ServiceHold): Call[] {
    const work = this.#work.get(hold);
    this.#work.delete(hold);
    clearTimeout(work?.timer);
    const calls = [...(work?.calls ?? [])];
    work?.calls.clear();
    return calls;
  }

  /** Later calls wait in vain: an answer would start work that no history records. */
  [Symbol.dispose](): void {
    this.#options.addresses.onCall = () => {};
    for (const hold of [...this.#work.keys()]) this.#forget(hold);
  }
}
