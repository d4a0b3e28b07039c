/**
 * What a history shows about the instances before and after a failover. The roll call reads it
 * during the run, and the judge afterwards, so both agree on who works again.
 *
 * The rest of a run's state ends where the roll call's experiment begins, so this record keeps the
 * traffic itself.
 */

import { hasOneHolder } from '../../model/contract.ts';
import { type Blindness, isBlindness } from '../../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import { processOf } from '../../model/incarnation.ts';
import type { RunSubject } from '../../model/run-subject.ts';
import type { RefusalControl, RollCallAspect } from '../../model/stored/recovery-lines.ts';
import { sum } from '../../model/sum.ts';
import type { Millis, Nanos } from '../../model/time.ts';
import { PART_PERIOD, SAME_OCCASION, STEADY_WORK } from '../../model/tolerances.ts';
import { instanceInWords } from '../../model/workers.ts';
import { isGrant } from '../is-grant.ts';
import type { RunDescription, RunSettings } from '../run-description.ts';
import { type Moment, NEVER, type TimeSpan } from '../time-span.ts';
import { type Exchange, Traffic } from '../traffic.ts';
import { Comeback } from './comeback.ts';
import { Comebacks } from './comebacks.ts';
import { failoverErrorOf, isDataCommand, keepsSession, usesServers } from './commands.ts';
import { FailoverServers } from './failover-servers.ts';
import { latelyIn } from './lately.ts';
import { Listening } from './listening.ts';
import { rejectedWritesOf } from './old-connections.ts';
import { Refusals } from './refusals.ts';
import { firstVainWaitOf } from './replica-waits.ts';
import { RequestLocks } from './request-locks.ts';
import { type Calm, type Part, type Routine, routineOf } from './routine.ts';
import { Sessions, sightingOfEphemeral } from './sessions.ts';
import {
  HOLD,
  MESSAGE,
  mayBeRenamed,
  type Sighting,
  sightingOfCommand,
  sightingOfKey,
  sightingOfRequest,
} from './sightings.ts';
import { SilencedConnections } from './silenced-connections.ts';

export type Load = EventOf<'load'> & Moment;

interface OfInstance extends Moment {
  readonly instance: string;
}

export class FailoverRecord {
  readonly begin: RunSettings;
  readonly subject: RunSubject;
  readonly traffic = new Traffic();
  readonly loads: Load[] = [];
  failedLoads: Load[] = [];
  readonly refusals: Refusals = new Refusals(this);
  readonly locks = new RequestLocks(this.traffic);
  readonly holds: OfInstance[] = [];
  /** The ends of processes that the test has not killed. */
  readonly exits: OfInstance[] = [];
  readonly kills: OfInstance[] = [];
  /** The successful commands of those in `leaders`. */
  readonly leaderCommands: OfInstance[] = [];
  /** By instance. */
  readonly dependencies = new Map<string, EventOf<'dependencies'>>();
  readonly printed: (EventOf<'printed'> & Moment)[] = [];
  readonly healthChecks: EventOf<'health'>[] = [];
  readonly servers: FailoverServers;
  readonly sessions = new Sessions();
  /**
   * By key: the instance that was elected last, while it leads. Only kept for a leader whose log
   * shows just its election.
   */
  readonly leaders = new Map<string, string>();
  /** What a web service has stored in the end. */
  count: (EventOf<'count'> & Moment) | undefined;
  /** The test could not confirm that the false invariant of `count` is a bug. */
  isUnconfirmed: true | undefined;
  /** The first sign that the proxy has not recorded every command. */
  blindness: Blindness | undefined;
  readonly silenced: SilencedConnections;
  faultAt: Nanos = NEVER;
  /**
   * When the servers worked again, and the roll call began. The time that the instances have waited
   * for a replica is added to it, so that it does not count against them.
   */
  readyAt: Nanos = NEVER;
  /** When the test began to heal the servers or to stop the instances, which may fail requests too. */
  endedAt: Nanos = NEVER;
  lastAt: Nanos = 0;
  readonly listening: Listening;
  #comebacks: Comebacks;
  #calmSince: Nanos = 0;
  #calmUntil: Nanos = NEVER;
  #overdueAt: Nanos = NEVER;
  #isRestoringReplica = false;
  #keysShownAt: Nanos = 0;
  /** Names an instance and a part, if the last such command since the fault was not refused. */
  readonly #granted = new Set<string>();
  #partPeriod: Millis = PART_PERIOD;
  #unwatched: readonly RollCallAspect[] = [];
  #statesInCalm: Calm['states'] = new Map();
  /** By connection: the write that a former primary has rejected there, and that is still owed. */
  readonly #rejectedWrites = new Map<number, Part>();
  readonly #stalls: TimeSpan[] = [];
  readonly #killed = new Set<string>();
  readonly #lastLoadNumbers = new Map<string, number>();

