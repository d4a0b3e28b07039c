/**
 * Describes a product whose data the test can save, restore and compare. Each has one such record,
 * in the file `product.ts` of its folder in `kinds/`. How the proxy recognises the product is in
 * `recognised-proxy.ts`, since the proxy's thread must not load the stores.
 */

import type { Address, Endpoint, NodeRole } from '../model/topology.ts';
import type { RedisStore } from './kinds/redis/store.ts';
import type { Server } from './server.ts';
import type { RowStore } from './store.ts';

export type ProductStore = RedisStore | RowStore;

export interface StoreProduct {
  /** Matches the scheme of its URLs, including forms such as `mysql+pymysql`. */
  readonly scheme: RegExp;
  /** Matches a command that starts its server. Only for a product whose store needs no URL. */
  readonly command?: RegExp;
  /**
   * The store connects only when it is first used.
   * @param database the one that the application uses, if that is known
   */
  openStore(endpoint: Endpoint, database: string | undefined): ProductStore;
  /**
   * Only for a server that tells its clients its own address. The result rewrites the server's data
   * on one connection, so that the client stays at `address`.
   */
  editReplies?(address: Address): (chunk: Buffer) => Buffer;
}

/** A database that `--data` starts by its name. */
export interface DatabaseProduct extends StoreProduct {
  /** Its service in our docker-compose.yml. The server must obey an appended `--port`. */
  readonly service: string;
  /** The program that must be installed to run it without Docker. */
  readonly program: string;
  /** With the role `other`, the test checks only that the server answers. */
  readonly role: NodeRole;
  /**
   * Opens the admin link, if the server needs more than its role provides.
   * @param ownAddress where the server can reach itself
   */
  connect?(name: string, address: Address, ownAddress: Address): Server;
  /** The environment variables that lead a program to it. */
  variables(host: string, port: string): Record<string, string>;
}
