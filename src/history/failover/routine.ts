/**
 * Learns what an instance does while it is healthy, so that it can be expected to do the same after
 * a failover. Its *routine* has the parts of its work (see sightings.ts) that it did regularly.
 *
 * A part that both instances of a role did is owed by each. One that only a single instance did, or
 * that they took turns with, is owed by the role: a leader's work may pass to its peer.
 */

import type { EventOf } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import { processOf } from '../../model/incarnation.ts';
import type { RunSubject } from '../../model/run-subject.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import { PART_PERIOD, STEADY_WORK } from '../../model/tolerances.ts';
import { workerOf } from '../../model/workers.ts';
import type { RunSettings } from '../run-description.ts';
import type { Exchange, Traffic } from '../traffic.ts';
import { failoverErrorOf, isDataCommand } from './commands.ts';
import { SUBSCRIBES } from './listening.ts';
import { occasionsIn, rhythmOf, type WatchedTime } from './rhythm.ts';
import { HOLD, MESSAGE, type Sighting, sightingOfCommand, sightingOfRequest } from './sightings.ts';

/** Something that happens less often may belong to the instance's start. */
const FEWEST_REPEATS = 3;
/**
 * A command that goes to a new key each time is one part, once it has gone to this many keys. Fewer
 * may be separate chores, each of which is rare.
 */
const FEWEST_STRAYS = 6;

export interface Part extends Sighting {
  /** The longest time for which it stayed away before the fault. */
  readonly pause: Nanos;
  /** Whether it must be seen again and again after the fault, and not just once. */
  readonly mustRepeat: boolean;
  /** It may ask for a lock, and was always refused, as a standby is. */
  readonly isAttempt?: boolean;
  /** Set if it came only while this request was under way, and was accepted. */
  readonly request?: string | undefined;
}

export interface Routine {
  /** What it must do again itself. */
  readonly parts: readonly Part[];
  /** Its share of what its role owes. */
  readonly roleParts: readonly Part[];
  /** The ids of all that it was seen to do or to wait for, whether regularly or not. */
  readonly knownIds: ReadonlySet<string>;
  /** The servers on which it keeps using data. */
  readonly nodes: ReadonlySet<string>;
  /** The shapes of the commands that keep getting an error such as NOSCRIPT even without a fault. */
  readonly failingShapes: ReadonlySet<string>;
}

/** The time before the fault, in which all instances were at work. */
export interface Calm extends WatchedTime {
  readonly watchesRoutine: boolean;
  readonly begin: RunSettings;
  readonly subject: RunSubject;
  readonly traffic: Traffic;
  readonly loads: readonly EventOf<'load'>[];
  /** By instance: its lasting subscriptions, blocking reads and ephemeral keys at the end. */
  readonly states: ReadonlyMap<string, readonly Sighting[]>;
}

export interface DatedSighting extends Sighting {
  readonly instance: string;
  readonly at: Nanos;
  readonly isRefusedAttempt?: boolean;
}

/** Whether two instances have the same role, and so can take work away from each other. */
export const arePeers = (one: string, other: string, { roles }: RunSubject): boolean =>
  workerOf(roles, one) === workerOf(roles, other);

export const isSlow = ({ pause }: Part): boolean => pause > STEADY_WORK;

/** The part that stands for a command on keys whose ids look like words, and so never recur. */
export const strayIdOf = ({ group }: Pick<Sighting, 'group'>): string => `${group} on other keys`;

const recurring = (items: readonly string[]): Set<string> =>
  new Set(
    [...grouped(items, String)].flatMap(([item, { length }]) =>
      length >= FEWEST_REPEATS ? item : [],
    ),
  );

const commandsIn = (instance: string, { begin, traffic, from, to }: Calm): Exchange[] =>
  traffic.sentBy(instance, from, to).filter((command) => isDataCommand(command, begin));

/** Reading a database's catalog is no part of the work, but a request that does so needs the server. */
const readsCatalog = (instance: string, { begin, traffic, from, to, subject }: Calm): boolean =>
  subject.kind === 'data' &&
  traffic
    .sentBy(instance, from, to)
    .filter(({ node, traits }) => begin.nodes.includes(node) && traits.reads?.length).length >=
    FEWEST_REPEATS;

/** A single command may belong to a rare chore, for which the test would not wait afterwards. */
export const usesServer = (instance: string, calm: Calm): boolean =>
  commandsIn(instance, calm).length > 1 ||
  readsCatalog(instance, calm) ||
  (calm.states.get(instance) ?? []).some(({ kind }) => kind === 'ephemeral');

/** The commands of a lock program are the test's orders, and a logged leader has no other work. */
export const hasCommandParts = ({ kind, leadership }: RunSubject): boolean =>
  kind === 'data' || (kind === 'measured-application' && !leadership.isLogged);

