/**
 * Lets the test check network faults on a silent server.
 *
 * The responder stands between the links and the server. It answers knocks itself, and forwards
 * everything else. So a knock still crosses the link in both directions, and shows whether a fault
 * on that link works.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Address } from '../../../model/topology.ts';
import { HTTP_KNOCK } from './knock.ts';

const HOST = '127.0.0.1';

export class KnockResponder implements Disposable {
  readonly #server: Address;
  readonly #isServerRunning: () => Promise<boolean>;
  readonly #listener = createServer(
    { allowHalfOpen: true, noDelay: true },
    (client) => void this.#serve(client),
  );
  readonly #sockets = new Set<Socket>();

  /**
   * A knock is answered only while `isServerRunning`, because the kernel accepts connections for a
   * paused process too.
   */
  constructor(server: Address, isServerRunning: () => Promise<boolean>) {
    this.#server = server;
    this.#isServerRunning = isServerRunning;
  }

  async listen(): Promise<Address> {
    await once(this.#listener.listen(0, HOST), 'listening');
    return { host: HOST, port: (this.#listener.address() as AddressInfo).port };
  }

  async #serve(client: Socket): Promise<void> {
    const { host, port } = this.#server;
    const server = connect({ host, port, allowHalfOpen: true, noDelay: true });
    this.#track(client, server);
    this.#track(server, client);
    client.on('end', () => server.end());
    // No knock is answered unless the server has accepted the connection.
    if (!(await once(server, 'connect').catch(() => undefined))) return;
    server.pipe(client);
    client.on('data', async (chunk: Buffer) => {
      if (!chunk.equals(HTTP_KNOCK.bytes)) server.write(chunk);
      else if (await this.#isServerRunning().catch(() => false)) client.write('\n');
    });
  }

  #track(socket: Socket, peer: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => peer.destroy()).on('close', () => this.#sockets.delete(socket));
  }

  [Symbol.dispose](): void {
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