  constructor({ begin, subject }: RunDescription) {
    this.begin = begin;
    this.subject = subject;
    this.servers = new FailoverServers(begin);
    this.silenced = new SilencedConnections(begin.nodes);
    this.listening = new Listening(begin.nodes, this.silenced);
    this.#comebacks = new Comebacks(subject);
  }

  /** The instances that were connected before the fault. Empty until the roll call begins. */
  get comebacks(): ReadonlyMap<string, Comeback> {
    return this.#comebacks.survivors;
  }

  /** The latest fresh instance of each name, which the roll call has started for a comparison. */
  get freshComebacks(): ReadonlyMap<string, Comeback> {
    return this.#comebacks.fresh;
  }

  hasFreshShown(instance: string, part: Part): boolean {
    return this.#comebacks.hasFreshShown(instance, part);
  }

  get calm(): Calm {
    const { begin, subject, traffic } = this;
    const from = this.#calmSince;
    const to = Math.min(this.#calmUntil, this.lastAt);
    const loads = this.loads.filter(({ at }) => from <= at && at <= to);
    const states = this.#statesInCalm;
    const watch = { partPeriod: this.#partPeriod, watchesRoutine: this.watches('routine') };
    return { begin, subject, traffic, loads, from, to, states, ...watch };
  }

  watches(aspect: RollCallAspect): boolean {
    return !this.#unwatched.includes(aspect);
  }

  /** For how long the test's own process stood still between the roll call's start and this time. */
  stalledUntil(end: Nanos): Nanos {
    return sum(
      this.#stalls.map(({ from, to }) =>
        Math.max(0, Math.min(to, end) - Math.max(from, this.readyAt)),
      ),
    );
  }

  /** The name of an instance in a report, such as `worker-1`. */
  shownName(instance: string): string {
    return instanceInWords(this.subject.roles, instance);
  }

  wasConnected(instance: string): boolean {
    return this.traffic
      .sentBy(instance, 0, this.faultAt)
      .some(({ node }) => this.begin.nodes.includes(node));
  }

  commandsOf(instance: string, from: Nanos, to: Nanos): Exchange[] {
    return this.traffic
      .sentBy(instance, from, to)
      .filter((command) => isDataCommand(command, this.begin));
  }

  /** The subscriptions, blocking reads and ephemeral keys that the instance has now. */
  statesOf(instance: string): Sighting[] {
    return [...this.listening.of(instance), ...this.sessions.keysOf(instance)];
  }

  /**
   * Whether the instance is in this state now, or its peer is if their role owes that. Ephemeral keys
   * are counted, and may pass to a peer: an instance lacks none if its role has as many as before.
   */
  hasState(instance: string, part: Sighting, { knownIds }: Pick<Routine, 'knownIds'>): boolean {
    const isAlike = (other: Sighting): boolean =>
      other.id === part.id || (!knownIds.has(other.id) && mayBeRenamed(part, other));
    const countNow = (names: readonly string[]): number =>
      names.flatMap((name) => this.statesOf(name)).filter(isAlike).length;
    const role = [instance, ...this.#comebacks.peersOf(instance)];
    if (part.kind !== 'ephemeral') {
      const isOwedByRole = this.#comebacks.of(instance)?.roleParts.some((owed) => owed === part);
      return countNow(isOwedByRole ? role : [instance]) > 0;
    }
    const countBefore = (names: readonly string[]): number =>
      names.flatMap((name) => this.#statesInCalm.get(name) ?? []).filter(({ id }) => id === part.id)
        .length;
    return [[instance], role].some((names) => countNow(names) >= Math.max(1, countBefore(names)));
  }

  /** @returns the instance that has completed a round with this event, if any */
  see(event: HistoryEvent, line: number): string | undefined {
    this.lastAt = Math.max(this.lastAt, event.at);
    this.traffic.see(event, line);
    if (isBlindness(event) && event.type !== 'tap-overloaded') this.blindness ??= event;
    this.servers.see(event, line);
    this.sessions.see(event, line);
    this.#seeTest(event);
    this.listening.see(event);
    this.silenced.see(event);
    this.#seeProcess(event, line);
    if (this.subject.leadership.showsOnlyElections) this.#seeElection(event);
    const instance = instanceIn(event);
    const comeback = this.#comebacks.of(instance);
    const roundsBefore = comeback?.roundCount;
    this.#seeCount(event, line);
    if (event.type === 'load') this.#seeLoad({ ...event, line }, comeback);
    if (event.type === 'change' && this.#calmUntil === NEVER) this.locks.see(event, line);
    if (event.type === 'reply') this.#seeReply(event, line, comeback);
    if (event.type === 'connection' && event.state === 'closed') this.#seeClosing(event);
    this.#showKeys(event);
    if (isGrant(event, this.subject)) {
      this.holds.push({ instance, at: event.at, line });
      this.#comebacks.show(instance, HOLD, event.at);
    }
    return comeback?.roundCount === roundsBefore ? undefined : instance;
  }

  #seeTest(event: HistoryEvent): void {
    if (event.type === 'fault' && this.faultAt === NEVER) {
      this.faultAt = event.at;
      this.#endCalm(event.at);
    }
    const isHealing = event.type === 'fault' && event.phase === 'heal' && event.at > this.readyAt;
    if (isHealing && !this.#isRestoringReplica) this.endedAt = Math.min(this.endedAt, event.at);
    if (event.type === 'gap' && event.writer === 'conductor') this.#stalls.push(event);
    if (event.type === 'roll-call') this.#seeStep(event);
  }

  #endCalm(at: Nanos): void {
    if (this.#calmUntil !== NEVER) return;
    this.#calmUntil = at;
    const listening = this.listening.steadySince(at - STEADY_WORK);
    // The lock of a single job is ephemeral too, so a key must have lasted for most of the calm.
    const keysSince = Math.min(this.#calmSince + STEADY_WORK, at - STEADY_WORK / 2);
    for (const instance of new Set(this.sessions.keys.map((keys) => keys.instance))) {
      const keys = this.subject.isSelfDriven ? this.sessions.keysOf(instance, keysSince) : [];
      listening.getOrInsert(instance, []).push(...keys);
    }
    this.#statesInCalm = listening;
    this.locks.learn(this.calm);
  }

  #seeStep(line: EventOf<'roll-call'>): void {
    const { step, at, instances, control } = line;
    if (step === 'calm') {
      this.#calmSince = at;
      this.#partPeriod = line.partPeriod ?? PART_PERIOD;
      this.#unwatched = line.unwatched ?? [];
    }
    if (control) this.#seeControl(control, at);
    if (step === 'no-replica') this.#isRestoringReplica = true;
    if (step === 'replica') this.#seeReplica(instances, at);
    if (step === 'aim') this.#endCalm(at);
    if (step === 'begin') this.readyAt = at;
    if (step === 'overdue') this.#overdueAt = at;
    if (step === 'cut-short') this.endedAt = Math.min(this.endedAt, at);
    this.#followInstances(line);
  }

  #followInstances({ step, at, instances }: EventOf<'roll-call'>): void {
    // The cure of a chain calls the roll a second time, and nothing of the first counts then.
    if (step === 'begin' && this.comebacks.size > 0) this.#comebacks = new Comebacks(this.subject);
    if (step === 'end') this.#comebacks.ignored.clear();
    for (const name of instances) {
      if (step === 'health') this.#comebacks.ignored.add(name);
      if (step === 'begin') this.#comebacks.survivors.set(name, this.#comebackOf(name, at));
      if (step === 'relapse') this.#relapse(name, at);
      if (step === 'fresh') this.#followFresh(name, at);
    }
  }

  #seeControl(control: RefusalControl, at: Nanos): void {
    const excused = new Set(this.refusals.seeControl(control, this.failedLoads));
    this.failedLoads = this.failedLoads.filter((load) => !excused.has(load));
    for (const [name, comeback] of this.comebacks) {
      const own = [...excused].filter((load) => load.instance === name && load.at > this.readyAt);
      if (own.length > 0) comeback.excuse(own, at);
    }
  }

  #seeReplica(waiters: readonly string[], at: Nanos): void {
    this.#isRestoringReplica = false;
    const firstWaits = waiters.flatMap((name) => firstVainWaitOf(name, this, at) ?? []);
    this.readyAt += at - Math.max(this.readyAt, ...firstWaits);
  }

  #followFresh(instance: string, at: Nanos): void {
    const comebacks = this.#comebacks;
    const usual = routineOf(instance, this.calm);
    const to = Math.min(at, this.#overdueAt);
    const routine = comebacks.routineOfFresh(instance, usual, {
      from: to - latelyIn(this, to),
      to,
    });
    comebacks.fresh.set(instance, this.#comebackOf(instance, at, routine));
  }

  #relapse(instance: string, at: Nanos): void {
    const parts = rejectedWritesOf(instance, this, at).map((command) => {
      const part = { ...sightingOfKey(command), pause: 2 * STEADY_WORK, mustRepeat: false };
      this.#rejectedWrites.set(command.connection, part);
      return part;
    });
    this.comebacks.get(instance)?.relapse(parts, at);
  }

  /** An instance that leaves the former primary need not repeat the write that has failed there. */
  #seeClosing({ connection, by, at }: EventOf<'connection'>): void {
    const write = this.#rejectedWrites.get(connection);
    if (write) this.comebacks.get(by)?.show(write.id, at);
  }

