/**
 * Reads from a run without faults which queries a lock sends, so that a fault can be planned at
 * each of them. That run takes the victim through each phase. Later runs find a query again by its
 * shape or its number.
 */

import { type HistorySource, readEvents } from '../../../history/read-history.ts';
import { decodeBegin, type RunDescription } from '../../../history/run-description.ts';
import { takesMaintenanceLock } from '../../../model/conversation.ts';
import { forbidsLoss } from '../../../model/delivery.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { grouped } from '../../../model/grouped.ts';
import type { RunSubject } from '../../../model/run-subject.ts';
import type { Milestone } from '../../../model/stored/conductor-lines.ts';
import type { ChangeKind } from '../../../model/stored/conversation.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { type LockPhase, sweptTopics, type Trial, victimOf } from '../../../model/trial.ts';
import { byPhase } from './query-phases.ts';
import { type Sender, sendersByShape } from './query-senders.ts';

export interface LearnedQuery {
  readonly phase: LockPhase;
  /** Set for the writer of a read-write lock. */
  readonly victim?: string;
  /** It only sets up a connection, or the like. */
  readonly isSetup?: true;
  /** The proxy cannot read it, so only its number identifies it. */
  readonly isBurst?: true;
  /**
   * Its position in the phase, from 1. Heartbeats are counted separately. On independent servers,
   * only the queries to one server count.
   */
  readonly number: number;
  readonly isHeartbeat: boolean;
  readonly shape: string;
  /** What queries of its shape were seen to do to the lock's key. */
  readonly effects: ReadonlySet<ChangeKind>;
  /** The errors with which the real server could answer a query of its shape. */
  readonly errors?: readonly string[];
  /**
   * For an application without phases: whether an instance sends it as the holder, as a waiter, or
   * both. Empty if it concerns neither the lock nor the job.
   */
  readonly senders?: readonly Sender[];
}

export interface LearnedLock {
  readonly queries: readonly LearnedQuery[];
  /** How many further queries get no faults, because their phase has more than `MOST_IN_PHASE`. */
  readonly leftOut: number;
  /** The shapes of the queries that take a maintenance lock, if the queue must lose no job. */
  readonly maintenanceLocks?: readonly string[];
  /** A holder can keep it for longer than a lease. */
  readonly renews: boolean;
  /** How many queries its first acquire on new servers has, if that differs from later ones. */
  readonly firstUse?: number;
  /** It has a lease or a session. */
  readonly expires: boolean;
  /** Its waiters are notified, and do not poll. */
  readonly listens: boolean;
  /**
   * It reaches Sentinel's primary as it would reach one Redis: it asks no sentinel, and waits for
   * no replica.
   */
  readonly usesOneRedis?: boolean;
  /** The lease in its runs. */
  readonly ttl: Millis;
  /** How long servers and contenders took to start. */
  readonly startTime: Millis;
  /** How long the first trial after the cold one took, as an estimate for a warm-up. */
  readonly warmUp: Millis;
}

/**
 * The most queries of one phase that get faults. A waiter that polls would otherwise add queries
 * without end.
 */
const MOST_IN_PHASE = 8;

type Query = EventOf<'request'>;

/** One step of the learning run. */
interface LearningStep {
  readonly name: string;
  readonly trial: Trial;
  /** It is the first acquire, on servers that nothing has used yet. */
  readonly isCold?: true;
}

/**
 * Redis runs a transaction as a whole, so two queries stand for it: its first command, which tells
 * it from other transactions, and its EXEC.
 * @returns the other queries of the transactions, which get no faults
 */
const restOfTransactions = (
  events: readonly HistoryEvent[],
  sent: readonly Query[],
): ReadonlySet<Query> => {
  // The ids of queries that take effect only when their transaction commits.
  const deferred = new Set(
    events.flatMap((event) => (event.type === 'reply' && event.deferred ? [event.request] : [])),
  );
  const isQueued = (query?: Query): boolean => query !== undefined && deferred.has(query.id);
  const isMulti = ({ shape }: Query): boolean => shape === 'MULTI';
  // Only connections that send Redis's MULTI count. A statement in a transaction of PostgreSQL is
  // deferred too, but it reads and locks at once, and so deserves its own faults.
  const connections = [
    ...grouped(sent, ({ node, connection }) => `${node} ${connection}`).values(),
  ].filter((all) => all.some(isMulti));
  return new Set(
    connections.flatMap((all) =>
      all.filter((query, index) => isMulti(query) || (isQueued(query) && isQueued(all[index - 1]))),
    ),
  );
};

