/**
 * Recognises a pool that has a timeout, but waits that long for each of its old connections. At any
 * one moment it looks like a client without a timeout.
 */

import { NEVER } from '../time-span.ts';
import type { Exchange } from '../traffic.ts';
import { isOpen, isSilent, type Laggard } from './symptom.ts';

/** One or two closed connections may belong to another client of the same instance. */
const FEWEST_TIMEOUTS = 3;

/** Whether it gives up silent connections one after the other, and still has more of them to try. */
export const timesOutInTurn = (laggard: Laggard): boolean => {
  const { name, record, from, to } = laggard;
  const isOld = (connection: number): boolean =>
    record.traffic.connectionsOf(name, 0, from).some((line) => line.connection === connection);
  const unanswered = record.traffic
    .sentBy(name, 0, to)
    .filter((command) => isSilent(command, laggard) && (command.reply?.at ?? NEVER) > to);
  const isLate = ({ at }: Exchange): boolean => at > (from + to) / 2;
  // A command that has waited all this time shows that some timeout is missing after all.
  if (unanswered.some((command) => !isLate(command) && isOpen(command, laggard))) return false;
  const givenUp = unanswered.filter(
    (command) => isOld(command.connection) && !isOpen(command, laggard),
  );
  const connections = new Set(givenUp.map(({ connection }) => connection));
  return connections.size >= FEWEST_TIMEOUTS && givenUp.some(isLate);
};
