/**
 * Learns what an instance does while it is healthy, so that it can be expected to do the same after
 * a failover. Each recurring thing is a *sign of work*, and they make up its *routine*.
 *
 * A lock program has one sign: a hold. An application also has the SQL writes of its jobs. The
 * routine of a web service has each of its requests, the commands that they cause, and what it
 * keeps doing between them. For example, a service with a worker inside may have `POST /orders`,
 * `LPUSH` and `BRPOP`. If only the first two come back, its worker is stuck.
 */

import type { EventOf } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import type { RunSubject } from '../../model/run-subject.ts';
import type { Nanos } from '../../model/time.ts';
import { WORK_NODE } from '../../model/work-route.ts';
import { workerOf } from '../../model/workers.ts';
import { hasSucceeded, usesRows } from '../call-queries.ts';
import type { RunSettings } from '../run-description.ts';
import type { TimeSpan } from '../time-span.ts';
import type { Exchange, Traffic } from '../traffic.ts';
import { failoverErrorOf, isDataCommand, wasServed } from './commands.ts';

/** Signs are also shown to the user. */
export const HOLD = 'its work';
export const MESSAGE = 'the messages of its subscription';
export const SUBSCRIPTION = 'its subscription';
const WORK_CALL = 'its calls to the work address';

/** Something that happens less often may belong to the instance's start. */
const FEWEST_REPEATS = 3;

export interface Routine {
  readonly signs: ReadonlySet<string>;
  /** By request: the commands that it causes whenever it is accepted. They are signs too. */
  readonly commandsOfRequests: ReadonlyMap<string, readonly string[]>;
  /** The servers on which it keeps using data. */
  readonly nodes: ReadonlySet<string>;
  /** The shapes of the commands that keep getting an error such as NOSCRIPT even without a fault. */
  readonly failingShapes: ReadonlySet<string>;
}

/** The time before the fault, in which all instances were at work. */
export interface Calm extends TimeSpan {
  readonly begin: RunSettings;
  readonly subject: RunSubject;
  readonly traffic: Traffic;
  readonly loads: readonly EventOf<'load'>[];
  /** The instances with a lasting subscription. */
  readonly subscribers: readonly string[];
}

/** Whether two instances have the same role, and so can take work away from each other. */
export const arePeers = (one: string, other: string, { roles }: RunSubject): boolean =>
  workerOf(roles, one) === workerOf(roles, other);

/** Undefined for a poll that has found nothing, since that shows no work. */
export const signOfCommand = (command: Exchange, begin: RunSettings): string | undefined => {
  if (command.node === WORK_NODE) return WORK_CALL;
  return isDataCommand(command, begin) && hasSucceeded(command) ? command.shape : undefined;
};

const recurring = (items: readonly string[]): Set<string> =>
  new Set(
    [...grouped(items, String)].flatMap(([item, { length }]) =>
      length >= FEWEST_REPEATS ? item : [],
    ),
  );

const commandsIn = (instance: string, { begin, traffic, from, to }: Calm): Exchange[] =>
  traffic.sentBy(instance, from, to).filter((command) => isDataCommand(command, begin));

/** A single command may belong to a rare chore, for which the test would not wait afterwards. */
export const usesServer = (instance: string, calm: Calm): boolean =>
  commandsIn(instance, calm).length > 1;

const directLoadsOf = (instance: string, { loads }: Calm): EventOf<'load'>[] =>
  loads.filter((load) => load.instance === instance && !load.isIndirect);

/**
 * A service may swallow the errors of one of its clients, and still answer 200. The first command on
 * each connection is enough to notice that, and later ones tend to depend on the data.
 */
