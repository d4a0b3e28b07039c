/**
 * Listens on one port at both addresses of `localhost`. Clients differ in which they try first, so
 * a server at the other address would get the requests of some of them.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { InfrastructureError } from '../../../../model/errors.ts';
import { addressInWords } from '../../../../testbed/guard/address.ts';
import { mayExist } from '../../../../testbed/guard/listeners.ts';

const IPV4 = '127.0.0.1';
const IPV6 = '::1';
const FREE_PORT_TRIES = 20;

export interface LocalhostPort extends Disposable {
  readonly port: number;
}

type Accept = (client: Socket) => void;

const isTaken = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EADDRINUSE';

const listenAt = async (host: string, port: number, accept: Accept): Promise<Server> => {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, accept);
  await once(server.listen(port, host), 'listening');
  return server;
};

const listenAtBoth = async (wantedPort: number, accept: Accept): Promise<LocalhostPort> => {
  const ipv4 = await listenAt(IPV4, wantedPort, accept);
  const { port } = ipv4.address() as AddressInfo;
  const ipv6 = await listenAt(IPV6, port, accept).catch((error: unknown) => {
    // The error of a machine without IPv6 depends on how that was turned off.
    if (!isTaken(error)) return undefined;
    ipv4.close();
    throw error;
  });
  return {
    port,
    [Symbol.dispose]: () => {
      ipv4.close();
      ipv6?.close();
    },
  };
};

/** The system chooses a port that is free at 127.0.0.1, and that may be taken at ::1. */
export const openFreePort = async (accept: Accept): Promise<LocalhostPort> => {
  for (let tries = 1; ; tries += 1) {
    try {
      return await listenAtBoth(0, accept);
    } catch (error) {
      if (!isTaken(error) || tries === FREE_PORT_TRIES) throw error;
    }
  }
};

/**
 * It first tries to connect, since macOS lets us listen beside a server that has the port at all
 * addresses.
 * @throws if another server has the port
 */
export const openFixedPort = async (port: number, accept: Accept): Promise<LocalhostPort> => {
  for (const host of [IPV4, IPV6]) {
    if (await mayExist({ host, port })) {
      throw new InfrastructureError(`another server answers at ${addressInWords({ host, port })}`);
    }
  }
  return listenAtBoth(port, accept);
};
