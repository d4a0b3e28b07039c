import type { InstanceAssignment } from '../../model/custom-lock.ts';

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
