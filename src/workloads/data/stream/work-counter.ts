/**
 * Counts what a stream of requests has stored across a failover, and checks the user's invariants.
 * Before the stream, a few requests show what each of them moves. Afterwards each of those measures
 * must lie between the confirmed requests and the sent ones.
 */

import { forbidsLoss, forbidsRepeat } from '../../../model/delivery.ts';
import { hasInvariant } from '../../../model/service.ts';
import type { KeyChange } from '../../../model/table-changes.ts';
import type { Millis } from '../../../model/time.ts';
import { PART_PERIOD } from '../../../model/tolerances.ts';
import {
  type CountLine,
  countInWords,
  type FalseInvariant,
  type WorkCount,
} from '../../../model/work-count.ts';
import { StoreError } from '../../../testbed/stores.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { failureAmong } from '../calls/invariants.ts';
import { awaitLateWork } from '../calls/late-work.ts';
import { StateError } from '../serial/compared-data.ts';
import { tableOfEffects } from '../serial/work-effects.ts';
import {
  type Batch,
  countedWorkOf,
  deviationOfGauge,
  fitsBatch,
  type Gauge,
  gaugesIn,
  hasGoneBack,
  isIgnored,
  type Reading,
} from './measures.ts';
import { areEqual, type Quantities, quantitiesOf } from './quantities.ts';
import type { RequestStream } from './request-stream.ts';

const BATCH_SIZES = [1, 3];
const WARM_UP = 4;
/** The data is at rest if it has not changed for this long. */
const QUIET: Millis = 200;
const QUIET_WITH_JOBS: Millis = 1_200;
const SLOW_JOB: Millis = 10_000;
/** A job that comes as often as a part of the work has then had its turn. */
const CLEAN_UP_LIMIT: Millis = PART_PERIOD + 2_000;
const LOOK_INTERVAL: Millis = 100;

const NOTHING_MOVES = 'no request changes the data by the same step each time';
const KILLED_AT_WORK = 'the test had to stop an instance that may have had a job';

/** For `catch`. Data that cannot be read leaves the work uncounted, and fails no run. */
const whyUnreadable = (error: unknown): string => {
  if (error instanceof StoreError || error instanceof StateError) return error.message;
  throw error;
};

export class WorkCounter {
  readonly #bed: DataBed;
  readonly #stream: RequestStream;
  #readQuantities: (withKeys: boolean) => Promise<Quantities> = async () => new Map();
  #readKeys: () => Promise<KeyChange[] | undefined> = async () => [];
  #gauges: readonly Gauge[] | undefined;
  #before: Quantities = new Map();
  #whyUncounted: string | undefined;
  #checksInvariants = false;
  #hasLateWrites = false;

  constructor(bed: DataBed, stream: RequestStream) {
    this.#bed = bed;
    this.#stream = stream;
  }

