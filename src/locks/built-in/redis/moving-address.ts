/**
 * Connects a built-in lock to a managed Redis. Each new connection looks up where the address leads,
 * as a client asks DNS. A forwarder would hide the server's name, which the history needs.
 */

import { connect, type Socket } from 'node:net';
import { AbstractConnector, type RedisOptions } from 'ioredis';
import type { Millis } from '../../../model/time.ts';
import type { Address, LockServers } from '../../../model/topology.ts';
import { resolveAddress } from '../../../servers/address-record.ts';
import { RedisConnection } from '../../../servers/kinds/redis/connection.ts';

const CLOSE_LIMIT: Millis = 50;

type Node = LockServers['nodes'][number];
type Route = Pick<RedisOptions, 'Connector' | 'reconnectOnError'>;

/** Options of ioredis, and the name of the server that they have last led to. */
export const throughMovingAddress = (
  record: Address,
  nodes: readonly Node[],
  firstPrimary: Node,
): { readonly route: Route; readonly currentServerName: () => string } => {
  let current = firstPrimary;
  const lookUp = async (): Promise<Node> => {
    await using ledger = new RedisConnection('the ledger', record);
    // ioredis never tries again after a connector has failed, so the last answer must do.
    return await resolveAddress(ledger, nodes).catch(() => current);
  };
  class Connector extends AbstractConnector {
    constructor() {
      super(CLOSE_LIMIT);
    }

    async connect(): Promise<Socket> {
      this.connecting = true;
      current = await lookUp();
      if (!this.connecting) throw new Error('Connection is closed.');
      this.stream = connect(current.address);
      return this.stream;
    }
  }
  return {
    route: { Connector, reconnectOnError: ({ message }) => message.includes('READONLY') },
    currentServerName: () => current.name,
  };
};
