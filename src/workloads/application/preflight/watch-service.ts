/**
 * Watches the first copy of a service until one witness has shown its holds: the work address, the
 * events file, its log or its requests.
 */

import { writeFileSync } from 'node:fs';
import { Tail } from '../../../history/tail.ts';
import type { Contract } from '../../../model/contract.ts';
import { blindnessInWords, isBlindness } from '../../../model/conversation.ts';
import { BlindTapError, UsageError } from '../../../model/errors.ts';
import type { EventOf } from '../../../model/event.ts';
import { SERVICE_START_LIMIT, type ServiceOptions } from '../../../model/service.ts';
import { type Millis, millis, type Nanos } from '../../../model/time.ts';
import { can, type TopologyKind } from '../../../model/topology.ts';
import { clientsOf } from '../../../servers/kinds.ts';
import { unreadableWorkLog } from '../../lock/preflight/application-found.ts';
import { FIRST_COPY, type PreflightBed } from '../../lock/preflight/preflight-bed.ts';
import {
  type KeyFamily,
  type KeyUse,
  keyFamiliesOf,
  keyUsesIn,
  looksLikeLock,
} from './request-holds.ts';
import { type SeenLog, seenLogOf, type TimedLine } from './seen-log.ts';
import { noHoldSeen, type Observation, whichCall } from './service-refusals.ts';
import { chooseKind, hasSeenEnough } from './service-traits.ts';

const LOOK_INTERVAL: Millis = 200;
const READ_INTERVAL: Millis = 10;
/** A service that takes no lock for this long after it began to listen has no work of its own. */
const BEFORE_LOAD: Millis = 600;
/**
 * A copy that is at work shows a hold within the first time. One that is idle may be waiting for a
 * timer of a minute.
 */
const LIMITS = { atWork: 12_000, idle: 65_000 } as const satisfies Record<string, Millis>;
/** A copy that uses this share of a processor is still starting. */
const STARTING_SHARE = 0.1;
/** A hold of a known kind of leader that has lasted this long is a term. */
const TERM: Millis = 3_000;
/** The calls of an API are shown when they have had this long to come. */
const CALLS_WAIT: Millis = 1_500;
/** The latest lines are kept, since a banner may be long. */
const MOST_LINES = 5_000;

