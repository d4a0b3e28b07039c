/** Finds the commands of an instance that have failed or hung since the fault. */

import { failoverErrorOf, wasServed } from '../../history/failover/commands.ts';
import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { isSilent } from '../../history/failover/symptom.ts';
import { NEVER, type TimeSpan } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import { SHORTEST_WAIT } from '../../model/recovery-activity.ts';

export interface Trouble extends TimeSpan {
  readonly state: 'fails' | 'waits';
  readonly command: Exchange;
}

export interface WatchedInstance {
  readonly name: string;
  readonly record: FailoverRecord;
  readonly frozenNodes: readonly string[];
}

export const troubleOf = ({ name, record, frozenNodes }: WatchedInstance): Trouble[] => {
  const { traffic, faultAt, comebacks } = record;
  const closings = traffic.connectionsOf(name, 0, NEVER).filter(({ state }) => state === 'closed');
  const closedAt = new Map(closings.map(({ connection, at }) => [connection, at]));
  const isScriptSentAgain = (command: Exchange): boolean =>
    failoverErrorOf(command) === 'NOSCRIPT' &&
    record
      .commandsOf(name, command.at, command.at + SHORTEST_WAIT)
      .some((next) => next.shape === command.shape && wasServed(next));
  const hasFailed = (command: Exchange): boolean =>
    !wasServed(command) &&
    !comebacks.get(name)?.routine.failingShapes.has(command.shape) &&
    !isScriptSentAgain(command);

  return record.commandsOf(name, 0, NEVER).flatMap((command) => {
    const from = Math.max(command.at, faultAt);
    const to = command.reply?.at ?? closedAt.get(command.connection) ?? NEVER;
    if (to < faultAt) return [];
    // A blocking read on a healthy connection only shows that there is no job.
    const isReplyDue = !command.listens || isSilent(command, { record, frozenNodes });
    const trouble: Trouble[] = [];
    if (isReplyDue && to - from > SHORTEST_WAIT)
      trouble.push({ state: 'waits', from, to, command });
    if (to !== NEVER && hasFailed(command)) trouble.push({ state: 'fails', from: to, to, command });
    return trouble;
  });
};
