/**
 * Keeps network faults effective for clients that dial the addresses which servers announce, such
 * as `mongo-1:27017`. Such a client would bypass its link.
 *
 * So each contender resolves such a name to a loopback address of its own. A forwarder listens
 * there on the announced port, and leads to the contender's link. A program gets a private
 * /etc/hosts for this, and a module gets a patched `dns.lookup`.
 */

import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { Source } from '../../model/custom-lock.ts';
import type { Open } from '../../model/open-together.ts';
import type { AnnouncedAddress } from '../../model/topology.ts';
import { Forwarder } from '../../servers/forwarder.ts';
import {
  canReplaceHostsFile,
  hostsFileWith,
  withHostsFile,
} from '../../servers/runtime/hosts-file.ts';
import { LoopbackNetwork } from '../../servers/runtime/local/loopback.ts';

/**
 * The address of a name whose forwarder could not be opened. The kernel refuses TCP to it. Left
 * alone, the name might lead to the user's real server, through the machine's own hosts file.
 */
const NOWHERE = '255.255.255.255';

/** An IP address for each name. */
export type Hosts = ReadonlyMap<string, string>;

interface HostNames {
  readonly hosts: Hosts;
  /** Why the names do not lead to the links, as a clause for the user. Undefined if they do. */
  readonly obstacle?: string;
}

const listenErrorInWords = ({
  code,
  port,
  message,
}: NodeJS.ErrnoException & { readonly port?: number }): string => {
  if (code === 'EADDRINUSE') {
    return `port ${port} is taken on all addresses of this machine (stop your own stack, or publish the port on 127.0.0.1 only)`;
  }
  return code === 'EACCES' ? `only root may listen on port ${port}` : message;
};

/**
 * Opens a forwarder for each server that announces a name. `open` registers what must be closed
 * with the contender.
 */
export const openHostNames = async (
  servers: readonly AnnouncedAddress[],
  { kind }: Pick<Source, 'kind'>,
  open: Open,
): Promise<HostNames> => {
  if (servers.length === 0) return { hosts: new Map() };
  if (process.platform !== 'linux') return { hosts: new Map(), obstacle: 'that needs Linux' };
  if (kind === 'program' && !(await canReplaceHostsFile())) {
    return {
      hosts: new Map(),
      obstacle:
        'this user cannot create a mount namespace (on Ubuntu, set kernel.apparmor_restrict_unprivileged_userns=0)',
    };
  }
  // A range of loopback addresses for this contender alone. The first server gets address number 1.
  const network = open(await LoopbackNetwork.reserve());
  const hostsAt = (addressOf: (index: number) => string): Hosts =>
    new Map(
      servers.flatMap(({ hostNames }, index) =>
        hostNames.map((name) => [name, addressOf(index + 1)] as const),
      ),
    );
  try {
    for (const [index, { port, link }] of servers.entries()) {
      const forwarder = open(
        new Forwarder({
          target: async () => link,
          connect: async () => ({ socket: connect(link.port, link.host) }),
        }),
      );
      await forwarder.listening({ host: network.address(index + 1), port });
    }
    return { hosts: hostsAt((index) => network.address(index)) };
  } catch (error) {
    return { hosts: hostsAt(() => NOWHERE), obstacle: listenErrorInWords(error as Error) };
  }
};

/** Wraps the command so that it runs in a mount namespace whose /etc/hosts has these names. */
export const commandWithHosts = (hosts: Hosts, command: readonly string[]): readonly string[] =>
  hosts.size === 0
    ? command
    : withHostsFile(hostsFileWith(readFileSync('/etc/hosts', 'utf8'), hosts), command);

/**
 * Makes a module resolve these names. The patch is never undone, since a module's process serves
 * only one run.
 */
export const resolveInThisProcess = (hosts: Hosts): void => {
  if (hosts.size === 0) return;
  dns.lookup = new Proxy(dns.lookup, {
    apply: (lookup, self, [name, ...rest]) =>
      Reflect.apply(lookup, self, [hosts.get(name) ?? name, ...rest]),
  });
};
