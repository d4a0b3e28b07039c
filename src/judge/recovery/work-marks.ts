/**
 * Lists when the work of an instance succeeded, failed or waited. Success means the signs of its
 * routine, as in the verdict, so the heartbeats of a stuck instance are not drawn as work.
 */

import type { Comeback } from '../../history/failover/comeback.ts';
import { wasServed } from '../../history/failover/commands.ts';
import type { Load } from '../../history/failover/failover-record.ts';
import { HOLD, MESSAGE, SUBSCRIPTION, signOfCommand } from '../../history/failover/routine.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { median } from '../../model/median.ts';
import { SHORTEST_WAIT } from '../../model/recovery-activity.ts';
import type { Nanos } from '../../model/time.ts';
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

/** A service may swallow the errors of its client, or lose its subscription, and still answer 200. */
const isIncomplete = (load: Load, { name, record, comeback }: DrawnInstance): boolean => {
  const { routine, lastSeen, workedAt = NEVER } = comeback;
  if (load.at < record.faultAt || load.at >= workedAt) return false;
  if (routine.signs.has(SUBSCRIPTION) && (lastSeen.get(SUBSCRIPTION) ?? 0) < load.at) return true;
  const served = record.commandsOf(name, load.from, load.at).filter(wasServed);
  const usualShapes = routine.commandsOfRequests.get(load.request) ?? [];
  const lacksCommand = usualShapes.some((usual) => !served.some(({ shape }) => shape === usual));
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
    return load.reply.startsWith('no reply') ? [wait] : [wait, markAt(state, to)];
  });
};

/** A mark for each time by which the instance has shown all of these signs once more. */
const marksOfRounds = (signs: ReadonlySet<string>, { name, record }: DrawnInstance): WorkMark[] => {
  const { traffic, begin } = record;
  const sightings = [
    ...traffic.sentBy(name, 0, NEVER).map((command) => ({
      sign: signOfCommand(command, begin),
      at: (command.reply ?? command).at,
    })),
    ...traffic
      .notificationsTo(name, 0, NEVER)
      .filter(({ error, node }) => !error && begin.nodes.includes(node))
      .map(({ at }) => ({ sign: MESSAGE, at })),
  ].sort((one, other) => one.at - other.at);
  const marks: WorkMark[] = [];
  const shown = new Set<string>();
  for (const { sign, at } of sightings) {
    if (sign === undefined || !signs.has(sign) || shown.add(sign).size < signs.size) continue;
    shown.clear();
    marks.push(markAt('works', at));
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
  if (record.subject.kind !== 'data') {
    const writes = new Set([...comeback.routine.signs].filter((sign) => sign !== HOLD));
    const work = writes.size > 0 ? marksOfRounds(writes, instance) : marksOfHolds(instance);
    return { main: [...work, ...trouble] };
  }

  const loads = record.loads.filter((load) => load.instance === name);
  const requests = marksOfRequests(loads, instance);
  const { signs, commandsOfRequests } = comeback.routine;
  const requestNames = loads.map(({ request }) => request).filter((request) => signs.has(request));
  const ofRequests = new Set([SUBSCRIPTION, requestNames, ...commandsOfRequests.values()].flat());
  const otherSigns = new Set([...signs].filter((sign) => !ofRequests.has(sign)));
  if (otherSigns.size === 0) return { main: requests };

  const rounds = marksOfRounds(otherSigns, instance);
  if (requestNames.length === 0) return { main: [...requests, ...rounds, ...trouble] };
  const isBackground = ({ listens, shape }: Exchange) => listens || otherSigns.has(shape);
  return {
    main: requests,
    background: [...rounds, ...trouble.filter(({ command }) => isBackground(command))],
  };
};
