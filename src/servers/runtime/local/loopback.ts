/**
 * Reserves a loopback /24 network, such as 127.23.5.0, for a run in local mode. Each run binds its
 * servers to addresses of its own network, so that runs at the same time can all use the same
 * ports.
 */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { InfrastructureError } from '../../../model/errors.ts';
import { CONTROL_PORT } from '../plan.ts';

/**
 * Listens on Toxiproxy's control port of this address. Undefined if that fails, as when the port is
 * taken.
 */
const listen = (host: string): Promise<Server | undefined> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined));
    server.listen(CONTROL_PORT, host, () => resolve(server.unref()));
  });

const close = (server: Server): Promise<void> =>
  new Promise((resolve) => server.close(() => resolve()));

/** The addresses .1 to .253 belong to this run until it is disposed of. */
export class LoopbackNetwork implements AsyncDisposable {
  readonly #prefix: string;
  readonly #reservation: Server;

  private constructor(prefix: string, reservation: Server) {
    this.#prefix = prefix;
    this.#reservation = reservation;
  }

  /**
   * Picks a free network at random. A listening socket on .254 is the reservation, which the kernel
   * releases when its process ends. A cluster that was left running has no reservation any more,
   * but its Toxiproxy listens on .1, so that address is checked too.
   */
  static async reserve(): Promise<LoopbackNetwork> {
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const prefix = `127.${randomInt(1, 255)}.${randomInt(0, 255)}`;
      const reservation = await listen(`${prefix}.254`);
      if (!reservation) continue;
      const trialListener = await listen(`${prefix}.1`);
      if (trialListener) {
        await close(trialListener);
        return new LoopbackNetwork(prefix, reservation);
      }
      await close(reservation);
    }
    throw new InfrastructureError('no free loopback network found in 100 tries', {
      hint: `Is something listening on port ${CONTROL_PORT} of all addresses?`,
    });
  }

  address(index: number): string {
    return `${this.#prefix}.${index}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await close(this.#reservation);
  }
}