  /** A key is recorded only when it changes, but shows its part for as long as it stays. */
  #showKeys({ type, at }: HistoryEvent): void {
    if (type !== 'ephemeral' && at - this.#keysShownAt < SAME_OCCASION) return;
    this.#keysShownAt = at;
    const families = grouped(this.sessions.keys, (keys) => `${keys.instance} ${keys.family}`);
    for (const [keys] of families.values()) {
      const sighting = sightingOfEphemeral(keys);
      const routine = this.#comebacks.of(keys.instance)?.routine;
      if (routine && this.hasState(keys.instance, sighting, routine)) {
        this.#comebacks.show(keys.instance, sighting, at);
      }
    }
  }

  #seeCount(event: HistoryEvent, line: number): void {
    if (event.type === 'count') this.count = { ...event, line };
    if (event.type === 'end') this.isUnconfirmed = event.isUnconfirmed;
  }

  #seeElection(event: HistoryEvent): void {
    const instance = instanceIn(event);
    if (event.type === 'enter') {
      this.leaders.set(hasOneHolder(this.begin.contract) ? event.key : instance, instance);
    }
    if (event.type === 'exit' || event.type === 'death') {
      for (const [key, leader] of this.leaders) if (leader === instance) this.leaders.delete(key);
    }
  }

  #seeProcess(event: HistoryEvent, line: number): void {
    const instance = instanceIn(event);
    if (event.type === 'printed') this.printed.push({ ...event, line });
    if (event.type === 'health') this.healthChecks.push(event);
    if (event.type === 'dependencies') this.dependencies.set(event.instance, event);
    if (event.type === 'kill') {
      this.#killed.add(event.contender);
      this.#comebacks.killed.add(event.contender);
      this.kills.push({ instance: event.contender, at: event.at, line });
    }
    // Each thread of a lock program has a line for its death, and the first stands for all.
    const hasDied =
      event.type === 'death' &&
      !this.#killed.delete(event.contender) &&
      event.contender === instance;
    // Any other program that is rerun is a command, which ends after each piece of work.
    const hasServiceEnded = event.type === 'rerun' && this.subject.kind === 'data';
    if (hasDied || hasServiceEnded) this.exits.push({ instance, at: event.at, line });
  }

  #comebackOf(instance: string, since: Nanos, routine = routineOf(instance, this.calm)): Comeback {
    const shards = this.servers.servingGroups.filter((shard) =>
      shard.some((node) => routine.nodes.has(node)),
    );
    const hasState = (part: Part): boolean => this.hasState(instance, part, routine);
    const hasLock = ({ id }: Part): boolean => this.#granted.has(`${instance} ${id}`);
    const steadyTime = this.subject.leadership.showsOnlyElections ? 0 : STEADY_WORK;
    const comeback = new Comeback({ routine, shards, since, steadyTime, hasState, hasLock });
    // A web process may only enqueue jobs, and then owes the database nothing.
    if (this.subject.kind === 'data' && shards.length === 0) comeback.reconnectedAt = since;
    return comeback;
  }

  #seeReply(reply: EventOf<'reply'>, line: number, comeback: Comeback | undefined): void {
    const { by, at } = reply;
    if (reply.request === undefined && !reply.error && this.begin.nodes.includes(reply.node)) {
      comeback?.servedBy(reply.node, at);
      this.#comebacks.show(by, MESSAGE, at);
    }
    const command = this.traffic.exchange(reply.request);
    if (!command) return;
    // A leader that stays in office logs nothing, so its commands stand for its work.
    const isLeader = [...this.leaders.values()].includes(reply.by);
    const keepsOffice = isLeader && keepsSession(command, this.begin);
    if (keepsOffice || usesServers(command, this.begin)) {
      comeback?.servedBy(command.node, reply.at);
    }
    // A client that follows every MOVED is wasteful, but works.
    const error = failoverErrorOf(command);
    if (error && error !== 'MOVED' && !comeback?.routine.failingShapes.has(command.shape)) {
      comeback?.fail(at);
    }
    const sighting = keepsOffice ? HOLD : sightingOfCommand(command, this.begin);
    if (!sighting) return;
    this.#noteOutcome(`${by} ${sighting.id}`, reply);
    const standsForHold = keepsOffice || (isLeader && !reply.refused);
    if (standsForHold) this.leaderCommands.push({ instance: by, at, line });
    this.#comebacks.show(by, standsForHold ? HOLD : sighting, at);
  }

  #noteOutcome(attempt: string, { refused, at }: EventOf<'reply'>): void {
    if (refused || at < this.faultAt) this.#granted.delete(attempt);
    else this.#granted.add(attempt);
  }

  #seeLoad(load: Load, comeback: Comeback | undefined): void {
    const { instance, number } = load;
    this.loads.push(load);
    const hasFailed = load.at > this.faultAt && !this.refusals.hasWorked(load);
    if (hasFailed) this.failedLoads.push(load);
    const lastNumber = this.#lastLoadNumbers.get(instance) ?? 0;
    // A later request has overtaken this one, which has counted against the instance then.
    if (number < lastNumber) return;
    this.#lastLoadNumbers.set(instance, number);
    if (number > lastNumber + 1) comeback?.fail(load.from);
    if (hasFailed) comeback?.fail(load.at);
    if (hasFailed || !comeback) return;
    const spared = load.outcome === 'refused' ? comeback.partsOfRequest(load.request) : [];
    for (const { id } of spared) comeback.show(id, load.at);
    this.#comebacks.show(instance, sightingOfRequest(load.request), load.at);
  }
}

const instanceIn = (event: HistoryEvent): string => {
  if (event.type === 'load') return event.instance;
  if (event.type === 'reply') return event.by;
  return processOf(event.type === 'death' ? event.contender : event.writer);
};
