/**
 * Describes a product whose data the test can save, restore and compare. Each has one such record,
 * in the file `product.ts` of its folder in `kinds/`. Its schemes, port and images are in `signs.ts`,
 * and how the proxy recognises it is in `recognised-proxy.ts`, since their readers must not load the
 * stores.
 */

import type { Address, Endpoint, NodeRole } from '../model/topology.ts';
import type { RedisStore } from './kinds/redis/store.ts';
import type { Server } from './server.ts';
import type { RowStore } from './store.ts';

export type ProductStore = RedisStore | RowStore;

interface StoreProduct {
  /** Matches a command that starts its server. Only for a product whose store needs no URL. */
  readonly command?: RegExp;
  /**
   * The store connects only when it is first used.
   * @param database the one that the application uses, if that is known
   * @param hasStandby the endpoint leads to a standby once that has been promoted
   */
  openStore(endpoint: Endpoint, database: string | undefined, hasStandby?: boolean): ProductStore;
  /**
   * Only for a server that tells its clients its own address. The result rewrites the server's data
   * on one connection, so that the client stays at `address`.
   */
  editReplies?(address: Address): (chunk: Buffer) => Buffer;
}

/** A server that `--data` starts by its name. */
export interface DatabaseProduct extends StoreProduct {
  /** Its service in our docker-compose.yml. */
  readonly service: string;
  /** What is appended to the service's command to change its port. Default: `--port=N`. */
  portArguments?(port: number): string[];
  /** With the role `other`, the test checks only that the server answers. */
  readonly role: NodeRole;
  /**
   * Opens the admin link, if the server needs more than its role provides.
   * @param ownAddress where the server can reach itself
   */
  connect?(name: string, address: Address, ownAddress: Address): Server;
  /** Asks the server for its version, with a deadline. The text may name a fork too. */
  versionAt(endpoint: Endpoint): Promise<string>;
  /** The environment variables that lead a program to it. */
  variables(host: string, port: string): Record<string, string>;
}