/**
 * In a web service, every command and every call can be a part. In any other program, the hold
 * stands for the calls and for the commands of its lock, which come and go with its rivals. Only
 * the lock of a periodic job is tried at regular times.
 */
const mayBePart = (command: Exchange, { kind }: Sighting, { subject }: Calm): boolean => {
  if (SUBSCRIBES.test(command.shape)) return false;
  const isAboutLock = command.topic === 'lock' && subject.foundLock && !subject.isPeriodic;
  return subject.kind === 'data' || (kind === 'command' && !isAboutLock);
};

const loadAround = ({ instance, at }: Pick<DatedSighting, 'instance' | 'at'>, { loads }: Calm) =>
  loads.find((load) => load.instance === instance && load.from <= at && at <= load.at);

const messagesTo = (instance: string, calm: Calm): DatedSighting[] => {
  const { begin, traffic, from, to, subject } = calm;
  if (subject.kind !== 'data') return [];
  // In a protocol that the proxy cannot read, the rest of a long reply looks like a message.
  const isReadable = !commandsIn(instance, calm).some(({ topic }) => topic === 'burst');
  return traffic
    .notificationsTo(instance, from, to)
    .filter(({ node }) => begin.nodes.includes(node))
    .map(({ at }) => ({ ...MESSAGE, instance, at }))
    .filter((message) => isReadable || !loadAround(message, calm));
};

const sightingsBy = (instance: string, calm: Calm): DatedSighting[] => [
  ...calm.traffic.sentBy(instance, calm.from, calm.to).flatMap((command) => {
    const sighting = sightingOfCommand(command, calm.begin);
    const counts = sighting && mayBePart(command, sighting, calm);
    const { traits, reply, at } = command;
    const mayTakeLock = traits.takesLock !== undefined || traits.use === 'unknown';
    const isRefusedAttempt = mayTakeLock && reply?.refused === true;
    return counts ? { ...sighting, instance, at, isRefusedAttempt } : [];
  }),
  ...messagesTo(instance, calm),
];

const timesOf = (sightings: readonly DatedSighting[]): Nanos[] => sightings.map(({ at }) => at);

/** The sightings of these instances, in order, with one list for each thing that they did. */
const candidatesOf = (peers: readonly string[], calm: Calm): DatedSighting[][] => {
  if (!hasCommandParts(calm.subject)) return [];
  const byTime = (one: DatedSighting, other: DatedSighting): number => one.at - other.at;
  const sightings = peers.flatMap((peer) => sightingsBy(peer, calm)).sort(byTime);
  const candidates = [...grouped(sightings, ({ id }) => id).values()];
  const once = candidates.filter((ofOne) => occasionsIn(timesOf(ofOne)).length === 1);
  const strays = [...grouped(once, ([first]) => first.group).values()].filter(
    ({ length }) => length >= FEWEST_STRAYS,
  );
  const pooled = new Set(strays.flat());
  const asStray = (sighting: DatedSighting) => ({
    ...sighting,
    id: strayIdOf(sighting),
    key: undefined,
  });
  return [
    ...candidates.filter((candidate) => !pooled.has(candidate)),
    ...strays.map((ofGroup) => ofGroup.flat().sort(byTime).map(asStray)),
  ];
};

const requestBehind = (all: readonly DatedSighting[], calm: Calm): string | undefined => {
  // The last request may still be under way when the calm ends.
  const sightings = all.filter(({ at }) => at <= (calm.loads.at(-1)?.at ?? 0));
  const request = sightings[0] && loadAround(sightings[0], calm)?.request;
  const isInRequest = (sighting: DatedSighting): boolean => {
    const load = loadAround(sighting, calm);
    return load?.outcome === 'accepted' && load.request === request;
  };
  return sightings.every(isInRequest) ? request : undefined;
};

const partOf = (sightings: readonly DatedSighting[], calm: Calm): Part | undefined => {
  const rhythm = rhythmOf(timesOf(sightings), calm);
  if (rhythm.kind !== 'regular') return undefined;
  const { kind, id, group, family, key } = sightings[0] as DatedSighting;
  const pause = rhythm.longestPause;
  // The requests to a web service repeat in any case, since the test sends them.
  const mustRepeat = calm.watchesRoutine || calm.subject.kind === 'data';
  const isAttempt = sightings.every(({ isRefusedAttempt }) => isRefusedAttempt);
  const request = requestBehind(sightings, calm);
  return { kind, id, group, family, key, pause, mustRepeat, isAttempt, request };
};

interface SharedPart {
  readonly part: Part;
  /** Undefined if each instance owes it. */
  readonly doer: string | undefined;
}

