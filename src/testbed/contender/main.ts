/**
 * The entry point of a contender's own process, in which a built-in lock or a user's module runs.
 * For a user's program, see supervisor.ts.
 *
 * The process ends on the conductor's order, or when the conductor is gone. If nothing is left of a
 * run in it, it stays for another run.
 */

import { InfrastructureError, messageOf, RedlockChaosError } from '../../model/errors.ts';
import { clockFrom } from '../../model/time.ts';
import { endFamily, markOwnProcess } from '../../servers/runtime/process-family.ts';
import { EndedError } from '../drivers/driver.ts';
import { tellConductor } from './channel.ts';
import type { Assignment, FromContender, ToContender } from './protocol.ts';
import { isClean, writeOutputTo } from './reuse.ts';
import { Run } from './run.ts';
import { reportEnd, reportFailure, runContender } from './run-contender.ts';

const tell = tellConductor<FromContender>;
const newRun = (): Run => new Run({ tell, wall: clockFrom('0').wall });

/** The state of the current run. It handles all messages that are not about the process itself. */
let run = newRun();

/** Tells the conductor which kinds of servers a module asks for, and ends this process. */
const describe = async (file: string): Promise<void> => {
  try {
    const { on } = await (await import('../drivers/module-driver.ts')).loadModule(file);
    await tell({ type: 'described', ...(on && { on }) });
  } catch (error) {
    await tell({
      type: 'failed',
      message: error instanceof RedlockChaosError ? error.sentence : messageOf(error),
      count: 0, // it has written no history lines
    });
  }
  process.exit();
};

/** Ends this process with all that its module has started. */
const killGroup = (): void => {
  endFamily({ group: process.pid });
  process.kill(-process.pid, 'SIGKILL');
};

const fail = (error: unknown, isOfProgram = false): void => {
  process.exitCode = 1;
  void reportFailure(error, run, isOfProgram).then(() => process.exit());
};

/**
 * An uncaught error in a module's library would end the user's real process too, so it counts as
 * the end of the lock's program. Any other error is a failure of the test.
 */
const onUncaughtError = (error: unknown): void => {
  const runsUsersModule = run.traits !== undefined;
  if (runsUsersModule) {
    const wasAcquiring = false;
    void reportEnd(new EndedError(`it threw: ${messageOf(error)}`, wasAcquiring), run).then(
      killGroup,
    );
  } else {
    fail(error);
  }
};

/**
 * Competes for the lock as the assignment says, until the conductor stops it. Then this process
 * waits for another assignment, or ends.
 */
const serve = async (assignment: Assignment): Promise<void> => {
  if (assignment.customLock) {
    void tell({ type: 'process', pid: process.pid });
    // A module may start processes. They inherit this mark, by which `endFamily` finds them.
    markOwnProcess();
  }
  await runContender(assignment, run);
  run.closeHistory();
  if (assignment.mayStay && (await isClean())) return tell({ type: 'idle' });
  process.exitCode = 0;
  process.disconnect?.();
};

process.on('uncaughtException', onUncaughtError);
process.on('unhandledRejection', onUncaughtError);
process.on('disconnect', () => {
  // An exit code is set if we have disconnected ourselves. Otherwise the conductor is gone, so this
  // process ends with all its child processes.
  if (process.exitCode === undefined) killGroup();
  process.exit();
});
process.on('message', (message: ToContender) => {
  switch (message.type) {
    case 'assignment':
      return void serve(message).catch((error: unknown) => {
        if (error instanceof EndedError) return reportEnd(error, run).then(killGroup);
        // A module runs in this process, and may throw anything.
        return fail(error, Boolean(message.customLock) && !(error instanceof InfrastructureError));
      });
    case 'log':
      // `log` is the first message of the next run. The state is reset only now, since a late
      // `stop` for the previous run may arrive after we have said `idle`.
      run = newRun();
      return writeOutputTo(message.file);
    case 'describe':
      return void describe(message.file);
    default:
      return run.receive(message);
  }
});
