/** Says what a query of ZooKeeper means to a trial of the data. */
import { mainActionOf, type PathAction } from '../../links/proxy/path-traits.ts';
import { errorName, type Operation, type ZookeeperQuery } from './queries.ts';

const ACTIONS: Readonly<Record<string, PathAction>> = {
  exists: 'read',
  getData: 'read',
  getChildren: 'read',
  getEphemerals: 'read',
  getAllChildrenNumber: 'read',
  check: 'read',
  multiRead: 'read',
  // With these a waiter goes on waiting, also on another server.
  addWatch: 'read',
  setWatches: 'read',
  setData: 'write',
  setACL: 'write',
  delete: 'delete',
  closeSession: 'release',
};

const actionOfOperation = ({ name, isEphemeral, isSequential }: Operation): PathAction => {
  if (name !== 'create') return ACTIONS[name] ?? 'chatter';
  if (!isEphemeral) return 'write';
  return isSequential ? 'enqueue' : 'claim';
};

export const actionOf = ({ operations }: ZookeeperQuery): PathAction =>
  mainActionOf(operations.map(actionOfOperation));

export const isRefusal = (code: number): boolean =>
  ['NoNode', 'NodeExists', 'BadVersion', 'NotEmpty'].includes(errorName(code));
