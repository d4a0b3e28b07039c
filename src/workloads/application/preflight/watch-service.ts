/**
 * The first step of an application's preflight: lets one instance work, and watches it until some
 * witness has shown its holds.
 */

import { writeFileSync } from 'node:fs';
import { Tail } from '../../../history/tail.ts';
import { blindnessInWords, isBlindness } from '../../../model/conversation.ts';
import { BlindProxyError, UsageError } from '../../../model/errors.ts';
import type { EventOf } from '../../../model/event.ts';
import { type ServiceOptions, startLimitOf } from '../../../model/service.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { lateStartError, showStart } from '../../../testbed/drivers/slow-start.ts';
import { unreadableWorkLog } from '../../lock/preflight/outcome.ts';
import { FIRST_INSTANCE, type PreflightBed } from '../../lock/preflight/preflight-bed.ts';
import {
  type KeyFamily,
  type KeyUse,
  keyFamiliesOf,
  keyUsesIn,
  looksLikeLock,
} from './key-families.ts';
import { type SeenLog, seenLogOf, type TimedLine } from './seen-log.ts';
import { noHoldSeen, type Observation, whichCall } from './service-refusals.ts';
import { chooseKeyFamily, hasSeenEnough, otherLockFamiliesOf } from './service-traits.ts';

const LOOK_INTERVAL: Millis = 200;
const READ_INTERVAL: Millis = 10;
/**
 * `--load` starts this long after the service listens. A service that takes no lock until then has
 * no work of its own.
 */
const BEFORE_LOAD: Millis = 600;
/**
 * How long an instance has to show a hold. If it is visibly at work, it shows one soon. If it is
 * idle, it may be waiting for a timer of a minute.
 */
const LIMITS = { atWork: 12_000, idle: 65_000 } as const satisfies Record<string, Millis>;
/** A scheduler may notice this late that a job is due. */
const LATE_JOB: Millis = 3_000;
/** An instance that uses this share of a processor is still starting. */
const STARTING_CPU_SHARE = 0.1;
/** A possible leader that has stayed inside for this long is taken to be one. */
const SHORTEST_TERM: Millis = 3_000;
/**
 * If the program uses the work address as an API, the error lists its calls for the user to choose
 * from. After the first call, further ones are collected for this long.
 */
const CALLS_WAIT: Millis = 1_500;
/** Only this many lines are kept. They are the latest ones, since the first may all be a banner. */
const MOST_LINES = 5_000;

/** What the steps of an application's preflight share. */
export interface ServiceContext {
  readonly bed: PreflightBed;
  /** The program's name in messages. */
  readonly name: string;
  readonly on: TopologyKind;
  readonly options: ServiceOptions;
  /** What the user says that its lock promises. */
  readonly contract?: Contract | undefined;

  readonly argumentsAndVariables: readonly string[];
  /** An earlier start has written to the events file. */
  readonly writesEvents: boolean;
  /** LOCK_TTL_MS of its instances. */
  readonly askedTtl: Millis;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** What the first instance has shown so far. */
export interface InstanceActivity {
  /** The first hold that the work address or the events file has shown. */
  readonly firstEnter: EventOf<'enter'> | undefined;
  /** Each time that it has created and released a key on Redis. */
  readonly uses: readonly KeyUse[];
  /** The family of keys, such as `order:*`, that is most likely its lock. */
  readonly family: KeyFamily | undefined;
  readonly log: SeenLog | undefined;
  /** Its log shows a holder that stays inside, as an elected leader does. */
  readonly isLeader: boolean;
  /** When `--load` began. Undefined without it. */
  readonly loadedAt: Nanos | undefined;
  /** The lines that the service had printed by then. */
  readonly linesBeforeLoad: number;
}

/** The output of the first instance, with the time at which each line was read. */
class Output implements Disposable {
  readonly lines: TimedLine[] = [];
  readonly #tail: Tail;
  readonly #timer: NodeJS.Timeout;
  /** The number of lines so far, including those that are no longer kept. */
  count = 0;

