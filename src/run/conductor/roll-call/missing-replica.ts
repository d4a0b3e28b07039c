/** Gives the new primary a replica, once an instance is seen to refuse its work for lack of one. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { laggardsAt } from '../../../history/failover/laggards.ts';
import { hasFoundReplicas, lacksReplica } from '../../../history/failover/replica-waits.ts';
import { symptomOf } from '../../../history/failover/symptom.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { Roster } from './roster.ts';

/** Sentinel takes about ten seconds to make a returning primary a replica, which must then catch up. */
const REJOIN_LIMIT: Millis = 45_000;
const LOOK_INTERVAL: Millis = 250;

export interface ReplicaOptions {
  readonly healFaults: () => Promise<unknown>;
  readonly now: () => Nanos;
}

export class MissingReplica {
  readonly #roster: Roster;
  readonly #record: FailoverRecord;
  readonly #options: ReplicaOptions;
  #state: 'unneeded' | 'restoring' | 'restored' = 'unneeded';

  constructor(roster: Roster, record: FailoverRecord, options: ReplicaOptions) {
    this.#roster = roster;
    this.#record = record;
    this.#options = options;
  }

  get isBusy(): boolean {
    return this.#state === 'restoring';
  }

  look(): void {
    if (this.#state !== 'unneeded' || !this.#record.servers.hasFailedPrimary) return;
    const { idle, run } = this.#roster;
    const now = this.#options.now();
    const waiters = idle.filter((name) => lacksReplica(name, this.#record, now));
    if (waiters.length === 0 || run.rollCall.step('overdue')) return;
    // A frozen server that wakes would cure an instance that still waits for it.
    const symptoms = laggardsAt(now, idle, run).map(symptomOf);
    if (symptoms.some(({ kind }) => kind === 'waits-for-frozen')) return;
    this.#state = 'restoring';
    // It throws only when the run is interrupted, which the roll call notices by itself.
    void this.#restore(waiters)
      .catch(() => {})
      .finally(() => {
        this.#state = 'restored';
      });
  }

  /** @returns whether it had to wait for the replica */
  async settle(): Promise<boolean> {
    const wasBusy = this.isBusy;
    while (this.isBusy) await this.#roster.wait(LOOK_INTERVAL);
    return wasBusy;
  }

  async #restore(waiters: readonly string[]): Promise<void> {
    const { healFaults, now } = this.#options;
    const since = now();
    this.#roster.record({ step: 'no-replica', instances: waiters });
    await healFaults();
    await this.#roster.until(
      () => waiters.some((name) => hasFoundReplicas(name, this.#record, since, now())),
      REJOIN_LIMIT,
    );
    this.#roster.record({ step: 'replica', instances: waiters });
  }
}
