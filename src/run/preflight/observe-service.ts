/** Finds the traits of a service: one copy works without faults, until its requests or its log have shown its lock a few times. */

import { writeFileSync } from 'node:fs';
import { Tail } from '../../history/tail.ts';
import type { Contract } from '../../model/contract.ts';
import type { LockTraits } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { processOf } from '../../model/life.ts';
import { LISTEN, type ServiceOptions, type ServiceTraits } from '../../model/service.ts';
import { type Millis, millis, type Nanos } from '../../model/time.ts';
import { can, type TopologyKind } from '../../model/topology.ts';
import { type KeyUse, keyUsesIn, looksLikeLock } from '../service/lock-discovery.ts';
import { type SeenLog, seenLogOf, type TimedLine } from '../service/seen-log.ts';
import { chooseKind, hasSeenEnough, locksInWords, serviceOnRedis } from '../service/service-traits.ts';
import { openWitness } from '../service/witnesses.ts';
import { observeJob, unreadableWorkLog } from './observe-job.ts';
import { FIRST_COPY, type PreflightBed } from './preflight-bed.ts';

const LOOK_INTERVAL: Millis = 200;
/** A service that takes no lock for this long after it began to listen has no work of its own. */
const BEFORE_LOAD: Millis = 600;
const SILENT_WAIT: Millis = 5_000;
/** Without `--load`, the wait includes the start of the service, and the period of its timers. */
const LIMITS = { loaded: 15_000, other: 65_000 } as const satisfies Record<string, Millis>;
const MOST_LINES = 5_000;

export const LOAD_HINT = `If it is a service that works on request, add --load 'curl http://127.0.0.1:${LISTEN}/…', and let it listen on ${LISTEN}.`;

/** Whether a program has taken a lock twice without saying `try`. */
export const actsAsService = async (bed: PreflightBed): Promise<boolean> => {
  if ((await bed.contenders.traits(FIRST_COPY)).asks) return false;
  if (keyUsesIn(bed.events).filter(looksLikeLock).length > 1) return true;
  const log = await seenLogOf(
    bed
      .linesOf(FIRST_COPY)
      .slice(-MOST_LINES)
      .map((text) => ({ text, wall: 0 })),
    {},
  );
  return (log?.holds.length ?? 0) > 1;
};

interface Sighting {
  readonly uses: readonly KeyUse[];
  readonly log: SeenLog | undefined;
  /** When `--load` began. Undefined without it. */
  readonly loadedAt: Nanos | undefined;
  /** The lines that the service had printed by then. */
  readonly linesBeforeLoad: number;
}

interface ServiceContext {
  readonly bed: PreflightBed;
  readonly name: string;
  readonly on: TopologyKind;
  readonly options: ServiceOptions;
  /** What the user says that its lock promises. */
  readonly contract?: Contract | undefined;
  readonly say: (line: string) => void;
}

const lastWords = ({ bed }: ServiceContext, lines: readonly TimedLine[]): string => {
  const [printed, ofLoad] = [lines.at(-1)?.text.slice(0, 300), bed.lastLineOf(FIRST_COPY)];
  return `${ofLoad === undefined ? '' : ` ${ofLoad}.`} ${printed === undefined ? 'It printed nothing' : `Its last line: ${printed}`}`;
};

const noLockFound = (context: ServiceContext, lines: readonly TimedLine[]): UsageError => {
  const { name, on, options } = context;
  const isRedis = can(on, 'redis');
  const what = isRedis ? `took and released no ${options.key === undefined ? 'lock' : `key ${options.key}`}` : 'logged no hold of a lock';
  const naming = isRedis
    ? "Does it use REDIS_URL? If its lock is unusual, name its keys: --key 'order:*'."
    : "Let it log each grant and release with a time, and name unusual messages: --enter 'BEGIN {key}' --exit 'END {key}'.";
  return new UsageError(`${name} ${what}.${lastWords(context, lines)}`, {
    hint: options.load === undefined ? `${LOAD_HINT} ${naming}` : naming,
  });
};

