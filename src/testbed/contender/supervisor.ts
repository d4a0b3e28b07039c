/**
 * The entry point of the supervisor, which routes the conductor's messages to its contenders.
 *
 * The process ends with its programs when the conductor is gone. If nothing is left of a run in it,
 * it stays for another run.
 */

import { tellConductor } from './channel.ts';
import type { FromSupervisor, ToSupervisor } from './protocol.ts';
import { isClean, writeOutputTo } from './reuse.ts';
import { SupervisedContender } from './supervised-contender.ts';

const tell = tellConductor<FromSupervisor>;
const contenders = new Map<number, SupervisedContender>();

/** An uncaught error cannot be traced to one contender, so all of them report it. */
const fail = (error: unknown): void => {
  const reports = [...contenders.values()].map((contender) => contender.fail(error));
  void Promise.allSettled(reports).then(() => process.exit(1));
};

/** The run is over. Offers this process for the next one, or ends it. */
const finishRun = async (): Promise<void> => {
  contenders.clear();
  if (await isClean()) await tell({ type: 'idle' });
  else process.exit();
};

process.on('uncaughtException', fail);
process.on('unhandledRejection', fail);
process.on('disconnect', () => {
  for (const contender of contenders.values()) void contender.end(null, 'SIGKILL');
  process.exit();
});
process.on('message', (message: ToSupervisor) => {
  switch (message.type) {
    case 'log':
      return writeOutputTo(message.file);
    // A spare process imports its code before a run needs it.
    case 'load':
      return void import('../drivers/connect.ts').then(() => tell({ type: 'loaded' }));
    // Adds a contender. `to` carries messages to it, and `from` carries its answers.
    case 'open': {
      const { contender } = message;
      return void contenders.set(
        contender,
        new SupervisedContender(message, (said) => tell({ type: 'from', contender, said })),
      );
    }
    case 'to':
      return contenders.get(message.contender)?.receive(message.said);
    case 'rest':
      return void finishRun();
  }
});