const commandsOfRequestsOf = (instance: string, calm: Calm): Map<string, string[]> => {
  const firstShapesIn = ({ from, at }: EventOf<'load'>): string[] => {
    const commands = calm.traffic
      .sentBy(instance, from, at)
      .filter(
        (command) => isDataCommand(command, calm.begin) && wasServed(command) && !command.listens,
      );
    const byConnection = grouped(commands, ({ connection }) => connection);
    return [...byConnection.values()].flatMap(([first]) => first?.shape ?? []);
  };
  const commonShapesOf = (loads: readonly EventOf<'load'>[]): string[] => {
    const [first = [], ...others] = loads.length >= FEWEST_REPEATS ? loads.map(firstShapesIn) : [];
    return first.filter((shape) => others.every((shapes) => shapes.includes(shape)));
  };
  const accepted = directLoadsOf(instance, calm).filter(({ outcome }) => outcome === 'accepted');
  const byRequest = [...grouped(accepted, ({ request }) => request)];
  return new Map(byRequest.map(([request, loads]) => [request, commonShapesOf(loads)]));
};

interface Sighting {
  readonly sign: string;
  readonly at: Nanos;
}

export const sightingsOf = (commands: readonly Exchange[], begin: RunSettings): Sighting[] =>
  commands.flatMap((command) => {
    const sign = signOfCommand(command, begin);
    return sign === undefined ? [] : { sign, at: command.at };
  });

/** A burst of commands in the first half of the calm may be the end of a worker's start. */
const ongoing = (sightings: readonly Sighting[], { from, to }: Calm): string[] =>
  [...recurring(sightings.map(({ sign }) => sign))].filter((recurringSign) =>
    sightings.some(({ sign, at }) => sign === recurringSign && at > (from + to) / 2),
  );

const sightingsBetweenRequests = (instance: string, calm: Calm): Sighting[] => {
  const { begin, traffic, loads, from, to } = calm;
  const isReadable = !commandsIn(instance, calm).some(({ topic }) => topic === 'burst');
  const belongsToRequest = ({ at, listens }: Pick<Exchange, 'at' | 'listens'>): boolean =>
    !listens &&
    loads.some((load) => load.instance === instance && load.from <= at && at <= load.at);
  const commands = traffic
    .sentBy(instance, from, to)
    .filter((command) => !belongsToRequest(command));
  return [
    ...sightingsOf(commands, begin),
    ...traffic
      .notificationsTo(instance, from, to)
      // In a protocol that the proxy cannot read, the rest of a long reply looks like a message.
      .filter((message) => isReadable || !belongsToRequest(message))
      .flatMap(({ node, at }) => (begin.nodes.includes(node) ? { sign: MESSAGE, at } : [])),
  ];
};

/** A job may begin as usual, and then fail to store its result. A leader's work is not followed. */
const signsOfJobs = (calm: Calm): string[] => {
  const { begin, subject } = calm;
  if (subject.kind !== 'measured-application' || subject.leadership.isLogged) return [];
  const writes = begin.contenders
    .flatMap((instance) => commandsIn(instance, calm))
    .filter((command) => usesRows(command) && command.traits.use === 'write');
  return ongoing(sightingsOf(writes, begin), calm);
};

/** One worker may have got all jobs so far, so the instances of a role share their routine. */
const signsUnderStream = (instance: string, calm: Calm): string[] => {
  const peers = calm.begin.contenders.filter((other) => arePeers(instance, other, calm.subject));
  const requests = directLoadsOf(instance, calm).map(({ request }) => request);
  return [
    ...requests,
    // A subscription alone is no work, so it does not make an instance one that is judged.
    ...(requests.length > 0 && calm.subscribers.includes(instance) ? [SUBSCRIPTION] : []),
    ...peers.flatMap((peer) => ongoing(sightingsBetweenRequests(peer, calm), calm)),
  ];
};

export const routineOf = (instance: string, calm: Calm): Routine => {
  const { subject } = calm;
  const commands = commandsIn(instance, calm);
  const commandsOfRequests = commandsOfRequestsOf(instance, calm);
  const signs =
    subject.kind === 'data' ? signsUnderStream(instance, calm) : [HOLD, ...signsOfJobs(calm)];
  return {
    signs: new Set([signs, ...commandsOfRequests.values()].flat()),
    commandsOfRequests,
    nodes: recurring(commands.map(({ node }) => node)),
    failingShapes: recurring(commands.filter(failoverErrorOf).map(({ shape }) => shape)),
  };
};
