import type { ForkOptions } from 'node:child_process';
import type { InstanceAssignment } from '../../model/custom-lock.ts';

/** What messages call the process in which the user's lock module runs. */
export const LOCK_MODULE = 'your lock module';

/**
 * The options with which `fork` runs Node.js for a lock module under the guard. The process that it
 * returns is then the guard, which passes the channel for messages on. Node.js gets a process group
 * of its own, as it has without a guard.
 */
export const nodeUnderGuard = (
  guard: InstanceAssignment['guard'],
  execArgv: readonly string[],
): Pick<ForkOptions, 'execPath' | 'execArgv'> => {
  if (!guard) return { execArgv: [...execArgv] };
  const [execPath, ...words] = guard;
  return { execPath, execArgv: [...words, LOCK_MODULE, '--setsid', process.execPath, ...execArgv] };
};

/**
 * The file and the arguments with which `spawn` runs a shell under the guard. The guard
 * leads the process group, and ends as the shell does.
 * @param name what a message calls the command, such as `--setup`
 */
export const shellUnderGuard = (
  guard: InstanceAssignment['guard'],
  name: string,
  shellArguments: readonly string[],
): [file: string, words: string[]] => {
  if (!guard) return ['/bin/sh', [...shellArguments]];
  const [program, ...words] = guard;
  return [program, [...words, name, '/bin/sh', ...shellArguments]];
};