  /** Whether some work goes on after a reply. */
  get #hasJobs(): boolean {
    const bed = this.#bed;
    const listens = (instance: string): boolean =>
      bed.sentBy(instance, 0).some((query) => query.listens);
    return this.#hasLateWrites || bed.workers.length > 0 || bed.instances.some(listens);
  }

  /** A frozen Redis delays each read of the keys, so they are read only while they may count. */
  #read(): Promise<Quantities> {
    return this.#readQuantities(this.#gauges?.some(({ source }) => source === 'keys') ?? true);
  }

  async #awaitRest(): Promise<{ readonly quantities: Quantities; readonly isAtRest: boolean }> {
    const bed = this.#bed;
    const quiet = this.#hasJobs ? QUIET_WITH_JOBS : QUIET;
    let quantities = await this.#read();
    let changedAt = bed.now;
    const isQuiet = async (): Promise<boolean> => {
      const wasQuiet = bed.since(changedAt) >= quiet;
      const latest = await this.#read();
      if (areEqual(quantities, latest)) return wasQuiet;
      this.#hasLateWrites ||= this.#gauges === undefined;
      quantities = latest;
      changedAt = bed.now;
      return false;
    };
    const isAtRest = await bed.until(isQuiet, quiet + bed.invariants.settle, LOOK_INTERVAL);
    return { quantities, isAtRest };
  }

  async #sendBatch(request: string, size: number, before: Quantities): Promise<Batch> {
    // A stored fencing token would otherwise grow in even steps too, although it counts no work.
    await this.#bed.testbed.cluster.lockNodes[0]?.server.skipToken?.();
    const accepted = await this.#stream.sendApart(request, size);
    return { request, accepted, before, after: (await this.#awaitRest()).quantities };
  }

  async #learnGauges(): Promise<void> {
    const bed = this.#bed;
    const readChanges = await bed.comparedData.watch();
    const readCalls = bed.workCalls.watch();
    this.#readKeys = await bed.comparedData.watchKeys();
    this.#readQuantities = async (withKeys) => {
      const tables = [...(await readChanges()), ...tableOfEffects(readCalls())];
      const keys = (withKeys && (await this.#readKeys())) || [];
      return quantitiesOf(tables, keys, bed.wallClock());
    };

    const batches: Batch[] = [];
    this.#before = (await this.#awaitRest()).quantities;
    // A later login would spoil a measure that it moves too, such as the rows of an audit log.
    if (await this.#stream.logInAside()) {
      const { quantities: after } = await this.#awaitRest();
      batches.push({ request: 'login', accepted: 0, before: this.#before, after });
      this.#before = after;
    }
    for (const request of this.#stream.requestNames) {
      for (const size of BATCH_SIZES) {
        const batch = await this.#sendBatch(request, size, this.#before);
        batches.push(batch);
        this.#before = batch.after;
      }
    }
    const { ignoredData = [] } = bed.options;
    this.#gauges = gaugesIn(batches, this.#hasJobs).filter(
      (gauge) => !isIgnored(gauge, ignoredData),
    );
  }

  /** Call it before the stream starts. */
  async learn(): Promise<void> {
    const { options, invariants } = this.#bed;
    this.#whyUncounted = await this.#learnGauges().then(() => undefined, whyUnreadable);
    // An invariant that a few requests make false says nothing about a failover.
    this.#checksInvariants = hasInvariant(options) && !failureAmong(await invariants.settled());
  }

  /** Counts from now on. Call it while the stream is paused, after an earlier count. */
  async beginAnew(): Promise<void> {
    await this.#warmUp().catch((error: unknown) => {
      this.#whyUncounted ??= whyUnreadable(error);
    });
  }

  /** A pool notices only at their next use that the test has closed some of its connections. */
  async #warmUp(): Promise<void> {
    for (const request of this.#stream.requestNames) {
      const batch = await this.#sendBatch(request, WARM_UP, await this.#read());
      // Their late work must not be counted with that of the stream.
      this.#before = (await this.#awaitWorkOf(batch, this.#gauges ?? [])).after;
    }
  }

  /** @returns the batch as it is when these gauges have moved by it, or when the wait is over */
  async #awaitWorkOf(sent: Batch, gauges: readonly Gauge[]): Promise<Batch> {
    let batch = sent;
    const haveAllMoved = async (): Promise<boolean> => {
      batch = { ...batch, after: await this.#read() };
      return gauges.every((gauge) => fitsBatch(gauge, batch));
    };
    await this.#bed.until(haveAllMoved, SLOW_JOB, LOOK_INTERVAL);
    return batch;
  }

  /** Lets the instances finish their jobs before one of them is killed, which could lose a job. */
  async whileAtRest(kill: () => Promise<void>): Promise<void> {
    if (!this.#hasJobs) return kill();
    using _ = await this.#stream.pause();
    const isAtRest = await this.#awaitRest().then(({ isAtRest }) => isAtRest, whyUnreadable);
    if (isAtRest !== true) {
      this.#whyUncounted ??= KILLED_AT_WORK;
      this.#checksInvariants = false;
    }
    await kill();
  }

  async #falseInvariant(): Promise<FalseInvariant | undefined> {
    if (!this.#checksInvariants) return undefined;
    const failure = failureAmong(await this.#bed.invariants.ask());
    if (failure?.result !== 'broken') return undefined;
    return { invariant: failure.invariant, output: failure.output };
  }

  /** Undefined if the data cannot be read. */
  async #reading(): Promise<Reading | undefined> {
    if (this.#whyUncounted !== undefined) return undefined;
    // A request that is confirmed during the read must not count as missing.
    const { tally } = this.#stream;
    const after = await this.#read().catch(whyUnreadable);
    if (typeof after !== 'string') return { tally, before: this.#before, after };
    this.#whyUncounted = after;
    return undefined;
  }

  /**
   * A list may have reached its cap, or a stock its end, and then falls behind without any loss. So
   * a measure that is off must show that it still moves by its step.
   */
  async #gaugesThatStillMove(reading: Reading): Promise<readonly Gauge[]> {
    let gauges = this.#gauges ?? [];
    const suspects = gauges.filter((gauge) => deviationOfGauge(gauge, reading) !== 0);
    for (const request of new Set(suspects.flatMap(({ requests }) => requests))) {
      const sent = await this.#sendBatch(request, 2, await this.#read());
      const batch = await this.#awaitWorkOf(sent, suspects);
      gauges = gauges.filter((gauge) => !suspects.includes(gauge) || fitsBatch(gauge, batch));
    }
    return this.#withoutCleanedUp(
      gauges,
      gauges.filter((gauge) => deviationOfGauge(gauge, reading) < 0),
    );
  }

  /** A scheduled job may remove what the requests add, as it does with expired reservations. */
  async #withoutCleanedUp(
    gauges: readonly Gauge[],
    short: readonly Gauge[],
  ): Promise<readonly Gauge[]> {
    if (short.length === 0) return gauges;
    const before = await this.#read();
    const cleanedUp = new Set<Gauge>();
    const areAllCleanedUp = async (): Promise<boolean> => {
      const after = await this.#read();
      for (const gauge of short) if (hasGoneBack(gauge, before, after)) cleanedUp.add(gauge);
      return cleanedUp.size === short.length;
    };
    await this.#bed.until(areAllCleanedUp, CLEAN_UP_LIMIT, LOOK_INTERVAL);
    return gauges.filter((gauge) => !cleanedUp.has(gauge));
  }

  #brokenDelivery(gauges: readonly Gauge[], reading: Reading): FalseInvariant | undefined {
    const { delivery } = this.#bed.options;
    const isForbidden = (deviation: number): boolean =>
      (deviation < 0 && forbidsLoss(delivery)) || (deviation > 0 && forbidsRepeat(delivery));
    const broken = gauges.filter(
      (gauge) => gauge.source === 'calls' && isForbidden(deviationOfGauge(gauge, reading)),
    );
    if (broken.length === 0) return undefined;
    const output = countInWords(countedWorkOf(broken, reading));
    return { invariant: `--delivery ${delivery}`, output, isDelivery: true };
  }

  async #awaitMissingWork(): Promise<Millis | undefined> {
    const isComplete = async (): Promise<boolean> => {
      const reading = await this.#reading();
      const lacksWork =
        reading && this.#gauges?.some((gauge) => deviationOfGauge(gauge, reading) < 0);
      return !lacksWork && !(await this.#falseInvariant());
    };
    let mayStoreJob: Promise<boolean> | undefined;
    const hasChangedKeys = async (): Promise<boolean> => {
      const changes = await this.#readKeys().catch(() => undefined);
      return changes?.some(({ after }) => after !== undefined) ?? true;
    };
    return awaitLateWork(this.#bed, {
      isAsync: this.#hasJobs,
      mayBeResumed: () => {
        mayStoreJob ??= hasChangedKeys();
        return mayStoreJob;
      },
      isDone: isComplete,
    });
  }

  /**
   * Ends the stream, and says what it has left.
   * @param onDoubt is called before the wait for late work, if an invariant is false by then
   */
  async count(onDoubt?: (requests: number) => void): Promise<CountLine> {
    await this.#stream.pause();
    await this.#awaitRest().catch(whyUnreadable);
    if (onDoubt && (await this.#falseInvariant())) onDoubt(this.#stream.sentCount);
    const waited = await this.#awaitMissingWork();
    const brokenInvariant = waited === undefined ? undefined : await this.#falseInvariant();
    const reading = await this.#reading();
    const gauges = reading && (await this.#gaugesThatStillMove(reading).catch(() => this.#gauges));
    // A gauge that no longer moves with the requests is dropped for good,
    // because it would also miscount the work of the next failover on these servers.
    this.#gauges = gauges ?? this.#gauges;
    const { overlapping, sentCount: requests } = this.#stream;

    const isCounted = reading && gauges?.length;
    const work: WorkCount = isCounted
      ? { ...countedWorkOf(gauges, reading), ...(overlapping > 0 && { overlapping }) }
      : { kind: 'uncounted', why: this.#whyUncounted ?? NOTHING_MOVES };
    const falseInvariant =
      brokenInvariant ?? (isCounted ? this.#brokenDelivery(gauges, reading) : undefined);
    return {
      type: 'count',
      work,
      requests,
      ...(this.#checksInvariants && { checksInvariants: true }),
      ...(falseInvariant && { falseInvariant }),
      ...(waited !== undefined && { waited }),
    };
  }
}
