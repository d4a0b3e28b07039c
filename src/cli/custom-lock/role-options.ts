/**
 * Reads the options that name an application's roles. Each role is either a shell command from
 * `--process`, or a service of the compose file in `--stack`.
 */

import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { MOST_ROLES, type Role, rolesOf } from '../../model/roles.ts';
import { shellWords } from '../../model/shell-words.ts';
import { applicationStackFor, serviceChoiceOf } from '../external-servers/compose-servers.ts';
import { asksForDataCheck, sendsRequests } from '../requests/service-flags.ts';
import type { RunFlags } from '../run-flags.ts';

/**
 * By the convention of a Procfile, the process of this name serves HTTP. It is sorted first,
 * because the first role gets the requests.
 */
const WEB = 'web';

const processRoles = (processes: NonNullable<RunFlags['process']>): Role[] =>
  Object.entries(processes)
    .map(([name, command]) => ({ name, command }))
    .toSorted((one, other) => Number(other.name === WEB) - Number(one.name === WEB));

/**
 * Several roles need a request and a check of the data, because only a test of the data learns
 * which role does what.
 */
const checkSeveralRoles = (roles: readonly Role[], flags: RunFlags): void => {
  const roleNames = list(roles.map(({ name }) => name));
  if (roles.length > MOST_ROLES) {
    throw new UsageError(
      `a test starts at most ${MOST_ROLES} kinds of process, and has ${roleNames}`,
      {
        hint: 'Name only the processes or services that handle your requests and their jobs.',
      },
    );
  }
  const hasRequests = sendsRequests(flags) || flags.load !== undefined;
  if (!hasRequests) {
    throw new UsageError(`the test of ${roleNames} needs a request to send`, {
      hint: "Name one that changes data, as in: npx redlock-chaos test --request 'POST /orders'. With --record or --client, the test records your own requests. To test a worker that needs no request, name only that one.",
    });
  }
  if (!asksForDataCheck(flags)) {
    throw new UsageError(
      `${roleNames} can be tested together only by checking their data, and no such check is given`,
      {
        hint: 'Add --verify-serial, or an invariant such as --verify-sql.',
      },
    );
  }
};

/** @throws UsageError if two options say what to test, or `--service` lacks its compose file */
const checkOneSubject = (flags: RunFlags, command: readonly string[]): void => {
  if (flags.process && command.length > 0) {
    throw new UsageError('--process cannot be combined with a command after --', {
      hint: `Make it a process too, as in --process ${shellWords([`${WEB}=${shellWords(command)}`])}.`,
    });
  }
  if (!flags.service) return;
  if (flags.process || flags.lock || command.length > 0) {
    throw new UsageError(
      '--service tests containers, so it cannot be combined with a command after --, --process or --lock',
      {
        hint: 'Leave out one of them.',
      },
    );
  }
  if (!flags.stack) {
    throw new UsageError(`--service ${flags.service[0]} needs a compose file`, {
      hint: 'Add --stack compose.yaml.',
    });
  }
};

/**
 * The roles among the services of `--stack`. Undefined if a program, a lock or a replay is named,
 * since the compose file then supplies only the servers.
 */
const composeRoles = (flags: RunFlags, command: readonly string[]): Role[] | undefined => {
  const { stack, lock, replay } = flags;
  if (!stack || command.length > 0 || lock || replay !== undefined) return undefined;
  const hasNamedPort = (role: string) => flags.service?.some((text) => text.startsWith(`${role}:`));
  return applicationStackFor(stack, flags.service ?? [], flags).application.map(
    ({ name, ports: [port] }) => ({ name, ...(hasNamedPort(name) && port && { port }) }),
  );
};

/**
 * The roles that the options name, beginning with the role that gets the requests. Undefined if
 * they name none.
 * @param command the program behind `--`
 */
export const rolesIn = (flags: RunFlags, command: readonly string[]): Role[] | undefined => {
  checkOneSubject(flags, command);
  const roles = flags.process ? processRoles(flags.process) : composeRoles(flags, command);
  if (roles && roles.length > 1) checkSeveralRoles(roles, flags);
  return roles;
};

/** The options that name the roles of this source again, for a command to paste. */
export const wordsOfRoles = (source: Source): string[] =>
  rolesOf(source).flatMap((role) =>
    role.command === undefined
      ? ['--service', serviceChoiceOf(role)]
      : ['--process', `${role.name}=${role.command}`],
  );
