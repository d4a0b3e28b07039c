/**
 * Reads a Procfile, in which each line names a process and its command, such as
 * `worker: bundle exec sidekiq`.
 */
import { UsageError } from '../../model/errors.ts';
import { SCHEDULER_COMMAND, SCHEDULER_WORD } from '../../servers/runtime/stack/purposes.ts';

export interface Procfile {
  /** The processes to test, with `web` first. */
  readonly processes: Readonly<Record<string, string>>;
  /** The command of `release`, which runs once before each deploy. */
  readonly release: string | undefined;
  /**
   * These are left out of the test. It starts two instances of each process, and two schedulers
   * would enqueue each job twice.
   */
  readonly schedulers: readonly string[];
}

export const parseProcfile = (text: string): Procfile => {
  const entries = text.split('\n').flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return [];
    const [, name, command = ''] = /^\s*([a-z][\w-]*)\s*:\s*(\S.*)$/i.exec(line) ?? [];
    if (name !== undefined) return [[name, command.trim()] as const];
    throw new UsageError(`Procfile, line ${index + 1}: not a name with a command`, {
      hint: 'Write it as `web: node web.js`.',
    });
  });
  const longRunning = entries.filter(([name]) => name !== 'release');
  if (longRunning.length === 0) {
    throw new UsageError('Procfile: it names no process to test', {
      hint: 'Add one, such as `web: node web.js`.',
    });
  }
  // A single process is tested even if it looks like a scheduler, since nothing else would be left.
  const isScheduler = ([name, command]: readonly [string, string]): boolean =>
    longRunning.length > 1 && (SCHEDULER_WORD.test(name) || SCHEDULER_COMMAND.test(command));
  const tested = longRunning
    .filter((entry) => !isScheduler(entry))
    .toSorted(([one], [other]) => Number(other === 'web') - Number(one === 'web'));
  return {
    processes: Object.fromEntries(tested),
    release: entries.find(([name]) => name === 'release')?.[1],
    schedulers: longRunning.filter(isScheduler).map(([name]) => name),
  };
};
