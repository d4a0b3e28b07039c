/**
 * The entry point of a supervisor, which routes the conductor's messages to its contenders. They
 * belong to several runs. The process ends with its programs when the conductor is gone.
 */

import { reportVanished } from '../../servers/runtime/vanish/vanished-addresses.ts';
import { tellConductor } from './channel.ts';
import type { FromSupervisor, Opening, ToSupervisor } from './protocol.ts';
import { SupervisedContender } from './supervised-contender.ts';

const contenders = new Map<number, SupervisedContender>();

/** An uncaught error cannot be traced to one contender, so all of them report it. */
const fail = (error: unknown): void => {
  const reports = [...contenders.values()].map((contender) => contender.fail(error));
  void Promise.allSettled(reports).then(() => process.exit(1));
};

/** A later run may get an address that has vanished in this one. */
const forget = (contender: number, { label }: Opening): void => {
  contenders.delete(contender);
  const isLastOfRun = !contenders.values().some((other) => other.label === label);
  if (isLastOfRun) reportVanished(label, []).catch(() => {});
};

const open = (contender: number, opening: Opening): void => {
  const supervised = new SupervisedContender(opening, (said) => {
    if (said.type === 'gone') forget(contender, opening);
    return tellConductor<FromSupervisor>({ contender, said });
  });
  contenders.set(contender, supervised);
};

process.on('uncaughtException', fail);
process.on('unhandledRejection', fail);
process.on('disconnect', () => {
  for (const contender of contenders.values()) void contender.end(null, 'SIGKILL');
  process.exit();
});
process.on('message', (message: ToSupervisor) => {
  if (message.type === 'open') open(message.contender, message);
  else contenders.get(message.contender)?.receive(message.said);
});