/**
 * The queries with which a client loads a script, right after Redis has answered that it does not
 * know that script. They come only once, and the fault NOSCRIPT covers them.
 */
const scriptLoads = (
  events: readonly HistoryEvent[],
  sent: readonly Query[],
): ReadonlySet<Query> => {
  const unknownScriptIds = new Set(
    events.flatMap((event) =>
      event.type === 'reply' && event.errorKind === 'unknown-script' ? event.request : [],
    ),
  );
  const byContender = [...grouped(sent, ({ by }) => by).values()];
  return new Set(
    byContender.flatMap((all) =>
      all.filter((_, index) => unknownScriptIds.has(all[index - 1]?.id ?? -1)),
    ),
  );
};

/** The index of the event at which the step reached this milestone, or -1. */
const indexOfMilestone = (
  events: readonly HistoryEvent[],
  step: string,
  what: Milestone['what'],
): number =>
  events.findIndex(
    (event) => event.type === 'milestone' && event.step === step && event.what === what,
  );

/** The victim's queries in this step. In the phase `working`, those of all instances. */
const queriesIn = (
  events: readonly HistoryEvent[],
  { name, trial }: LearningStep,
  { begin, subject }: RunDescription,
): Query[] => {
  const { phase } = trial;
  const topics = [...sweptTopics(subject, trial), 'heartbeat'];
  const from = indexOfMilestone(events, name, 'entered-phase');
  const to = indexOfMilestone(events, name, 'left-phase');
  const sent = events
    .slice(from, Math.max(from, to))
    .filter(
      (event): event is Query =>
        event.type === 'request' &&
        (event.by === victimOf(trial) || phase === 'working') &&
        topics.includes(event.topic),
    );
  // A job queue with a backlog may fetch each job in the query that finishes the previous one. It
  // has then sent its plain acquire only before this step, so that query is added here.
  const queueAcquires =
    subject.foundLock?.isQueue && subject.holdsAreCalls ? subject.foundLock.acquires : [];
  for (const shape of queueAcquires) {
    const acquire = events.findLast((event) => event.type === 'request' && event.shape === shape);
    if (acquire?.type === 'request' && !sent.some((query) => query.shape === shape)) {
      sent.push({ ...acquire, topic: 'lock' });
    }
  }
  // Queries can be left out only while `working`. In the other phases a trial finds its query by
  // its number, which must not shift.
  const leftOut = new Set(
    phase === 'working' ? [...restOfTransactions(events, sent), ...scriptLoads(events, sent)] : [],
  );
  // A Redlock sends each query to all its servers, so those to one server are enough.
  const isToFirstServer = ({ node }: Query): boolean =>
    begin.deciding.grants !== 'majority' || node === sent[0]?.node;
  return sent.filter((query) => isToFirstServer(query) && !leftOut.has(query));
};

interface NumberedQuery {
  readonly query: Query;
  /** Its position in its phase, from 1. */
  readonly number: number;
}

/**
 * Leaves out repetitions. While acquiring, waiting, waking or releasing, a query is a repetition if
 * its shape has followed the same shape before: A B A B A becomes A B A. In the other phases any
 * shape that came before is one, which leaves A B. Bursts all look alike, so each of the first few
 * is kept.
 */
const withoutRepetitions = (queries: readonly Query[], phase: LockPhase): NumberedQuery[] => {
  const seen = new Set<string>();
  const numbered = queries.map((query, index) => ({ query, number: index + 1 }));
  const isNew = ({ query: { shape, topic }, number }: NumberedQuery): boolean => {
    const context =
      phase === 'working' || phase === 'holding' || phase === 'starting'
        ? shape
        : `${queries[number - 2]?.shape} ${shape}`;
    if (topic === 'burst' && number <= MOST_IN_PHASE / 2) return true;
    if (seen.has(context)) return false;
    seen.add(context);
    return true;
  };
  return numbered.filter(isNew);
};

