/**
 * Counts what a stream of requests has stored across a failover, and checks the user's invariants.
 * Before the stream, a few requests show what each of them leaves. Afterwards each confirmed
 * request must have left that exactly once.
 */

import { UsageError } from '../../../../model/errors.ts';
import { hasInvariant } from '../../../../model/service.ts';
import type { CountLine, FalseInvariant } from '../../../../model/stored/recovery-lines.ts';
import type { WorkCount } from '../../../../model/stored/work-count.ts';
import type { Millis } from '../../../../model/time.ts';
import { PART_PERIOD } from '../../../../model/tolerances.ts';
import type { RequestStream, SentRequest } from '../../play/stream/request-stream.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import { awaitLateWork } from '../../service/calls/late-work.ts';
import { countedTablesOf } from '../account/counted-tables.ts';
import { verdictOn } from './count-verdict.ts';
import { type Count, countWork } from './count-work.ts';
import { DataWatch, LOOK_INTERVAL, whyUnreadable } from './data-watch.ts';
import {
  type Batch,
  fitsBatch,
  type Gauge,
  gaugesIn,
  hasGoneBack,
  lateGaugesIn,
  rowGaugeOf,
  shareIdOf,
} from './gauges.ts';
import { isOff, totalOf } from './measures.ts';
import { SAMPLE_SIZE } from './pieces/ledgers.ts';
import { isOfKeys, type Quantities } from './quantities.ts';
import { type Shortfall, shortfallOf } from './shortfall.ts';
import {
  tableWritesOf,
  trafficEvidenceOf,
  unwritingAmong,
  workersTablesOf,
} from './traffic-evidence.ts';
import { workGaugesAmong } from './work-gauges.ts';

/** Two sizes tell a request's step from the clock's. Their sum must be a ledger's sample size. */
const BATCH_SIZES = [1, SAMPLE_SIZE - 1];
/** How long an experiment waits for the work of its requests. A worker may poll every 15 s. */
const SLOW_JOB: Millis = 20_000;
/** A job that comes as often as a part of the work has then had its turn. */
const CLEAN_UP_LIMIT: Millis = PART_PERIOD + 2_000;

const NOTHING_MOVES = 'no request changes the data by the same step each time';
const STEP_HAS_CHANGED = 'the requests now store more than they did before the fault';
const KILLED_AT_WORK = 'the test had to stop an instance that may have had a job';

interface CountOptions {
  /** Called before the wait for late work, if an invariant is false by then. */
  readonly onDoubt?: ((requests: number) => void) | undefined;
  /** Ends that wait, since nobody needs the count any more. */
  readonly isNeedless?: () => boolean;
}

export class WorkCounter {
  readonly #bed: DataBed;
  readonly #stream: RequestStream;
  readonly #data: DataWatch;
  /** All gauges, including the ones that do not measure work, such as a queue's statistics. */
  #gauges: readonly Gauge[] = [];
  /** The gauges that have failed an experiment. They stay out of later counts too. */
  readonly #refuted = new Set<string>();
  /** The tables of `--count`. */
  #named: readonly string[] | undefined;
  #before: Quantities = new Map();
  /** How many requests had been confirmed when the data was first read. */
  #confirmedEarlier: number | undefined;
  #whyUncounted: string | undefined;
  #checksInvariants = false;
  /** Why the work was not counted even before any fault. */
  #whyNeverCounted: string | undefined;
  #hasKilledAtWork = false;

  constructor(bed: DataBed, stream: RequestStream) {
    this.#bed = bed;
    this.#stream = stream;
    this.#data = new DataWatch(bed);
  }

