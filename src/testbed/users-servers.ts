/**
 * Describes the servers that the user brings to a test, in place of the ones that the test starts
 * by default. For example, `--server 'memcached -p {port}'` has each run start a Memcached.
 */

import type { StandaloneDatabase } from '../model/data.ts';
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
  /** A database of ours that is tested as a server of an unknown kind, as with `--on mysql`. */
  | {
      readonly kind: 'database';
      readonly servers: readonly [{ readonly name: StandaloneDatabase }];
    }
  /** Each run starts them in Docker: `--stack compose.yml`. */
  | ({ readonly kind: 'compose' } & Stack);

/** Empty unless the servers run already. */
export const externalServersOf = (
  usersServers: UsersServers | undefined,
): readonly ExternalServer[] => (usersServers?.kind === 'external' ? usersServers.servers : []);

/**
 * The names of the servers of an unknown kind, as placeholders in `--env` and scenarios use them.
 */
export const serverNamesOf = (usersServers: UsersServers | undefined): readonly string[] =>
  usersServers?.kind === 'external'
    ? // Only a server from `--server` has `other`. Those of `--own-redis` are known to be Redis.
      usersServers.servers.flatMap(({ other }) => other?.name ?? [])
    : (usersServers?.servers.map(({ name }) => name) ?? []);

/**
 * Usually each client has its own link. But a command with the placeholder `{announce}` gives its
 * server the address of one link. The server passes that on to all clients, so they share the link.
 */
export const sharesLinks = (usersServers: UsersServers | undefined): boolean =>
  usersServers?.kind === 'commands' &&
  [...usersServers.servers.map(({ command }) => command), usersServers.setup ?? ''].some(
    announcesLink,
  );
