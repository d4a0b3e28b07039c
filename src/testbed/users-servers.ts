/** The servers that the user brings, which take the places of our independent ones. */

import { announcesLink, type ServerCommand } from '../servers/kinds/other/server-command.ts';
import type { ExternalServer } from '../servers/kinds/redis/external/external-server.ts';
import type { Stack } from '../servers/runtime/stack/stack.ts';

export type UsersServers =
  /** They run already: `--own-redis`, or `--server host:port`. */
  | { readonly kind: 'external'; readonly servers: readonly ExternalServer[] }
  /** Each run starts them as local processes: `--server 'command'`. */
  | {
      readonly kind: 'commands';
      readonly servers: readonly ServerCommand[];
      readonly setup?: string | undefined;
    }
  /** `--on mysql`: our MariaDB, which is tested as a server of an unknown kind. */
  | { readonly kind: 'mysql'; readonly servers: readonly [{ readonly name: 'mysql' }] }
  /** Each run starts them in Docker: `--stack compose.yml`. */
  | ({ readonly kind: 'compose' } & Stack);

/** Empty unless the servers run already. */
export const externalServersOf = (
  usersServers: UsersServers | undefined,
): readonly ExternalServer[] => (usersServers?.kind === 'external' ? usersServers.servers : []);

/** The names of the servers with the role `other`, as `--env` and scenarios use them. */
export const serverNamesOf = (usersServers: UsersServers | undefined): readonly string[] =>
  usersServers?.kind === 'external'
    ? usersServers.servers.flatMap(({ other }) => other?.name ?? [])
    : (usersServers?.servers.map(({ name }) => name) ?? []);

/** Whether the servers send all contenders to the same links. */
export const sharesLinks = (usersServers: UsersServers | undefined): boolean =>
  usersServers?.kind === 'commands' &&
  [...usersServers.servers.map(({ command }) => command), usersServers.setup ?? ''].some(
    announcesLink,
  );