export interface ServiceContext {
  readonly bed: PreflightBed;
  readonly name: string;
  readonly on: TopologyKind;
  readonly options: ServiceOptions;
  /** What the user says that its lock promises. */
  readonly contract?: Contract | undefined;
  /** The words of its command, and the values of `--env`. */
  readonly texts: readonly string[];
  /** An earlier start has written to the events file. */
  readonly writesEvents: boolean;
  /** LOCK_TTL_MS of its copies. */
  readonly askedTtl: Millis;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

export interface Sighting {
  /** The first hold that the work address or the events file has shown. */
  readonly first: EventOf<'enter'> | undefined;
  readonly uses: readonly KeyUse[];
  readonly kind: KeyFamily | undefined;
  readonly log: SeenLog | undefined;
  /** Its log shows a holder that stays. */
  readonly isLeader: boolean;
  /** When `--load` began. Undefined without it. */
  readonly loadedAt: Nanos | undefined;
  /** The lines that the service had printed by then. */
  readonly linesBeforeLoad: number;
}

/** The output of the first copy, with the time at which each line was read. */
class Output implements Disposable {
  readonly lines: TimedLine[] = [];
  readonly #tail: Tail;
  readonly #timer: NodeJS.Timeout;
  /** Including those that are not kept. */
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

const namesWork = ({ texts, options }: ServiceContext): boolean =>
  options.call !== undefined || texts.some((text) => /\{work\}|WORK_URL/.test(text));

/** Whether the work address stands in for an API, whose paths the user did not choose. */
const isApi = ({ bed, texts, options }: ServiceContext): boolean => {
  if (options.call !== undefined || !texts.some((text) => /\{work\}\/?(?:$|[\s"'])/.test(text))) {
    return false;
  }
  return (
    options.load !== undefined ||
    [...bed.work.seen.values()].some(
      ({ route, fields }) => fields.length > 0 || /\/.+\/./.test(route),
    )
  );
};

const observationOf = (
  context: ServiceContext,
  { uses, log }: Sighting,
  output: Output,
): Observation => {
  const { bed, on, options } = context;
  return {
    options,
    namesWork: namesWork(context),
    variable: on === 'other' ? undefined : clientsOf(on)?.variable,
    hasRequests: bed.usedServers.size > 0,
    kinds: keyFamiliesOf(uses.filter(looksLikeLock)),
    lines: output.lines.map(({ text }) => text),
    log,
    calls: [...bed.work.seen.values()],
    hasForeignClient: bed.work.hasForeignClient,
    hasUnencodedKey: bed.work.hasUnencodedKey,
    loadOutcome: options.load === undefined ? undefined : bed.lastLineOf(FIRST_COPY),
  };
};

/**
 * Tells how long a copy that shows no hold is waited for. The time counts from the end of its
 * start.
 */
class Patience {
  readonly #context: ServiceContext;
  readonly #began: Nanos;
  #readyAt: Nanos | undefined;
  #last: { readonly at: Nanos; readonly cpu: Millis };
  #linesWhenReady = 0;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#began = context.bed.now;
    this.#last = { at: this.#began, cpu: 0 };
  }

  isOver(lines: number, { uses, log }: Sighting): boolean {
    const { bed, options, contract } = this.#context;
    const { now } = bed;
    if (this.#context.writesEvents) return millis(now - this.#began) > SERVICE_START_LIMIT;
    const reruns = bed.events.filter(({ type }) => type === 'rerun').length;
    if (this.#readyAt === undefined && millis(now - this.#last.at) > 1_000) {
      const cpu = bed.contenders.cpu(FIRST_COPY);
      const isResting =
        cpu - this.#last.cpu < STARTING_SHARE * millis(now - this.#last.at) &&
        !bed.contenders.isRunnable(FIRST_COPY);
      const hasAnswered = options.load !== undefined && bed.lastLineOf(FIRST_COPY) !== undefined;
      if (reruns > 0 || isResting || hasAnswered) this.#readyAt = now;
      this.#last = { at: now, cpu };
      this.#linesWhenReady = lines;
    }
    if (this.#readyAt === undefined) return millis(now - this.#began) > SERVICE_START_LIMIT;
    // An entry without its end may be a long hold.
    const isInHold =
      (log !== undefined && log.holds.length === 0 && !log.repeatsEntry) ||
      (uses.length === 0 && this.#holdsKey);
    const isAtWork =
      options.load !== undefined ||
      reruns > 1 ||
      uses.length > 1 ||
      lines - this.#linesWhenReady > 5;
    const period = Math.min(contract?.oncePer?.length ?? 0, LIMITS.idle);
    return (
      millis(now - this.#readyAt) > (isAtWork && !isInHold ? period + LIMITS.atWork : LIMITS.idle)
    );
  }

  get #holdsKey(): boolean {
    const { bed, options } = this.#context;
    return (
      !namesWork(this.#context) &&
      !options.enter &&
      bed.events.some((event) => event.type === 'change' && event.what === 'created')
    );
  }
}

/** @throws UsageError if it shows no hold, or calls an API whose key is not known */
export const watchService = async (context: ServiceContext): Promise<Sighting> => {
  const { bed, name, on, options, contract } = context;
  using output = new Output(bed);
  if (options.load !== undefined) await bed.rest(BEFORE_LOAD);
  const began = bed.now;
  const linesBeforeLoad = output.count;
  const loadedAt = options.load === undefined ? undefined : began;
  const awaitsReport = namesWork(context) || context.writesEvents;
  const patience = new Patience(context);
  bed.contenders.go();
  // Reading all lines again must not take more than a share of the time.
  for (let wait = LOOK_INTERVAL; ; ) {
    const event = await bed.next('its first holds', ({ type }) => type === 'enter', wait);
    if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
    if (bed.work.wrongHeader !== undefined) {
      throw new UsageError(
        `${name} called the work address with a wrong header: ${bed.work.wrongHeader}`,
      );
    }
    const blindness =
      awaitsReport || options.enter || !can(on, 'redis') ? undefined : bed.events.find(isBlindness);
    if (blindness && !event) throw new BlindTapError(blindnessInWords(blindness));
    if (event && isApi(context)) {
      await bed.rest(CALLS_WAIT);
      throw whichCall(name, [...bed.work.seen.values()]);
    }
    const lookedAt = bed.now;
    const uses = can(on, 'redis') ? keyUsesIn(bed.events, options.key) : [];
    const log = await seenLogOf(output.lines, options);
    wait = Math.max(LOOK_INTERVAL, 3 * millis(bed.now - lookedAt));
    const kind = chooseKind(uses, log, options);
    const termLength = log?.insideSince === undefined ? 0 : bed.wall - log.insideSince;
    const isLeader = (contract?.leader === true || log?.isOfLeader === true) && termLength > TERM;
    const sighting = {
      first: event?.type === 'enter' ? event : undefined,
      uses,
      kind,
      log,
      isLeader,
      loadedAt,
      linesBeforeLoad,
    };
    if (event) return sighting;
    const isOver = patience.isOver(output.count, sighting);
    const loggedHolds = log?.flaw === undefined ? (log?.holds.length ?? 0) : 0;
    const isLast =
      isOver ||
      contract?.oncePer !== undefined ||
      bed.events.filter(({ type }) => type === 'rerun').length > 2;
    // What the user has named is obeyed, whatever else shows a lock.
    const mayUseKind = kind !== undefined && (!options.enter || loggedHolds > 0);
    const hasEnough = mayUseKind
      ? isOver || hasSeenEnough(kind, began, bed.now)
      : loggedHolds > (isLast ? 0 : 1);
    if (!awaitsReport && (isLeader || hasEnough)) return sighting;
    if (isOver) throw noHoldSeen(name, observationOf(context, sighting, output));
  }
};
