/**
 * A forwarder that refuses connections while its server is dead. An ordinary one accepts them and
 * then closes them, and clients count, retry and report that differently from ECONNREFUSED.
 *
 * Forwarders run in the contenders' processes, so the conductor tells those about each death.
 */
import { connect } from 'node:net';
import pLimit from 'p-limit';
import type { Open } from '../model/open-together.ts';
import type { Millis } from '../model/time.ts';
import type { Address, LockServers } from '../model/topology.ts';
import { Forwarder, type ForwarderOptions, type ServerConnection } from './forwarder.ts';
import { Listener } from './links/proxy/listener.ts';

/** An address that follows the primary leaves a dead server without any message. */
const MOVE_CHECK_INTERVAL: Millis = 50;

/** Whether the proxy refuses connections at one of its addresses. */
export interface Refusal {
  readonly address: Address;
  readonly isRefused: boolean;
}

interface RefusingOptions extends ForwarderOptions {
  /** The address to which a new connection would be forwarded now. */
  readonly target: () => Promise<Address>;
}

const refusedAddresses = new Map<string, boolean>();
const openForwarders = new Set<RefusingForwarder>();

const textOf = ({ host, port }: Address): string => `${host}:${port}`;

/** Resolves when all forwarders of this process have followed. */
export const applyRefusals = async (refusals: readonly Refusal[]): Promise<void> => {
  for (const { address, isRefused } of refusals) refusedAddresses.set(textOf(address), isRefused);
  await Promise.all([...openForwarders].map((forwarder) => forwarder.followTarget()));
};

class RefusingForwarder extends Forwarder {
  readonly #target: RefusingOptions['target'];
  readonly #inOrder = pLimit(1);
  #listener: Listener | undefined;
  #moveCheck: NodeJS.Timeout | undefined;

  constructor(options: RefusingOptions) {
    super(options);
    this.#target = options.target;
  }

  override async listening(): Promise<Address> {
    const listener = await Listener.open('127.0.0.1', (client) => {
      client.allowHalfOpen = false;
      void this.forward(client);
    });
    this.#listener = listener;
    openForwarders.add(this);
    await this.followTarget();
    await this.vanishWithTarget(listener.address, listener.packets);
    return listener.address;
  }

  followTarget(): Promise<void> {
    return this.#inOrder(async () => {
      clearTimeout(this.#moveCheck);
      const target = this.#listener && (await this.#target().catch(() => undefined));
      if (!this.#listener) return;
      const isRefused = target && refusedAddresses.get(textOf(target));
      if (!isRefused) return this.#listener.accept();
      this.#listener.refuse();
      this.#moveCheck = setTimeout(() => void this.followTarget(), MOVE_CHECK_INTERVAL);
    });
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    openForwarders.delete(this);
    clearTimeout(this.#moveCheck);
    this.#listener?.close();
    this.#listener = undefined;
    await super[Symbol.asyncDispose]();
  }
}

/** A forwarder to one of these servers, which refuses if the run asks for that. */
export const forwarderTo = (
  { refusesWhileDead }: Pick<LockServers, 'refusesWhileDead'>,
  options: RefusingOptions,
): Forwarder => (refusesWhileDead ? new RefusingForwarder(options) : new Forwarder(options));

/** Opens an address that leads each new connection to the server that `target` names by then. */
export const forwardTo = (
  target: () => Promise<Address>,
  servers: LockServers,
  open: Open,
  connectTo = ({ host, port }: Address): ServerConnection => ({ socket: connect(port, host) }),
): Promise<Address> =>
  open(
    forwarderTo(servers, { target, connect: async () => connectTo(await target()) }),
  ).listening();
