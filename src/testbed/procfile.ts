/**
 * Reads a Procfile, in which each line names a process and its command, such as
 * `worker: bundle exec sidekiq`.
 */
import { UsageError } from '../model/errors.ts';

export interface Procfile {
  /** The processes that keep running. */
  readonly processes: Readonly<Record<string, string>>;
  /** The command of `release`, which runs once before each deploy. */
  readonly release: string | undefined;
}

/** It skips the lines that are no name with a command. */
export const procfileLinesIn = (text: string): { name: string; command: string }[] =>
  [...text.matchAll(/^[ \t]*([a-z][\w-]*)[ \t]*:[ \t]*(\S.*)$/gim)].map(
    ([, name = '', command = '']) => ({ name, command: command.trim() }),
  );

export const parseProcfile = (text: string): Procfile => {
  const broken = text
    .split('\n')
    .findIndex((line) => !/^\s*(#|$)/.test(line) && procfileLinesIn(line).length === 0);
  if (broken >= 0) {
    throw new UsageError(`Procfile, line ${broken + 1}: not a name with a command`, {
      hint: 'Write it as `web: node web.js`.',
    });
  }
  const { release, ...processes } = Object.fromEntries(
    procfileLinesIn(text).map(({ name, command }) => [name, command]),
  );
  if (Object.keys(processes).length === 0) {
    throw new UsageError('Procfile: it names no process to test', {
      hint: 'Add one, such as `web: node web.js`.',
    });
  }
  return { processes, release };
};
