/** Says whether a query went to a server with a replica, since only that can forget a write. */

import { DATA_NODE } from '../../../model/data.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import type { DataBed } from '../calls/data-bed.ts';

export type IsReplicated = (query: { readonly node: string }) => boolean;

/** Every server of `--on` has a replica, and the server of `--data` has none. */
export const isOnLockServer: IsReplicated = ({ node }) => node !== DATA_NODE && node !== WORK_NODE;

/** Of the servers of a compose file, only the one that fails over in this run has a replica. */
export const replicatedIn = ({ run: { begin } }: Pick<DataBed, 'run'>): IsReplicated =>
  begin.failingServer === undefined ? isOnLockServer : ({ node }) => begin.nodes.includes(node);
