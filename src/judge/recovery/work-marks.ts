/**
 * Lists when the work of an instance succeeded, failed or waited. Success means the parts of its
 * routine, as in the verdict. While only some of them go on, it is drawn as working in part.
 */

import type { Comeback } from '../../history/failover/comeback.ts';
import { wasServed } from '../../history/failover/commands.ts';
import type { Load } from '../../history/failover/failover-record.ts';
import { hasNoReply } from '../../history/failover/hanging-work.ts';
import { isSlow, type Part, strayIdOf } from '../../history/failover/routine.ts';
import {
  isState,
  MESSAGE,
  sightingOfCommand,
  sightingOfKey,
} from '../../history/failover/sightings.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { median } from '../../model/median.ts';
import { SHORTEST_WAIT } from '../../model/recovery-activity.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import { troubleOf, type WatchedInstance } from './command-trouble.ts';

export interface WorkMark extends TimeSpan {
  readonly state: 'works' | 'partly' | 'fails' | 'waits';
}

export interface DrawnInstance extends WatchedInstance {
  readonly comeback: Comeback;
}

/** A request waits if it takes so many times its usual time, and `SHORTEST_WAIT` more. */
const SLOWDOWN = 2;

const markAt = (state: WorkMark['state'], at: Nanos): WorkMark => ({ state, from: at, to: at });

const isPart = (command: Exchange, { id }: Part): boolean => {
  const sighting = sightingOfKey(command);
  return id === sighting.id || id === strayIdOf(sighting);
};

/** A service may swallow the errors of its client, or lose its subscription, and still answer 200. */
const isIncomplete = (load: Load, { name, record, comeback }: DrawnInstance): boolean => {
  const { parts, workedAt = NEVER } = comeback;
  if (load.at < record.faultAt || load.at >= workedAt) return false;
  const isLost = ({ kind, id }: Part): boolean =>
    (kind === 'subscription' || kind === 'ephemeral') &&
    comeback.lastSeenAt(id, load.at) < load.from;
  if (load.at > record.readyAt && parts.some(isLost)) return true;
  const served = record.commandsOf(name, load.from, load.at).filter(wasServed);
  const lacksCommand = parts
    .filter((part) => part.request === load.request && part.kind === 'command' && !isSlow(part))
    .some((part) => !served.some((command) => isPart(command, part)));
  return load.outcome === 'accepted' && lacksCommand;
};

const marksOfRequests = (loads: readonly Load[], instance: DrawnInstance): WorkMark[] => {
  const { calm, failedLoads, faultAt } = instance.record;
  const failed = new Set(failedLoads);
  const usualTime = median(calm.loads.map(({ from, at }) => at - from));
  return loads.flatMap((load): WorkMark[] => {
    // Such a command may succeed without the instance's help.
    if (load.isIndirect && !failed.has(load)) return [];
    const { at: to } = load;
    // A request that the fault has caught was in no trouble before it.
    const from = to > faultAt ? Math.max(load.from, faultAt) : load.from;
    const success = isIncomplete(load, instance) ? 'partly' : 'works';
    const state = failed.has(load) ? 'fails' : success;
    if (to - from <= SHORTEST_WAIT + SLOWDOWN * usualTime) return [{ state, from, to }];
    const wait = { state: 'waits', from, to } as const;
    // The test gives a hanging request up. The service has not failed it, but would wait on.
    return hasNoReply(load) ? [wait] : [wait, markAt(state, to)];
  });
};

/** A mark for each sighting of these parts. It counts only in part while another one is overdue. */
const marksOfParts = (parts: readonly Part[], { name, record }: DrawnInstance): WorkMark[] => {
  const { traffic, begin, faultAt } = record;
  const sightings = [
    ...traffic.sentBy(name, 0, NEVER).map((command) => ({
      sighting: sightingOfCommand(command, begin),
      at: (command.reply ?? command).at,
    })),
    ...traffic
      .notificationsTo(name, 0, NEVER)
      .filter(({ error, node }) => !error && begin.nodes.includes(node))
      .map(({ at }) => ({ sighting: MESSAGE, at })),
  ].sort((one, other) => one.at - other.at);
  const ids = new Set(parts.map(({ id }) => id));
  const lastSeen = new Map<string, Nanos>();
  const marks: WorkMark[] = [];
  for (const { sighting, at } of sightings) {
    const id = sighting && [sighting.id, strayIdOf(sighting)].find((known) => ids.has(known));
    if (id === undefined) continue;
    lastSeen.set(id, at);
    const isOverdue = (part: Part): boolean =>
      at > faultAt && at - (lastSeen.get(part.id) ?? 0) > part.pause + BUSY_DELAY;
    marks.push(markAt(parts.some(isOverdue) ? 'partly' : 'works', at));
  }
  return marks;
};

const marksOfHolds = ({ name, record }: DrawnInstance): WorkMark[] =>
  [...record.holds, ...record.leaderCommands]
    .filter(({ instance }) => instance === name)
    .map(({ at }) => markAt('works', at));

/** Only a web service that also works between its requests has `background`. */
export const workMarksOf = (
  instance: DrawnInstance,
): { main: WorkMark[]; background?: WorkMark[] } => {
  const { name, record, comeback } = instance;
  const trouble = troubleOf(instance);
  // What its role owes may pass to its peer, so that is drawn only if it has no other work.
  const { parts, roleParts } = comeback.routine;
  const isCommand = (part: Part): boolean =>
    !isState(part) && part.kind !== 'hold' && part.kind !== 'request';
  const commands = parts.filter(isCommand);
  if (record.subject.kind !== 'data') {
    const holds = marksOfHolds(instance);
    const gaps = marksOfParts(commands, instance).filter(({ state }) => state === 'partly');
    return { main: [...holds, ...gaps, ...trouble] };
  }

  const loads = record.loads.filter((load) => load.instance === name);
  const requests = marksOfRequests(loads, instance);
  if (!parts.some(({ kind }) => kind === 'request')) {
    const drawn = commands.length > 0 ? commands : roleParts.filter(isCommand);
    return { main: [...requests, ...marksOfParts(drawn, instance), ...trouble] };
  }
  const background = commands.filter(({ request }) => request === undefined);
  if (background.length === 0) return { main: requests };
  const isBackground = (command: Exchange): boolean =>
    command.listens === true || background.some((part) => isPart(command, part));
  return {
    main: requests,
    background: [
      ...marksOfParts(background, instance),
      ...trouble.filter(({ command }) => isBackground(command)),
    ],
  };
};