/** What the queries of each shape did to the lock's key, such as creating or deleting it. */
const effectsByShape = (
  events: readonly HistoryEvent[],
): ReadonlyMap<string, ReadonlySet<ChangeKind>> => {
  const shapes = new Map(
    events.flatMap((event) => (event.type === 'request' ? [[event.id, event.shape] as const] : [])),
  );
  const effects = new Map<string, Set<ChangeKind>>();
  for (const event of events) {
    const shape = event.type === 'change' ? shapes.get(event.request ?? -1) : undefined;
    if (event.type === 'change' && shape !== undefined) {
      effects.getOrInsert(shape, new Set()).add(event.what);
    }
  }
  return effects;
};

/**
 * Learns the queries of one victim from the steps of its phases. A read-write lock has two victims:
 * a reader and a writer.
 */
const learnVictim = (
  events: readonly HistoryEvent[],
  steps: readonly LearningStep[],
  run: RunDescription,
) => {
  const { subject } = run;
  const effects = effectsByShape(events);
  const errors = new Map(
    events.flatMap((event) =>
      event.type === 'request' && event.errors ? [[event.shape, event.errors]] : [],
    ),
  );
  const victim = steps[0]?.trial.victim;
  const queriesByPlayedPhase = new Map(
    steps.map((step) => [step.trial.phase, queriesIn(events, step, run)]),
  );
  // An application is only watched while `working`. If it acquires and releases its lock for each
  // piece of work (`hasPhases`), its queries can be sorted into those phases afterwards.
  const sent =
    subject.holdsAreCalls && subject.locksEachPieceOfWork
      ? byPhase(queriesByPlayedPhase.get('working') ?? [], events)
      : queriesByPlayedPhase;
  const name = steps[0]?.name ?? '';
  const eventsOfFirstStep = events.slice(
    indexOfMilestone(events, name, 'triggered'),
    indexOfMilestone(events, name, 'left-phase'),
  );
  const isLockKnown = subject.foundLock !== undefined;
  const senders = subject.holdsAreCalls
    ? sendersByShape(eventsOfFirstStep, sent.get('working') ?? [], isLockKnown)
    : undefined;
  const listens = sent.get('waiting')?.some((query) => query.listens) ?? false;
  // A waiter that polls wakes up with an ordinary attempt. By chance it may first be refused once
  // more, or renew right after its grant. The other phases cover all those queries.
  const coveredShapes = new Set(
    (['acquiring', 'waiting', 'holding'] as const)
      .flatMap((phase) => sent.get(phase) ?? [])
      .map(({ shape }) => shape),
  );
  if (!listens && sent.get('waking')?.every(({ shape }) => coveredShapes.has(shape))) {
    sent.delete('waking');
  }
  // If a phase has too many queries, the weightiest are kept. A query gets a point each for
  // changing the lock's key, for not being mere set-up, and for concerning the lock or the job.
  const weightOf = ({ query: { shape, topic } }: NumberedQuery): number =>
    Number(effects.has(shape)) +
    Number(topic !== 'other') +
    Number(senders?.get(shape)?.length !== 0);
  const byWeight = (distinctQueries: NumberedQuery[]) =>
    distinctQueries.length > MOST_IN_PHASE
      ? distinctQueries.toSorted((first, second) => weightOf(second) - weightOf(first))
      : distinctQueries;
  let leftOut = 0;
  const queries = [...sent].flatMap(([phase, all]) => {
    const isLongPhase = phase === 'waiting' || phase === 'holding';
    // The long phases get one heartbeat. A waiter with a long session may have sent none while it
    // was watched, so a holder's stands in.
    const heartbeat = isLongPhase
      ? [...all, ...(sent.get('holding') ?? [])].find(({ topic }) => topic === 'heartbeat')
      : undefined;
    const nonHeartbeats = all.filter(({ topic }) => topic !== 'heartbeat');
    // A self-driven program gets the rule of `working` in every phase, so each shape counts only
    // once.
    const distinctQueries = withoutRepetitions(
      nonHeartbeats,
      subject.isSelfDriven ? 'working' : phase,
    );
    // A starting process sends the lock's own queries last, so there the last ones are kept.
    const chosenQueries =
      phase === 'starting'
        ? distinctQueries.slice(-MOST_IN_PHASE)
        : byWeight(distinctQueries).slice(0, MOST_IN_PHASE);
    leftOut += distinctQueries.length - chosenQueries.length;
    return [...chosenQueries, ...(heartbeat ? [{ query: heartbeat, number: 1 }] : [])].map(
      ({ query: { topic, shape }, number }) => ({
        phase,
        ...(victim !== undefined && { victim }),
        ...(topic === 'other' && { isSetup: true as const }),
        ...(topic === 'burst' && { isBurst: true as const }),
        number,
        isHeartbeat: topic === 'heartbeat',
        shape,
        effects: effects.get(shape) ?? new Set<ChangeKind>(),
        errors: errors.get(shape) ?? [],
        ...(senders?.has(shape) && { senders: senders.get(shape) ?? [] }),
      }),
    );
  });
  return { queries, leftOut, listens };
};