/** @returns undefined if the service writes the events file @throws UsageError if it shows no lock */
const watchService = async (context: ServiceContext): Promise<Sighting | undefined> => {
  const { bed, name, on, options, say } = context;
  const lines: TimedLine[] = [];
  writeFileSync(bed.serviceOutput, '', { flag: 'a' });
  using output = new Tail(bed.serviceOutput);
  const read = (): void => {
    for (const text of output.lines()) if (lines.length < MOST_LINES) lines.push({ text, wall: bed.history.clock.wall() });
  };
  read();
  if (options.load !== undefined) await bed.rest(BEFORE_LOAD);
  read();
  const [began, linesBeforeLoad] = [bed.now, lines.length];
  const loadedAt = options.load === undefined ? undefined : began;
  bed.contenders.go();
  for (let hasSaid = false; ; ) {
    if (await bed.next('it to take its lock a few times', ({ type }) => type === 'enter', LOOK_INTERVAL)) return undefined;
    if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
    read();
    const [uses, log] = [keyUsesIn(bed.events), await seenLogOf(lines, options)];
    const kind = can(on, 'redis') ? chooseKind(uses, log, options) : undefined;
    const holds = can(on, 'redis') ? (kind?.uses.length ?? 0) : (log?.holds.length ?? 0);
    const waited = millis(bed.now - began);
    const isInHold = bed.events.some(({ type }) => type === 'change');
    const isOver = waited > (loadedAt === undefined || isInHold ? LIMITS.other : LIMITS.loaded);
    if (holds > 0 && (isOver || (kind ? hasSeenEnough(kind, began, bed.now) : holds > 1))) return { uses, log, loadedAt, linesBeforeLoad };
    if (isOver) throw noLockFound(context, lines);
    if (hasSaid || holds > 0 || waited < SILENT_WAIT) continue;
    hasSaid = true;
    say(`${name} has released no lock yet.${lastWords(context, lines)}`);
  }
};

/** On other servers than Redis only the log shows the holds. They are observed as the jobs of any self-driven program. */
const observeByLog = async (context: ServiceContext, { log, loadedAt, linesBeforeLoad }: Sighting): Promise<LockTraits> => {
  const { bed, name, on, options, say } = context;
  if (!log || log.flaw !== undefined)
    throw new UsageError(`only its log shows the holds of ${name} on these servers, and ${log?.flaw}`, {
      hint: 'Let it write each line at once, with a time in milliseconds.',
    });
  const hasOwnWork = loadedAt === undefined || log.firstLine < linesBeforeLoad;
  const [busiestKey] = log.holds;
  const canBeSteered = !hasOwnWork && busiestKey !== undefined && log.holds.every((key) => key === busiestKey);
  const service: ServiceTraits = { hasOwnWork, ...(canBeSteered && { busiestKey }), log: { sample: log.sample, prefix: '', suffix: '' } };
  const since = bed.now;
  using _ = await openWitness({ service, options, history: bed.history, copies: [FIRST_COPY], logs: bed.folder, quorum: 1 });
  const enter = await bed.next('its next hold', ({ type, at }) => type === 'enter' && at > since, LIMITS.other);
  if (enter?.type !== 'enter') throw new UsageError(`${name} stopped taking its lock`, { hint: LOAD_HINT });
  const traits = await observeJob(bed, name, on, enter, context.contract);
  say(`${name} logs its holds of ${enter.key}, which take about ${traits.jobDuration} ms. Its log is the witness.`);
  return { ...traits, service };
};

/** @throws UsageError if the service shows no lock that can be judged */
export const observeService = async (context: ServiceContext): Promise<LockTraits> => {
  const { bed, name, on, options, say } = context;
  if (options.key !== undefined && !can(on, 'redis'))
    throw new UsageError('--key names keys on Redis', { hint: 'Leave it out: on other servers, the log names the lock.' });
  const sighting = await watchService(context);
  if (!sighting) {
    const enter = bed.events.find((event) => event.type === 'enter' && processOf(event.writer) !== event.writer);
    if (enter?.type === 'enter') return observeJob(bed, name, on, enter, context.contract);
    throw new Error('the events file has no `enter`');
  }
  const kind = can(on, 'redis') ? chooseKind(sighting.uses, sighting.log, options) : undefined;
  if (!kind) return observeByLog(context, sighting);
  const traits = serviceOnRedis(name, kind, sighting);
  for (const line of locksInWords(name, kind, traits, sighting)) say(line);
  return { ...traits, ...(context.contract && { contract: context.contract }) };
};
