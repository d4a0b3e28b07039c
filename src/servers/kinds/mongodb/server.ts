/** Our own MongoDB. It is a replica set of one member, since only a replica set has transactions. */

import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { OtherServer } from '../other/server.ts';
import { closeSession, hasCode, helloOf, openSession } from './client.ts';

/** It must be the name that docker-compose.yml gives to `--replSet`. */
const SET_NAME = 'rs0';
const ALREADY_INITIALIZED = 23;

export class ReplicaSetMember extends OtherServer {
  readonly #ownAddress: Address;

  /** @param ownAddress where the server can reach itself, which in Docker is not `address` */
  constructor(name: string, address: Address, ownAddress: Address) {
    super(name, address);
    this.#ownAddress = ownAddress;
  }

  /** This is awaited after every start and restart. It resolves when the server takes writes. */
  override async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await super.answered(limit, signal);
    const session = await openSession(this.address);
    using _ = { [Symbol.dispose]: () => closeSession(session) };
    const { host, port } = this.#ownAddress;
    const configuration = { _id: SET_NAME, members: [{ _id: 0, host: `${host}:${port}` }] };
    await session.client
      .db('admin')
      .command({ replSetInitiate: configuration })
      .catch((error: unknown) => {
        if (!hasCode(error, ALREADY_INITIALIZED)) throw error;
      });
    const isPrimary = async () => (await helloOf(session))['isWritablePrimary'] || undefined;
    await until(limit, `the election of ${this.name}`, isPrimary, signal);
  }
}
