/**
 * Lets the runs of one test share their serial checks, so that a serial order is not played again
 * in every run. Runs can share a check only if their trials begin with the same data.
 */

import type { Pair } from '../../../../model/app-request.ts';
import type { ServiceOptions } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Lifetimes } from '../../play/rounds/lifetimes.ts';
import { OverdueWork } from '../../service/calls/late-work.ts';
import type { Observation, SerialOrder } from '../../service/rows/observation.ts';
import { ProvedMistakes } from '../trials/proved-mistakes.ts';
import { RepeatCheck } from './repeat-check.ts';
import type { SerialCheck } from './serial-check.ts';

/** Starts new servers and instances, and plays an order on them. */
export type PlayOnFreshServers = (
  order: SerialOrder,
  signal: AbortSignal,
) => Promise<Observation[]>;

export class SerialChecks {
  /** For a run whose data cannot be restored, which cannot play the orders itself. */
  readonly playOnFreshServers: PlayOnFreshServers;
  readonly lifetimes: Lifetimes = new Map();
  readonly mistakes = new ProvedMistakes();
  readonly overdueWork = new OverdueWork();
  readonly #options: ServiceOptions;
  readonly #checks = new Map<string, Map<unknown, SerialCheck>>();
  #repeatCheck: RepeatCheck | undefined;

  constructor(options: ServiceOptions, playOnFreshServers: PlayOnFreshServers) {
    this.#options = options;
    this.playOnFreshServers = playOnFreshServers;
  }

  /** All runs whose data cannot be restored share this check. */
  repeatCheckOnFreshServers(profile: CallProfile): RepeatCheck {
    this.#repeatCheck ??= new RepeatCheck(this.#options, profile);
    return this.#repeatCheck;
  }

  /** Frees the samples of a pair that needs no further trial. */
  forget(pair: Pair): void {
    for (const checks of this.#checks.values()) {
      for (const check of checks.values()) check.forget(pair);
    }
  }

  /**
   * Call it only if the serial check is on.
   * Trials share a check if they have the same `purpose`, and their runs restore the same `data`.
   * That is undefined on fresh servers.
   */
  checkFor(
    { purpose, data }: { readonly purpose: string; readonly data: unknown },
    create: () => SerialCheck,
  ): SerialCheck {
    return this.#checks.getOrInsert(purpose, new Map()).getOrInsertComputed(data, create);
  }
}