const regularPartsOf = (
  instance: string,
  peers: readonly string[],
  candidates: readonly DatedSighting[][],
  calm: Calm,
): SharedPart[] =>
  candidates.flatMap((sightings): SharedPart | [] => {
    const ofEach = peers.map((peer) => sightings.filter((seen) => seen.instance === peer));
    const parts = ofEach.map((own) => partOf(own, calm));
    const own = parts[peers.indexOf(instance)];
    if (own && parts.every(Boolean)) return { part: own, doer: undefined };
    const part = partOf(sightings, calm);
    const most = Math.max(...ofEach.map(({ length }) => length));
    return part ? { part, doer: peers[ofEach.findIndex(({ length }) => length === most)] } : [];
  });

const isOwedState = ({ kind }: Sighting, { subject }: Calm): boolean =>
  kind === 'ephemeral' || hasCommandParts(subject);

const statePartsOf = (peers: readonly string[], calm: Calm): SharedPart[] => {
  const all = peers.flatMap((peer) =>
    (calm.states.get(peer) ?? []).flatMap((one) => (isOwedState(one, calm) ? { one, peer } : [])),
  );
  return [...grouped(all, ({ one }) => one.id).values()].map((alike) => ({
    part: { ...alike[0].one, pause: 0, mustRepeat: false },
    doer: new Set(alike.map(({ peer }) => peer)).size < peers.length ? alike[0].peer : undefined,
  }));
};

/** What the test asks of the instance, or sees it do without looking at its commands. */
const mainPartsOf = (instance: string, { subject, loads, partPeriod }: Calm): Part[] => {
  if (subject.kind !== 'data') {
    const isRare = partPeriod > PART_PERIOD;
    return [{ ...HOLD, pause: isRare ? millisToNanos(partPeriod) : 0, mustRepeat: !isRare }];
  }
  const own = loads.filter((load) => load.instance === instance && !load.isIndirect);
  return [...new Set(own.map(({ request }) => request))].map((request) => ({
    ...sightingOfRequest(request),
    pause: 0,
    mustRepeat: true,
  }));
};

const instancesIn = ({ begin }: Calm): string[] => [...new Set(begin.contenders.map(processOf))];

const peersOf = (instance: string, calm: Calm): string[] =>
  instancesIn(calm).filter((other) => arePeers(instance, other, calm.subject));

export const routineOf = (instance: string, calm: Calm): Routine => {
  const peers = peersOf(instance, calm);
  const candidates = candidatesOf(peers, calm);
  const regular = regularPartsOf(instance, peers, candidates, calm);
  const states = statePartsOf(peers, calm).filter(
    ({ part }) => !regular.some((other) => other.part.id === part.id),
  );
  const mainParts = mainPartsOf(instance, calm);
  // One worker may have got all jobs so far. The other must then show that it can do them too.
  const hasIdlePeer =
    mainParts.length === 0 &&
    peers.some((peer) => !regular.some(({ doer = peer }) => doer === peer));
  const partsOf = (owner: string | undefined): Part[] => [
    ...regular.flatMap(({ part, doer }) =>
      (hasIdlePeer ? undefined : doer) === owner ? part : [],
    ),
    // An instance that only listens shows no work, so it is not judged.
    ...states.flatMap(({ part, doer }) =>
      doer === owner && mainParts.length + regular.length > 0 ? part : [],
    ),
  ];
  const commands = commandsIn(instance, calm);
  // Whoever comes first does a scheduled job. Its peer has shown enough by trying.
  const isWorkOfRole = calm.subject.isPeriodic && regular.some(({ doer }) => doer === undefined);
  const mainPartsOfRole = isWorkOfRole && instance === peers[0] ? mainParts : [];
  return {
    parts: [...(isWorkOfRole ? [] : mainParts), ...partsOf(undefined)],
    roleParts: [...mainPartsOfRole, ...partsOf(instance)],
    knownIds: new Set(
      [
        ...candidates.flatMap(
          (sightings) => sightings.find((seen) => seen.instance === instance) ?? [],
        ),
        ...(calm.states.get(instance) ?? []),
      ].map(({ id }) => id),
    ),
    nodes: recurring(commands.map(({ node }) => node)),
    failingShapes: recurring(commands.filter(failoverErrorOf).map(({ shape }) => shape)),
  };
};

/** Whether an instance, alone or with its peer, has done something that may turn out to be regular. */
export const hasUndecidedWork = (calm: Calm): boolean =>
  [...grouped(instancesIn(calm), (instance) => peersOf(instance, calm).join()).values()]
    .flatMap((peers) => candidatesOf(peers, calm))
    .flatMap((sightings) => [sightings, ...grouped(sightings, ({ instance }) => instance).values()])
    .some((sightings) => rhythmOf(timesOf(sightings), calm).kind === 'undecided');
