import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Address } from '../model/topology.ts';
import { Forwarder } from './forwarder.ts';
import { Listener } from './links/proxy/listener.ts';
import { nativeProgramPath } from './runtime/package-root.ts';
import { whyNoDropper } from './runtime/vanish/dropper.ts';
import { reportVanished } from './runtime/vanish/vanished-addresses.ts';

it.each(['amd64', 'arm64'])(
  'the program for %s is compiled from its source: if not, run `npm run build:native`',
  (architecture) => {
    const digest = createHash('sha256');
    for (const name of ['drop-packets.c', 'build.sh']) {
      digest.update(readFileSync(new URL(`../../native/${name}`, import.meta.url)));
    }
    const program = readFileSync(nativeProgramPath('drop-packets', architecture));
    expect(program.includes(digest.digest().subarray(0, 20))).toBe(true);
  },
);

const tracked = (socket: Socket): Socket => {
  onTestFinished(() => void socket.destroy());
  return socket.on('error', () => {});
};

const serverNamed = async (name: string) => {
  const sockets: Socket[] = [];
  const listener = await Listener.open('127.0.0.1', (socket) => {
    sockets.push(tracked(socket));
    socket.write(name);
  });
  onTestFinished(() => listener.close());
  return { listener, sockets };
};

const forwarderTo = (address: () => Address): Promise<Address> => {
  const forwarder = new Forwarder({
    target: async () => address(),
    connect: async () => ({ socket: connect(address()) }),
  });
  onTestFinished(() => forwarder[Symbol.asyncDispose]());
  return forwarder.listening();
};

/** A client that has reached its server through two forwarders, before that server vanished. */
const strandedClient = async () => {
  const { listener, sockets } = await serverNamed('old');
  const record = { primary: listener.address };
  const moving = await forwarderTo(() => record.primary);
  const entrance = await forwarderTo(() => moving);
  const client = tracked(connect(entrance));
  await once(client, 'data');
  const observer = { onLostData: vi.fn(), onGivenUp: vi.fn() };
  listener.packets.vanish(observer);
  onTestFinished(() => reportVanished(listener, []));
  await reportVanished(listener, [listener.address]);
  return { client, observer, record, entrance, serverSide: sockets[0] as Socket };
};

const PATIENT = { timeout: 20_000 };

describe.skipIf(whyNoDropper())('a vanished host', PATIENT, () => {
  it('gets neither a query nor a close, although the test learns of both', async () => {
    const { client, observer, serverSide } = await strandedClient();
    client.write('PING');
    await expect.poll(() => observer.onLostData.mock.calls[0]?.[1], PATIENT).toBe(4);
    expect(observer.onGivenUp).not.toHaveBeenCalled();
    client.end();
    await expect.poll(() => observer.onGivenUp, PATIENT).toHaveBeenCalledOnce();
    expect(serverSide.bytesRead).toBe(0);
    expect(client.readyState).toBe('readOnly');
  });

  it('keeps a new connection waiting until the address has moved', async () => {
    const { client, observer, record, entrance } = await strandedClient();
    const newcomer = tracked(connect(entrance));
    client.write('PING');
    await expect.poll(() => observer.onLostData, PATIENT).toHaveBeenCalled();
    expect(newcomer.connecting).toBe(true);
    record.primary = (await serverNamed('new')).listener.address;
    expect(String(await once(newcomer, 'data'))).toBe('new');
    expect(client.readyState).toBe('open');
  });

  it('resets its old connections when it is healed', async () => {
    const { client, serverSide } = await strandedClient();
    serverSide.destroy();
    expect(await once(client, 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
  });
});
