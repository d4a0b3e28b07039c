/**
 * The program of a relay. In the relay's network namespace, the host names of the servers lead to
 * loopback addresses, on which this program listens. It carries each connection to this machine,
 * where the test's proxy gets it. In the other direction, it brings the test's requests to the
 * instance.
 *
 * It is built as a single script for `node --eval`, and ends with its standard input.
 */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { hostname } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import type { Address } from '../../../model/topology.ts';
import { readTcpTables } from '../vanish/client-sockets.ts';
import { VanishingPort } from '../vanish/vanishing-port.ts';
import { listeningPortsIn } from './listening-ports.ts';
import { watchLookups } from './lookups.ts';
import type { FromRelay, ToRelay } from './messages.ts';
import { Tunnel } from './tunnel.ts';

/** We poll, since no event tells that another process has begun to listen. */
const POLL_INTERVAL = 50;
const DROPPER = '/tmp/drop-packets';

/** The relay gives its connections odd numbers, and the other end of the tunnel even ones. */
let lastConnection = -1;
let relayPorts: readonly number[] = [];
/** Where the instance serves. Undefined while that is being looked for. */
let target: Address | undefined;
let isLooking = false;
const vanishingPorts: VanishingPort[] = [];

const listen = async (addresses: readonly Address[]): Promise<void> => {
  relayPorts = addresses.map(({ port }) => port);
  const listening = addresses.map((address, index) => {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      lastConnection += 2;
      tunnel.tell({ type: 'accepted', connection: lastConnection, index });
      tunnel.join(lastConnection, socket);
    });
    vanishingPorts[index] = new VanishingPort(server, () => DROPPER);
    return once(server.listen(address), 'listening');
  });
  await Promise.all(listening).then(
    () => tunnel.tell({ type: 'ready' }),
    ({ message }: Error) => tunnel.tell({ type: 'failed', reason: message }),
  );
};

const accepts = async (address: Address): Promise<boolean> => {
  const socket = connect(address);
  return once(socket, 'connect')
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
};

const observedPort = (): number | undefined =>
  listeningPortsIn(readTcpTables()).find((port) => !relayPorts.includes(port));

/**
 * The address at which the instance accepts connections, if any. It may listen on loopback, or only
 * on the address of its host name.
 */
const addressOf = async (port: number | undefined): Promise<Address | undefined> => {
  if (port === undefined) return undefined;
  for (const host of ['127.0.0.1', '::1', hostname()]) {
    if (await accepts({ host, port })) return { host, port };
  }
  return undefined;
};

const awaitPort = async (port: number | undefined): Promise<void> => {
  if (isLooking) return;
  isLooking = true;
  target = undefined;
  while (!target) {
    await setTimeout(port === undefined ? 4 * POLL_INTERVAL : POLL_INTERVAL);
    target = await addressOf(port ?? observedPort());
  }
  isLooking = false;
  tunnel.tell({ type: 'open' });
};

const connectToInstance = (connection: number): void => {
  // While there is no target, we connect to the unused port 1, which refuses as the instance would.
  const socket = connect({ host: '127.0.0.1', port: 1, ...target, allowHalfOpen: true });
  socket.once('error', ({ code }: NodeJS.ErrnoException) => {
    if (code === 'ECONNREFUSED') tunnel.tell({ type: 'closed' });
  });
  tunnel.join(connection, socket);
};

const switchPort = (message: Extract<ToRelay, { type: 'vanish' | 'reappear' }>): void => {
  const port = vanishingPorts[message.index];
  try {
    if (message.type === 'vanish') {
      const program = message.droppers[process.arch];
      if (!program) throw new Error(`the test cannot drop packets on ${process.arch}`);
      writeFileSync(DROPPER, program, { encoding: 'base64', mode: 0o700 });
      port?.vanish();
    } else {
      port?.reappear();
    }
    tunnel.tell({ type: 'switched' });
  } catch (error) {
    tunnel.tell({ type: 'switched', failure: (error as Error).message });
  }
};

const reportLookups = (): void => {
  try {
    watchLookups((name) => tunnel.tell({ type: 'looked-up', name }));
  } catch {} // in an image that does not run as root, the lookups fail without being listed
};

const tunnel = new Tunnel<ToRelay, FromRelay>(
  (frame) => process.stdout.write(frame),
  (message) => {
    if (message.type === 'listen') void listen(message.addresses);
    else if (message.type === 'watch-lookups') reportLookups();
    else if (message.type === 'await-port') void awaitPort(message.port);
    else if (message.type === 'connect') connectToInstance(message.connection);
    else switchPort(message);
  },
);

process.stdin.on('data', (chunk: Buffer) => tunnel.receive(chunk)).on('end', () => process.exit());
