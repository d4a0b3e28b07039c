/**
 * Finds the work that still hangs in an instance whose new work succeeds. A pool without a timeout
 * opens another connection for the next request, and leaves the old one waiting for a silent server.
 */

import type { Exchange } from '../traffic.ts';
import { isDataCommand } from './commands.ts';
import type { Load } from './failover-record.ts';
import { UNSUBSCRIBES } from './listening.ts';
import { isOpen, isSilent, type Laggard } from './symptom.ts';

export interface HangingWork {
  readonly command: Exchange;
  /**
   * The request that has got no reply either. Undefined for a job or a loop, whose code may have
   * given the command up without closing its connection.
   */
  readonly request: Load | undefined;
}

export const hasNoReply = ({ reply }: Load): boolean => reply.startsWith('no reply');

/** Only what it had begun when its other work was back. Later work may not have had its timeout yet. */
export const hangingWorkOf = (instance: Laggard): HangingWork[] => {
  const { name, record, comeback, to } = instance;
  const { provedAt } = comeback;
  if (provedAt === undefined || provedAt > to || record.subject.kind !== 'data') return [];
  const isWaiting = (command: Exchange): boolean =>
    !command.listens &&
    !UNSUBSCRIBES.test(command.shape) &&
    command.topic !== 'heartbeat' &&
    (!command.reply || command.reply.at > to) &&
    isSilent(command, instance) &&
    isOpen(command, instance);
  return record.traffic
    .sentBy(name, record.calm.from, provedAt)
    .filter(isWaiting)
    .flatMap((command): HangingWork | [] => {
      const requests = record.loads.filter(
        (load) => load.instance === name && load.from < command.at && command.at <= load.at,
      );
      const request = requests.findLast(hasNoReply);
      const isOtherWork = requests.length === 0 && isDataCommand(command, record.begin);
      return request || isOtherWork ? { command, request } : [];
    });
};

export const hangingRequestOf = (instance: Laggard): HangingWork | undefined =>
  hangingWorkOf(instance).find(({ request }) => request);
