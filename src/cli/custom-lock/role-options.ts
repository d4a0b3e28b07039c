/**
 * Reads the options that describe an application of several processes, such as `web` and `worker`.
 * Each is a *role*, which `--process` gives a shell command.
 */

import type { Command } from 'commander';
import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { MOST_ROLES, type Role, rolesOf } from '../../model/roles.ts';
import { shellWords } from '../../model/shell-words.ts';
import { asksForDataCheck } from '../requests/service-flags.ts';
import type { RunFlags } from '../run-flags.ts';

/** By the convention of a Procfile, the process of this name serves HTTP. */
const WEB = 'web';
const PROCESS = /^\s*([a-z][\w-]*)\s*=(.*\S.*)$/is;

/**
 * Parses one `--process`, such as `worker=node worker.js`.
 * @throws UsageError
 */
const processIn = (text: string, earlier: RunFlags['process'] = {}): RunFlags['process'] => {
  const [, name, command = ''] = PROCESS.exec(text) ?? [];
  if (name === undefined) {
    throw new UsageError(`--process ${shellWords([text])}: not a name with a command`, {
      hint: "Write it as --process 'worker=node worker.js'.",
    });
  }
  if (Object.hasOwn(earlier, name)) {
    throw new UsageError(`--process ${name} is given twice`, {
      hint: 'Name each process once. The test starts two instances of it.',
    });
  }
  return { ...earlier, [name]: command.trim() };
};

export const addRoleOptions = (command: Command): Command =>
  command
    .optionsGroup('An application of several processes, in place of a program behind --:')
    .option(
      '--process <name=command>',
      "one of its processes, such as 'worker=node worker.js'; may be repeated. web, or else the first, gets the requests",
      processIn,
    );

const processRoles = (processes: NonNullable<RunFlags['process']>): Role[] =>
  Object.entries(processes)
    .map(([name, command]) => ({ name, command }))
    .toSorted((one, other) => Number(other.name === WEB) - Number(one.name === WEB));

/** Only a test of the data knows which role does what. */
const checkSeveralRoles = (roles: readonly Role[], flags: RunFlags): void => {
  const names = list(roles.map(({ name }) => name));
  if (roles.length > MOST_ROLES) {
    throw new UsageError(`a test starts at most ${MOST_ROLES} kinds of process, and has ${names}`, {
      hint: 'Name only those that your requests need.',
    });
  }
  const hasRequests = flags.request !== undefined || flags.load !== undefined;
  if (!hasRequests) {
    throw new UsageError(`which request should the test of ${names} send?`, {
      hint: "Name one that changes data, as in: redlock-chaos test --request 'POST /orders'. To test a worker that needs no request, name only that one.",
    });
  }
  if (!asksForDataCheck(flags)) {
    throw new UsageError(`${names} are tested by their data, and nothing checks that`, {
      hint: 'Add --verify-serial, or an invariant such as --verify-sql.',
    });
  }
};

/**
 * The roles that the options name, beginning with the one that gets the requests. Undefined if they
 * name none.
 * @param command the program behind `--`
 * @throws UsageError
 */
export const rolesIn = (flags: RunFlags, command: readonly string[]): Role[] | undefined => {
  if (!flags.process) return undefined;
  if (command.length > 0) {
    throw new UsageError('a command is named beside the processes', {
      hint: `Make it a process too, as in --process ${shellWords([`${WEB}=${shellWords(command)}`])}.`,
    });
  }
  const roles = processRoles(flags.process);
  if (roles.length > 1) checkSeveralRoles(roles, flags);
  return roles;
};

/** The options that name the roles of this source again, for a command to paste. */
export const wordsOfRoles = (source: Source): string[] =>
  rolesOf(source).flatMap(({ name, command }) =>
    command === undefined ? ['--service', name] : ['--process', `${name}=${command}`],
  );
