/**
 * Decides in which order the planned faults are played. The tally of a pair leaves out the trials
 * that have their answer, so a fault that is named in two steps is still played once.
 */

import type { DataFault } from '../../../../model/data.ts';
import { INTERRUPTED_WRITE } from '../../../../model/data.ts';
import { LOST_WRITE, NO_LOCK_TO_BLAME } from '../../../../model/lost-writes.ts';
import type { RoundOptions } from '../../../../search/search.ts';
import type { DataService } from '../../service/data-service.ts';
import type { DataCase } from '../plan/plan-data.ts';
import type { Takeover } from '../plan/plan-faults.ts';
import { fitsAnyRun, inFailoverSeries } from './failover-series.ts';
import { mostRunsFor } from './live-runs.ts';
import { type PairSweep, talliesOf } from './pair-sweep.ts';

interface PlannedSweep {
  readonly service: DataService;
  readonly signal: AbortSignal;
  readonly areStartsCostly?: boolean | undefined;
  readonly pairs: readonly PairSweep[];
  /** The faults that hold a query back, which are all but `lost-write`. */
  readonly faults: readonly DataFault[];
  readonly takeoverOf: (request: number) => Takeover;
  tryAll(cases: readonly DataCase[], round: Partial<RoundOptions<DataCase>>): Promise<void>;
  planDeploys(): void;
}

export class FaultOrder {
  /** Whether a run that has finished its trials may get more, and so is worth keeping. */
  hasMoreTrials = true;
  readonly #sweep: PlannedSweep;
  #earlyLostWrites = Promise.resolve();

  constructor(sweep: PlannedSweep) {
    this.#sweep = sweep;
  }

  loseWritesEarly(): Promise<void> {
    this.#earlyLostWrites = this.#inject([LOST_WRITE], { isLast: false });
    return this.#earlyLostWrites;
  }

  /**
   * The faults that the others must wait for. The kills decide which deploys are needed. And a bug
   * is proved by the first fault that shows it, so that should be one that is likely in production.
   */
  get #leadingFaults(): DataFault[] {
    const isPlanned = (fault: DataFault): boolean => this.#casesOf(fault).length > 0;
    const mayLoseLock = this.#sweep.pairs.some(({ showsLease }) => showsLease);
    if (!mayLoseLock && !this.#sweep.faults.includes('deploy')) return [];
    const likeliest = (['failover', 'pause'] as const).filter(isPlanned);
    return [...(likeliest.length > 0 ? likeliest : (['restart'] as const)), 'kill'];
  }

  #casesOf(fault: DataFault): DataCase[] {
    return talliesOf(this.#sweep.pairs).flatMap((tally) => tally.casesToRun(fault));
  }

  /**
   * A marker such as an idempotency key keeps the rival out as a lock does, so it gets the slow
   * trials of a lost lock. They can show nothing new if forgetting it does harm even without a rival.
   */
  async #loseMarkersFirst(): Promise<void> {
    const pairs = this.#sweep.pairs.filter(({ isSelf, showsLease, tally }) => {
      const losses = tally.casesToRun('failover');
      const hasTask = losses.some(({ trial }) => trial.data.ofLeader);
      return isSelf && !showsLease && losses.length > 0 && !hasTask;
    });
    if (pairs.length > 0) await this.#earlyLostWrites;
    const cases = pairs.flatMap(({ tally }) => tally.casesToRun(LOST_WRITE));
    if (cases.length > 0) await this.#sweep.tryAll(cases, { mostRuns: mostRunsFor('faults') });
    for (const { tally } of pairs.filter(({ isMarkerLossKnown }) => isMarkerLossKnown)) {
      tally.setPlan('failover', { cases: [], skipped: NO_LOCK_TO_BLAME });
    }
  }

  async playAll(): Promise<void> {
    await (this.#sweep.service.isOnlyFailovers ? this.#injectFailovers() : this.#injectAll());
    await this.#earlyLostWrites;
    // Each of these needs fresh servers and may wait for a minute, so they come last.
    if (!this.#sweep.signal.aborted) await this.#inject([LOST_WRITE], { isLast: true });
  }

  /** The loss of a lock tells most, so it gets the run that is still up. */
  async #injectFailovers(): Promise<void> {
    const { service } = this.#sweep;
    await this.#loseMarkersFirst();
    const losses = this.#sharedCasesOf(['failover']);
    const interruptions = this.#casesOf(INTERRUPTED_WRITE);
    // A loss that needs other servers would only make the idle run give way.
    const fitsIdleRun = losses.some((loss) => fitsAnyRun(loss, service));
    const rounds = fitsIdleRun ? [losses, interruptions] : [interruptions, losses];
    const mostRuns = mostRunsFor(this.#sweep.areStartsCostly ? 'costly-failovers' : 'faults');
    const ends = rounds.map((cases) => this.#sweep.tryAll(cases, { mostRuns }));
    await Promise.allSettled(ends).then(() => Promise.all(ends));
    for (const pair of this.#sweep.pairs) pair.aimAtUnsafePlaces(this.#sweep.takeoverOf);
    await this.#inject(['failover'], { isLast: true });
  }

  async #injectAll(): Promise<void> {
    // The run of the races is still up, and would have to make way for the failovers that follow.
    if (!this.#sweep.faults.includes('lost-reply')) {
      await this.#inject([INTERRUPTED_WRITE], { isLast: false });
    }
    await this.#loseMarkersFirst();
    const leading = this.#leadingFaults;
    const remaining = this.#sweep.faults.filter((fault) => !leading.includes(fault));
    await this.#inject(leading, { isLast: remaining.length === 0 });
    if (this.#sweep.signal.aborted) return;
    if (remaining.includes('deploy')) this.#sweep.planDeploys();
    for (const pair of this.#sweep.pairs) pair.aimAtUnsafePlaces(this.#sweep.takeoverOf);
    await this.#inject(this.#sweep.faults, { isLast: true });
  }

  #sharedCasesOf(faults: readonly DataFault[]): DataCase[] {
    const { service, areStartsCostly } = this.#sweep;
    return faults
      .flatMap((fault) => this.#casesOf(fault))
      .map((dataCase) => (areStartsCostly ? inFailoverSeries(dataCase, service) : dataCase));
  }

  async #inject(faults: readonly DataFault[], { isLast }: { isLast: boolean }): Promise<void> {
    // A request has only three such trials, of which usually one waits for long.
    const mostRuns = faults.includes(LOST_WRITE) ? 1 : mostRunsFor('faults');
    const onProgress = (progress: { readonly waiting: number }): void => {
      this.hasMoreTrials = progress.waiting > 0 || !isLast;
    };
    await this.#sweep.tryAll(this.#sharedCasesOf(faults), { onProgress, mostRuns });
  }
}