/**
 * The time until the first trial. For an application it ends with the first hold: its instances
 * then only wait for their turns, which keeps no other run from starting.
 */
const startTimeIn = (events: readonly HistoryEvent[], subject: RunSubject): Millis =>
  nanosToMillis(
    events.find(
      ({ type }) =>
        type === 'milestone' || (type === 'enter' && subject.kind === 'measured-application'),
    )?.at ?? 0,
  );

/** How long the step took, or 0 if it did not finish. */
const lengthOf = (events: readonly HistoryEvent[], step = ''): Millis => {
  const [from, to] = (['triggered', 'settled'] as const).map(
    (what) => events[indexOfMilestone(events, step, what)]?.at,
  );
  return from === undefined || to === undefined ? 0 : nanosToMillis(to - from);
};

/**
 * Whether the lock has neither asked a sentinel (a `discovery`) nor waited for replicas.
 * Discoveries are recorded only for a service or an application, which have a `witness`. For other
 * locks nothing is known, so this is false.
 */
const usesOneRedis = (
  events: readonly HistoryEvent[],
  { begin, subject }: RunDescription,
): boolean =>
  (begin.topology === 'sentinel' || begin.topology === 'managed') &&
  subject.witness !== undefined &&
  !events.some(
    (event) =>
      event.type === 'discovery' || (event.type === 'request' && event.shape.startsWith('WAIT')),
  );

/** Maintenance runs on a timer, and often at a worker's start, so the whole run is searched. */
const maintenanceLocksIn = (events: readonly HistoryEvent[]): string[] => {
  const acquires = events.filter((event) => event.type === 'request').filter(takesMaintenanceLock);
  return [...new Set(acquires.map(({ shape }) => shape))];
};

/**
 * @param steps the trials of the learning run
 * @param ttl the lease that was asked for
 */
export const learnFrom = async (
  history: HistorySource,
  steps: readonly LearningStep[],
  ttl: Millis,
): Promise<LearnedLock> => {
  const events = await readEvents(history);
  const run = decodeBegin(events.find((event) => event.type === 'begin'));
  const { subject, lock } = run;
  const warmSteps = steps.filter(({ isCold }) => !isCold);
  const victims = [...grouped(warmSteps, ({ trial }) => victimOf(trial)).values()].map(
    (victimsSteps) => learnVictim(events, victimsSteps, run),
  );
  const queries = victims.flatMap((victim) => victim.queries);
  const firstAcquire = steps
    .flatMap((step) => (step.isCold ? queriesIn(events, step, run) : []))
    .filter(({ topic }) => topic === 'lock');
  const loads = scriptLoads(events, firstAcquire);
  const isUsual = (query: Query): boolean =>
    loads.has(query) ||
    queries.some(({ phase, shape }) => phase === 'acquiring' && shape === query.shape);
  return {
    queries,
    leftOut: victims.reduce((sum, victim) => sum + victim.leftOut, 0),
    ...(subject.holdsAreCalls &&
      forbidsLoss(subject.jobs?.promise) && { maintenanceLocks: maintenanceLocksIn(events) }),
    // A holder that waits for the test's orders does nothing else, so its queries are taken for
    // renewals.
    renews:
      lock.renews || (!subject.isSelfDriven && queries.some(({ phase }) => phase === 'holding')),
    ...(!firstAcquire.every(isUsual) && { firstUse: Math.min(firstAcquire.length, MOST_IN_PHASE) }),
    expires: lock.expiresAfter !== undefined,
    listens: victims.some(({ listens }) => listens),
    ttl: lock.expiresAfter ?? ttl,
    startTime: startTimeIn(events, subject),
    warmUp: lengthOf(events, warmSteps[0]?.name),
    usesOneRedis: usesOneRedis(events, run),
  };
};