  constructor(bed: PreflightBed) {
    writeFileSync(bed.serviceOutput, '', { flag: 'a' });
    this.#tail = new Tail(bed.serviceOutput);
    this.#timer = setInterval(() => {
      for (const text of this.#tail.lines()) {
        this.lines.push({ text, wall: bed.wall, number: this.count++ });
      }
      if (this.lines.length > 2 * MOST_LINES) this.lines.splice(0, this.lines.length - MOST_LINES);
    }, READ_INTERVAL);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#tail[Symbol.dispose]();
  }
}

/**
 * Whether the user has given the program the work address, so that calls to it are to be expected.
 */
const namesWorkAddress = ({ argumentsAndVariables, options }: ServiceContext): boolean =>
  options.call !== undefined ||
  argumentsAndVariables.some((text) => /\{work\}|WORK_URL/.test(text));

/** Whether the work address stands in for an API, whose paths the user did not choose. */
const usesWorkAddressAsApi = ({ bed, argumentsAndVariables, options }: ServiceContext): boolean => {
  // An API needs a base URL, so `{work}` must be passed without a path after it.
  if (
    options.call !== undefined ||
    !argumentsAndVariables.some((text) => /\{work\}\/?(?:$|[\s"'])/.test(text))
  ) {
    return false;
  }
  // A service under `--load` is taken for a client of an API. So is one whose calls have fields, or
  // a path of several parts, which a plain `WORK_URL/KEY` does not have.
  return (
    options.load !== undefined ||
    [...bed.work.seen.values()].some(
      ({ route, fields }) => fields.length > 0 || /\/.+\/./.test(route),
    )
  );
};

const rerunsIn = (bed: PreflightBed): number =>
  bed.events.filter(({ type }) => type === 'rerun').length;

const observationOf = (
  context: ServiceContext,
  { uses, log }: InstanceActivity,
  output: Output,
): Observation => {
  const { bed, on, options } = context;
  return {
    options,
    namesWork: namesWorkAddress(context),
    variable: on === 'other' ? undefined : clientsOf(on)?.variable,
    hasQueries: bed.usedServers.size > 0,
    lockFamilies: keyFamiliesOf(uses.filter(looksLikeLock)),
    lines: output.lines.map(({ text }) => text),
    log,
    calls: [...bed.work.seen.values()],
    hasForeignClient: bed.work.hasForeignClient,
    hasUnencodedKey: bed.work.hasUnencodedKey,
    loadOutcome: options.load === undefined ? undefined : bed.lastLineOf(FIRST_INSTANCE),
  };
};

/**
 * Decides when to stop waiting for an instance that shows no hold. The time counts from when it has
 * finished starting.
 */
class WatchDeadline {
  readonly #context: ServiceContext;
  readonly #began: Nanos;
  #readyAt: Nanos | undefined;
  /** The instance's total CPU time at the last check. */
  #lastCpuSample: { readonly at: Nanos; readonly cpu: Millis };
  #linesWhenReady = 0;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#began = context.bed.now;
    this.#lastCpuSample = { at: this.#began, cpu: 0 };
  }

  get isStarting(): boolean {
    return this.#readyAt === undefined;
  }

  /** Whether a scheduler's first job may still be to come, since no whole period has passed. */
  get isInFirstPeriod(): boolean {
    const { bed, contract } = this.#context;
    if (!contract?.oncePer) return false;
    return nanosToMillis(bed.now - (this.#readyAt ?? bed.now)) < this.#period + LATE_JOB;
  }

  get #period(): Millis {
    return Math.min(this.#context.contract?.oncePer?.length ?? 0, LIMITS.idle);
  }

  /**
   * Tells the user if the instance still seems to be starting. This is only a remark, because a
   * busy program that never takes a lock looks the same.
   */
  sayIfStarting(): void {
    if (!this.isStarting) return;
    const { bed, name, options, say } = this.#context;
    const limit = startLimitOf(options);
    say(lateStartError({ instance: name, limit, output: bed.serviceOutput }).sentence);
  }

  isOver(lineCount: number, activity: InstanceActivity): boolean {
    const { bed, options, writesEvents } = this.#context;
    const { now } = bed;
    const isStartLate = nanosToMillis(now - this.#began) > startLimitOf(options);
    // A program that is known to write the events file has all of `--start-timeout` to show a hold.
    if (writesEvents) return isStartLate;
    if (this.#readyAt === undefined && nanosToMillis(now - this.#lastCpuSample.at) > 1_000) {
      this.#checkReadiness(now, lineCount);
    }
    if (this.#readyAt === undefined) return isStartLate;
    return nanosToMillis(now - this.#readyAt) > this.#limit(lineCount, activity);
  }

  /** The instance has started once it rests, its command has ended, or it has answered its load. */
  #checkReadiness(now: Nanos, lineCount: number): void {
    const { bed, options } = this.#context;
    const cpu = bed.contenders.cpu(FIRST_INSTANCE);
    const isResting =
      cpu - this.#lastCpuSample.cpu <
        STARTING_CPU_SHARE * nanosToMillis(now - this.#lastCpuSample.at) &&
      !bed.contenders.isRunnable(FIRST_INSTANCE);
    const hasAnswered = options.load !== undefined && bed.lastLineOf(FIRST_INSTANCE) !== undefined;
    if (rerunsIn(bed) > 0 || isResting || hasAnswered) this.#readyAt = now;
    this.#lastCpuSample = { at: now, cpu };
    this.#linesWhenReady = lineCount;
  }

  /** The short limit is for an instance that visibly works, and yet is in no hold. */
  #limit(lineCount: number, { uses, log }: InstanceActivity): Millis {
    const { bed, options } = this.#context;
    // A hold that has begun and not ended may just be a long one.
    const isInLoggedHold = log !== undefined && log.holds.length === 0 && !log.repeatsEntry;
    const isInHold = isInLoggedHold || (uses.length === 0 && this.#mayBeInHoldOfKey);
    const isAtWork =
      options.load !== undefined ||
      rerunsIn(bed) > 1 ||
      uses.length > 1 ||
      lineCount - this.#linesWhenReady > 5;
    return Math.max(this.#period + LIMITS.atWork, isAtWork && !isInHold ? 0 : LIMITS.idle);
  }

  /**
   * Whether the instance has created a key, and only its queries are expected to show its holds.
   */
  get #mayBeInHoldOfKey(): boolean {
    const { bed, options } = this.#context;
    return (
      !namesWorkAddress(this.#context) &&
      !options.enter &&
      bed.events.some((event) => event.type === 'change' && event.what === 'created')
    );
  }
}

/**
 * Whether holds are expected from the work address or the events file, so that nothing else will
 * do.
 */
const expectsReportedHold = (context: ServiceContext): boolean =>
  namesWorkAddress(context) || context.writesEvents;

/**
 * @throws UsageError for a mistake in what the program reports, BlindProxyError if only its queries
 *   could show its holds and they cannot be read
 */
const checkObservable = (context: ServiceContext, hasEntered: boolean): void => {
  const { bed, name, on, options } = context;
  if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
  if (bed.work.wrongHeader !== undefined) {
    throw new UsageError(
      `${name} sent WORK_URL a request with a wrong header: ${bed.work.wrongHeader}`,
    );
  }
  const hasOtherWitness = hasEntered || expectsReportedHold(context) || options.enter;
  if (hasOtherWitness || !hasAbility(on, 'redis')) return;
  // Such an event says that the proxy cannot follow the instance's queries or their effects.
  const blindness = bed.events.find(isBlindness);
  if (blindness) throw new BlindProxyError(blindnessInWords(blindness));
};

const showsLeader = ({ bed, contract }: ServiceContext, log: SeenLog | undefined): boolean => {
  const termLength = log?.insideSince === undefined ? 0 : bed.wall - log.insideSince;
  return (contract?.leader === true || log?.isOfLeader === true) && termLength > SHORTEST_TERM;
};

/**
 * Whether the queries or the log have shown enough holds to stop watching.
 * @param isOver the time is up, so whatever was seen must do
 */
const hasEnoughHolds = (
  { bed, options, contract }: ServiceContext,
  { family, log }: InstanceActivity,
  began: Nanos,
  isOver: boolean,
): boolean => {
  const loggedHolds = log?.flaw === undefined ? (log?.holds.length ?? 0) : 0;
  // If the user has named a message with `--enter`, the queries alone are not enough.
  if (family !== undefined && (!options.enter || loggedHolds > 0)) {
    return isOver || hasSeenEnough(family, began, bed.now);
  }
  // Two logged holds are wanted. One must do if the next is a period away, or if the command has
  // ended three times without another.
  const expectsNoFurtherHold = isOver || contract?.oncePer !== undefined || rerunsIn(bed) > 2;
  const neededHolds = expectsNoFurtherHold ? 1 : 2;
  return loggedHolds >= neededHolds;
};

/**
 * Whether the locks so far may all be a library's housekeeping, so that the real work is worth
 * waiting for. Schedulers and queues take such locks long before their first job.
 */
const mayBeHousekeeping = (
  { options }: ServiceContext,
  { family, uses, log }: InstanceActivity,
  deadline: WatchDeadline,
): boolean => {
  if (!family || (log?.holds.length ?? 0) > 0) return false;
  const isChosenByUser = options.key !== undefined || options.load !== undefined;
  return (
    deadline.isInFirstPeriod || (!isChosenByUser && otherLockFamiliesOf(family, uses).length > 0)
  );
};

/** Searches the instance's queries and its log for holds. `readTime` is how long that took. */
const readHolds = async (context: ServiceContext, output: Output) => {
  const { bed, on, options } = context;
  const startedAt = bed.now;
  const uses = hasAbility(on, 'redis') ? keyUsesIn(bed.run.traffic.all, options.key) : [];
  const log = await seenLogOf(output.lines, options);
  const readTime = nanosToMillis(bed.now - startedAt);
  return {
    uses,
    family: chooseKeyFamily(uses, log, options),
    log,
    isLeader: showsLeader(context, log),
    readTime,
  };
};

/**
 * Lets the instance begin its work, and returns once it has shown enough holds.
 * @throws UsageError if it shows no hold, or uses the work address as an API without `--call`
 */
export const watchService = async (context: ServiceContext): Promise<InstanceActivity> => {
  const { bed, name, options } = context;
  using output = new Output(bed);
  if (options.load !== undefined) await bed.rest(BEFORE_LOAD);
  const began = bed.now;
  const load = {
    loadedAt: options.load === undefined ? undefined : began,
    linesBeforeLoad: output.count,
  };
  const deadline = new WatchDeadline(context);
  bed.contenders.go();
  using startProgress = showStart(
    (text) => bed.doing(text),
    bed.logs,
    () => FIRST_INSTANCE,
  );
  let wait = LOOK_INTERVAL;
  while (true) {
    if (!deadline.isStarting) startProgress[Symbol.dispose]();
    const firstEnter = await awaitReportedHold(context, wait, deadline.isStarting);
    const { readTime, ...holds } = await readHolds(context, output);
    // Each look reads all lines again, which must not take more than a quarter of the time.
    wait = Math.max(LOOK_INTERVAL, 3 * readTime);
    const activity = { firstEnter, ...holds, ...load };
    if (firstEnter) return activity;
    const isOver = deadline.isOver(output.count, activity);
    const hasEnough = activity.isLeader || hasEnoughHolds(context, activity, began, isOver);
    const awaitsRealWork =
      !isOver && !activity.isLeader && mayBeHousekeeping(context, activity, deadline);
    if (hasEnough && !expectsReportedHold(context) && !awaitsRealWork) return activity;
    if (isOver) {
      deadline.sayIfStarting();
      throw noHoldSeen(name, observationOf(context, activity, output));
    }
  }
};

/**
 * Waits for the work address or the events file to report a hold. Undefined if none does within the
 * limit.
 */
const awaitReportedHold = async (
  context: ServiceContext,
  limit: Millis,
  isStarting: boolean,
): Promise<EventOf<'enter'> | undefined> => {
  const { bed, name } = context;
  // The progress line shows the start for as long as that lasts.
  const what = isStarting ? undefined : 'its first work';
  const event = await bed.nextEnter(what, () => true, limit);
  checkObservable(context, event !== undefined);
  if (event && usesWorkAddressAsApi(context)) {
    await bed.rest(CALLS_WAIT);
    throw whichCall(name, [...bed.work.seen.values()]);
  }
  return event;
};
