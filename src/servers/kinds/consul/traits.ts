/** Says what a request to Consul means to a trial of the data. */
import { mainActionOf, type PathAction } from '../../links/proxy/path-traits.ts';
import type { ConsulCall, ConsulWrite } from './calls.ts';

const ACTIONS: Readonly<Record<ConsulWrite['kind'], PathAction>> = {
  acquire: 'claim',
  release: 'release',
  destroy: 'release',
  delete: 'delete',
};

export const actionOf = ({ name, writes }: ConsulCall): PathAction => {
  if (writes.length > 0) return mainActionOf(writes.map(({ kind }) => ACTIONS[kind]));
  if (name === 'PUT session/create' || name === 'PUT session/renew') return 'chatter';
  if (name.startsWith('GET ')) return 'read';
  return name === 'PUT kv' ? 'write' : 'unknown';
};

/** A missing key gets 404, and a transaction whose condition has failed gets 409. */
export const isRefusal = ({ keys }: ConsulCall, status: string, body: string): boolean =>
  keys.length > 0 && (status === '404' || status === '409' || body.trim() === 'false');
