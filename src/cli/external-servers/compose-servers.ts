/**
 * Supports `--stack compose.yml`, which tests a lock on the services of the user's own compose
 * file. The lock's servers are the services that appear as placeholders in `--env`:
 * `--env 'URL=http://{minio}'` chooses the service `minio`. A stack is those servers together with
 * the services that they need.
 *
 * If no program is named, the stack has the application too, and the test recognises its servers
 * without placeholders.
 */

import type { Source, Templates } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { openTogether } from '../../model/open-together.ts';
import { list } from '../../model/phrases.ts';
import { hasPlaceholder, placeholderNamesIn } from '../../model/placeholder.ts';
import type { Role } from '../../model/roles.ts';
import { checkServerNames } from '../../servers/kinds/other/server-name.ts';
import { fetchStackImages } from '../../servers/runtime/docker/stack-images.ts';
import { chooseApplicationStack } from '../../servers/runtime/stack/application-stack.ts';
import { emptiedFoldersInWords } from '../../servers/runtime/stack/data-folders.ts';
import { type Project, readProject } from '../../servers/runtime/stack/project.ts';
import {
  chooseStack,
  portOf,
  redisServersIn,
  type Stack,
  stackInWords,
} from '../../servers/runtime/stack/stack.ts';
import { openHostNames } from '../../testbed/drivers/host-names.ts';
import { templatesOf } from '../../testbed/drivers/placeholders.ts';
import { serversNamedIn } from '../../testbed/placeholder-checks.ts';
import type { UsersServers } from '../../testbed/users-servers.ts';
import type { RunFlags } from '../run-flags.ts';

/**
 * Chooses the stack for the placeholders that the user wrote. If the file has only one service, it
 * need not be named.
 */
export const stackFor = (project: Project, placeholders: readonly string[]): Stack => {
  const services = Object.keys(project.services);
  const option = `--stack ${project.file}`;
  if (services.length === 0) {
    throw new UsageError(`${option}: it has no services`, {
      hint: 'If they have profiles, set COMPOSE_PROFILES.',
    });
  }
  const servers = services.length === 1 ? services : serversNamedIn(placeholders, services);
  if (servers.length === 0) {
    throw new UsageError(
      `${option}: --env names none of its services, so your program has no server`,
      {
        hint: `Write the service in the place of its address, as in --env 'URL=tcp://{service}'. There are ${list(services.map((name) => `{${name}}`))}.`,
      },
    );
  }
  checkServerNames(servers, option);
  const stack = chooseStack(project, servers);
  return { ...stack, caveats: emptiedFoldersInWords(stack) };
};

/** The value of `--service` that chooses this role. */
export const serviceChoiceOf = ({ name, port }: Role): string =>
  port === undefined ? name : `${name}:${port}`;

/** @throws UsageError for an option that stands for something on this machine */
const checkFitsContainers = ({ data }: ContainerFlags, { variables, files }: Templates): void => {
  const [onThisMachine] = [
    ...Object.keys(files),
    ...Object.keys(variables).filter((name) => hasPlaceholder(variables[name], '{folder}')),
  ];
  if (onThisMachine !== undefined) {
    throw new UsageError(`--env ${onThisMachine} names a path that no container can see`, {
      hint: 'Mount the file or the folder in the compose file.',
    });
  }
  if (data !== undefined) {
    throw new UsageError('--data starts a database, and the compose file has its own servers', {
      hint: 'Leave out --data, and make the database a service of that file.',
    });
  }
};

type ContainerFlags = Pick<RunFlags, 'env' | 'data'>;

/**
 * Chooses the stack for a test of the application's own containers.
 * @param services the values of `--service`. Without any, the compose file decides.
 */
export const applicationStackFor = (
  files: readonly string[],
  services: readonly string[],
  flags: ContainerFlags,
): Stack => {
  const { env: variables = {} } = flags;
  const templates = templatesOf(variables, /* hasOwnServers */ true);
  checkFitsContainers(flags, templates);
  const project = readProject(files);
  const placeholders = placeholderNamesIn(Object.values(templates.variables));
  const servers = serversNamedIn(placeholders, Object.keys(project.services));
  const stack = chooseApplicationStack(project, { services, servers, variables });
  checkServerNames(
    stack.servers.map(({ name }) => name),
    `--stack ${project.file}`,
  );
  return stack;
};

/** @throws UsageError if `--on managed` is given, and the stack has no Redis */
export const checkOnFitsStack = (stack: Stack, { on }: Pick<RunFlags, 'on'>): void => {
  if (on !== 'managed' || redisServersIn(stack).length > 0) return;
  const servers = list(stack.servers.map(({ name }) => name));
  throw new UsageError(
    `--on managed fails over a Redis, and the test has found none among the servers of ${stack.project.file} (${servers})`,
    { hint: 'Leave out --on. A PostgreSQL or MySQL fails over without it.' },
  );
};

/** Pulls or builds what a stack lacks. Other servers need no images. */
export const withImages = async (
  usersServers: UsersServers | undefined,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<UsersServers | undefined> =>
  usersServers?.kind === 'compose'
    ? { ...usersServers, servers: await fetchStackImages(usersServers, say, signal) }
    : usersServers;

/**
 * Prints which services were chosen. It warns if this machine cannot make their host names resolve
 * to the links.
 */
export const describeStack = async (
  stack: Stack,
  source: Source,
  say: (line: string) => void,
): Promise<void> => {
  for (const line of stackInWords(stack)) say(line);
  // A container finds the servers by their names in any case.
  if (stack.application.length > 0) return;
  // No link exists yet. Dummy addresses are enough to find out whether the names can be set up.
  const withDummyLinks = stack.servers.map((server) => ({
    ...server,
    node: server.name,
    port: portOf(stack, server),
    link: { host: '127.0.0.1', port: 0 },
  }));
  // The names are set up and removed at once, only to learn whether anything prevents it.
  const { obstacle } = await openTogether((open, close) =>
    openHostNames(withDummyLinks, source, open).finally(close),
  );
  if (obstacle !== undefined) {
    say(
      `A client that dials the names that servers announce, as MongoDB's does, cannot connect here: ${obstacle}.`,
    );
  }
};
