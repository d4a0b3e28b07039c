/** The program that this contender runs now. A deploy signals this process alone, as Kubernetes does. */
import type { ChildProcess } from 'node:child_process';

let program: ChildProcess | undefined;

export const asRunningProgram = (child: ChildProcess): ChildProcess => {
  program = child;
  return child;
};

export const runningProgramId = (): number | undefined =>
  program?.exitCode === null && program.signalCode === null ? program.pid : undefined;
