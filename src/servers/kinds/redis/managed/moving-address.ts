/**
 * Opens the one address of a managed Redis. It leads each new connection to the current primary,
 * and an open connection stays with its server when the address moves.
 */

import type { Open } from '../../../../model/open-together.ts';
import type { Address, LockServers } from '../../../../model/topology.ts';
import { addressIn } from '../../../address-record.ts';
import { forwardTo } from '../../../refusing-forwarder.ts';
import { connectAuthenticated } from '../clients/authenticated-connection.ts';

/** @param record the address of the ledger */
export const openMovingAddress = (record: Address, servers: LockServers, open: Open) =>
  forwardTo(addressIn(record, servers, open), servers, open, connectAuthenticated);
