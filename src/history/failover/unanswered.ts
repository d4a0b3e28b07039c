/** Finds what shows that a frozen or silent server could have left an instance stuck. */

import type { RunState } from '../run-state.ts';
import { NEVER } from '../time-span.ts';
import type { Exchange } from '../traffic.ts';
import { isDataCommand, keepsSession } from './commands.ts';
import type { FailoverRecord } from './failover-record.ts';
import { hasCommandParts } from './routine.ts';
import { frozenNodesAt, isSilent } from './symptom.ts';

/** In these kinds, a client is put to the test only if it waits for a reply that never comes. */
const SILENT_KINDS: readonly unknown[] = ['frozen', 'frozen-with-sentinel', 'vanished', 'silent'];

/** Only in a program with regular commands can the test hold one back until the fault strikes. */
export const needsUnansweredCommand = ({ begin, subject }: FailoverRecord): boolean =>
  SILENT_KINDS.includes(begin.failover) && hasCommandParts(subject);

/**
 * A command that the failed server has left unanswered, or else the last one on a connection that
 * was still open to it. A client that connects anew for each request may have neither. The
 * heartbeat of a session counts, because a service that only stays registered sends nothing else.
 */
export const commandOnSilentServer = (
  run: RunState,
  record: FailoverRecord,
): Exchange | undefined => {
  const frozenNodes = frozenNodesAt(record.readyAt, run.faults.all);
  const commands = [...record.comebacks.keys()]
    .flatMap((name) => record.traffic.sentBy(name, 0, NEVER))
    .filter(
      (command) => isDataCommand(command, record.begin) || keepsSession(command, record.begin),
    )
    .filter((command) => isSilent(command, { record, frozenNodes }));
  return (
    commands.find(({ reply, at }) => !reply && at >= record.calm.to) ??
    commands.findLast(
      (command) =>
        command.at <= record.faultAt && record.traffic.staysConnected(command, record.readyAt),
    )
  );
};