  /** For `catch`. */
  readonly #leaveUncounted = (error: unknown): undefined => {
    this.#whyUncounted ??= whyUnreadable(error);
  };

  readonly #holds = (gauge: Gauge): boolean => !this.#refuted.has(shareIdOf(gauge));

  /** Reads the data once. If that precedes the first request, late work is counted exactly. */
  async watch(): Promise<void> {
    if (this.#confirmedEarlier !== undefined) return;
    this.#confirmedEarlier = this.#stream.confirmedCount;
    await this.#data.begin().catch(this.#leaveUncounted);
  }

  #workAmong(gauges: readonly Gauge[]): Gauge[] {
    const bed = this.#bed;
    return workGaugesAmong(gauges, {
      writes: tableWritesOf(bed, bed.instances),
      isWrittenByWorker: workersTablesOf(bed),
      hasJobs: this.#data.hasJobs,
      ignored: bed.options.ignoredData ?? [],
      named: this.#named,
    });
  }

  async #sendBatch(request: string, size: number, before: Quantities): Promise<Batch> {
    // A stored fencing token would otherwise grow in even steps too, although it counts no work.
    await this.#bed.testbed.cluster.lockNodes[0]?.server.skipToken?.();
    const accepted = await this.#stream.sendApart(request, size);
    const atReply = await this.#data.read();
    return { request, accepted, before, atReply, after: (await this.#data.awaitRest()).quantities };
  }

  async #learnGauges(): Promise<void> {
    const batches: Batch[] = [];
    this.#before = (await this.#data.awaitRest()).quantities;
    // A later login would spoil a measure that it moves too, such as the rows of an audit log.
    if (await this.#stream.logInAside()) {
      const { quantities: after } = await this.#data.awaitRest();
      batches.push({ request: 'login', accepted: 0, before: this.#before, atReply: after, after });
      this.#before = after;
    }
    for (const request of this.#stream.requestNames) {
      for (const size of BATCH_SIZES) {
        const batch = await this.#sendBatch(request, size, this.#before);
        batches.push(batch);
        this.#before = batch.after;
      }
    }
    this.#gauges = gaugesIn(batches);
    await this.#findNamedTables();
    this.#data.endLearning({ readsKeys: this.#workAmong(this.#gauges).some(isOfKeys) });
    if (this.#gauges.some(({ kind }) => kind === 'rows')) {
      this.#stream.onConfirmed = () => this.#data.glance();
    }
  }

  /** @throws UsageError if the test cannot count one of them */
  async #findNamedTables(): Promise<void> {
    this.#named = await countedTablesOf(this.#bed);
    const unmoved = this.#named?.find((name) => !this.#gauges.some(({ table }) => table === name));
    if (unmoved !== undefined && this.#stream.requestNames.length > 1) {
      throw new UsageError(`--count ${unmoved}: the test cannot tell which request fills it`, {
        hint: 'No request has changed it soon, and by the same step each time. If a slow job fills it, test its request alone.',
      });
    }
  }

  /** Call it before the stream starts. */
  async learn(): Promise<void> {
    const { options, invariants } = this.#bed;
    await this.watch();
    if (this.#whyUncounted === undefined) await this.#learnGauges().catch(this.#leaveUncounted);
    // An invariant that a few requests make false says nothing about a failover.
    this.#checksInvariants = hasInvariant(options) && !failureAmong(await invariants.settled());
    this.#whyNeverCounted = this.#whyUncounted;
  }

  /** Counts from now on. Call it while the stream is paused, after an earlier count. */
  async beginAnew(): Promise<void> {
    await this.#warmUp().catch(this.#leaveUncounted);
  }

  /**
   * Waits for the work that a stuck instance has left undone, which must not be counted with that of
   * the next failover.
   * @returns whether a further failover can be judged as well as the first
   */
  async settle(isNeedless: () => boolean): Promise<boolean> {
    if (this.#hasKilledAtWork || isNeedless()) return false;
    const { falseInvariant } = await this.count({ isNeedless });
    return !falseInvariant && !isNeedless() && this.#whyUncounted === this.#whyNeverCounted;
  }

  /** A pool notices only at their next use that the test has closed some of its connections. */
  async #warmUp(): Promise<void> {
    for (const request of this.#stream.requestNames) {
      const batch = await this.#sendBatch(request, SAMPLE_SIZE, await this.#data.read());
      // Their late work must not be counted with that of the stream.
      await this.#awaitWorkOf(batch, this.#workAmong(this.#gauges));
    }
    this.#before = await this.#data.read({ withKeys: true });
  }

  /** @returns the batch as it is when these gauges have moved by it, or when the wait is over */
  async #awaitWorkOf(sent: Batch, gauges: readonly Gauge[]): Promise<Batch> {
    let batch = sent;
    const haveAllMoved = async (): Promise<boolean> => {
      batch = { ...batch, after: await this.#data.read() };
      return gauges.every((gauge) => fitsBatch(gauge, batch));
    };
    await this.#bed.until(haveAllMoved, SLOW_JOB, LOOK_INTERVAL);
    return batch;
  }

  /** Lets the instances finish their jobs before one of them is killed, which could lose a job. */
  async whileAtRest(kill: () => Promise<void>): Promise<void> {
    if (!this.#data.hasJobs) return kill();
    using _ = await this.#stream.pause();
    const isAtRest = await this.#data.awaitRest().then(({ isAtRest }) => isAtRest, whyUnreadable);
    if (isAtRest !== true) {
      this.#hasKilledAtWork = true;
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
  async #count(withKeys = false): Promise<Count | undefined> {
    if (this.#whyUncounted !== undefined) return undefined;
    // A request that is confirmed during the read must not count as missing.
    const { sent: requests, confirmedCount } = this.#stream;
    const data = await this.#data.readAll({ withKeys }).catch(this.#leaveUncounted);
    if (!data) return undefined;
    const { quantities: after, tables, looks } = data;
    const now = this.#bed.wallClock();
    const unwritingOf = (names: readonly string[]) => unwritingAmong(this.#bed, names);
    return countWork(
      [...this.#gauges, ...this.#lateGauges(after, requests, confirmedCount).filter(this.#holds)],
      { requests, before: this.#before, after, tables, looks, now, unwritingOf },
      {
        workAmong: (gauges) => this.#workAmong(gauges.filter(this.#holds)),
        isNamed: this.#named !== undefined,
      },
    );
  }

  /** With several requests, nothing would show which of them a late row belongs to. */
  #lateGauges(after: Quantities, sent: readonly SentRequest[], confirmedCount: number): Gauge[] {
    const [request, ...others] = this.#stream.requestNames;
    if (request === undefined || others.length > 0) return [];
    const inStream = totalOf(sent).confirmed;
    const inAll = confirmedCount - (this.#confirmedEarlier ?? 0);
    const late = lateGaugesIn(after, this.#gauges, { request, inAll, inStream });
    const known = [...this.#gauges, ...late];
    // The user has said that each request leaves a row there, however few have come so far.
    const awaited = (this.#named ?? [])
      .filter((name) => !known.some(({ table }) => table === name))
      .map((table) => rowGaugeOf(table, { request, inAll, inStream }));
    return [...late, ...awaited];
  }

  /**
   * A list may have reached its cap, or a stock its end, and then falls behind without any loss. So
   * a gauge that is off must show that it still moves by its step. A row that one request has twice
   * is a proof by itself.
   */
  async #refuteGauges({ work }: Count): Promise<void> {
    const suspects = work.filter((counted) =>
      counted.isTied ? counted.missing > 0 && counted.repeated === 0 : isOff(counted),
    );
    for (const request of new Set(suspects.flatMap(({ requests }) => requests))) {
      const sent = await this.#sendBatch(request, 2, await this.#data.read());
      const batch = await this.#awaitWorkOf(sent, suspects);
      for (const gauge of suspects)
        if (!fitsBatch(gauge, batch)) this.#refuted.add(shareIdOf(gauge));
    }
    await this.#refuteCleanedUp(suspects.filter((one) => this.#holds(one) && one.missing > 0));
  }

  /** A scheduled job may remove what the requests add, as it does with expired reservations. */
  async #refuteCleanedUp(short: readonly Gauge[]): Promise<void> {
    if (short.length === 0) return;
    const before = await this.#data.read();
    const areAllCleanedUp = async (): Promise<boolean> => {
      const after = await this.#data.read();
      for (const gauge of short)
        if (hasGoneBack(gauge, before, after)) this.#refuted.add(shareIdOf(gauge));
      return !short.some(this.#holds);
    };
    await this.#bed.until(areAllCleanedUp, CLEAN_UP_LIMIT, LOOK_INTERVAL);
  }

  /** The user vouches for the tables of `--count`, so those get no experiment. */
  async #withoutRefuted(count: Count): Promise<Count> {
    if (!this.#named) await this.#refuteGauges(count).catch(whyUnreadable);
    const all = count.all.filter(this.#holds);
    // In the next failover on these servers, a late gauge is known from the start.
    this.#gauges = all.map((gauge) => ({ ...gauge, origin: undefined }));
    return { reading: count.reading, all, work: count.work.filter(this.#holds) };
  }

  /** Rows may be stored late by any application, as by one that keeps a failed write in memory. */
  async #awaitMissingWork(isNeedless?: () => boolean): Promise<Millis | undefined> {
    const shortIn = (count: Count | undefined): Gauge[] =>
      count?.work.filter(({ missing }) => missing > 0) ?? [];
    const lacksRows = shortIn(await this.#count()).some(({ kind }) => kind === 'rows');
    return awaitLateWork(this.#bed, {
      isAsync: this.#data.hasJobs || lacksRows,
      isDone: async () =>
        isNeedless?.() ||
        (shortIn(await this.#count()).length === 0 && !(await this.#falseInvariant())),
    });
  }

  #shortfallOf(count: Count): Shortfall | undefined {
    const { comparedData, instances } = this.#bed;
    return shortfallOf({
      ...count,
      ...trafficEvidenceOf(this.#bed),
      seesAllData: comparedData.uncomparedServers.length === 0,
      instances: instances.length,
    });
  }

  /** @param first the count before any of its gauges was refuted */
  #uncounted(first: Count | undefined): WorkCount {
    // A cap or a clean-up explains only too little. Too much may be work that is now repeated.
    const hadExcess = first?.work.some(({ repeated }) => repeated > 0);
    const why = this.#whyUncounted ?? (hadExcess ? STEP_HAS_CHANGED : undefined);
    return why === undefined
      ? { kind: 'uncounted', why: NOTHING_MOVES, reason: 'nothing-to-count' }
      : { kind: 'uncounted', why, reason: 'failed' };
  }

  /** Ends the stream, and says what it has left. */
  async count({ onDoubt, isNeedless }: CountOptions = {}): Promise<CountLine> {
    const { options } = this.#bed;
    await this.#stream.pause();
    const retried = await this.#stream.retryFailed();
    await this.#data.awaitRest().catch(whyUnreadable);
    if (onDoubt && (await this.#falseInvariant())) onDoubt(this.#stream.sentCount);
    const waited = await this.#awaitMissingWork(isNeedless);
    const brokenInvariant = waited === undefined ? undefined : await this.#falseInvariant();
    const first = await this.#count(waited !== undefined);
    const count = first && (await this.#withoutRefuted(first));
    const { overlapping, sentCount: requests } = this.#stream;

    const shortfall = count && waited !== undefined ? this.#shortfallOf(count) : undefined;
    const { delivery } = options;
    const facts = { shortfall, overlapping, retried, named: this.#named, delivery };
    const verdict = count?.work.length ? verdictOn(count, facts) : undefined;
    const falseInvariant = brokenInvariant ?? verdict?.brokenPromise;
    return {
      type: 'count',
      work: verdict?.work ?? this.#uncounted(first),
      requests,
      ...(this.#checksInvariants && { checksInvariants: true }),
      ...(falseInvariant && { falseInvariant }),
      ...(waited !== undefined && { waited }),
    };
  }
}
