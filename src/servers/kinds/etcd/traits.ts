/** Says what a call of etcd means to a trial of the data. */
import { mainActionOf, type PathAction } from '../../links/proxy/path-traits.ts';
import { type EtcdCall, type EtcdWrite, inHex } from './calls.ts';
import type { Fields } from './fields.ts';

const RELEASES = ['LeaseRevoke', 'Unlock', 'Resign'];

const actionOfWrite = (write: EtcdWrite, { name }: EtcdCall): PathAction => {
  if (write.kind !== 'put') return write.kind;
  const { key, lease } = write;
  if (!lease) return 'write';
  // A waiter names its key after its lease, as in `orders/694da2b1d815620d`.
  if ([inHex(lease), `${lease}`].some((id) => key.endsWith(`/${id}`))) return 'enqueue';
  // Only a transaction can require that the key is free.
  return name === 'Txn' ? 'claim' : 'write';
};

export const actionOf = (call: EtcdCall): PathAction => {
  const { name, ranges, writes = [] } = call;
  if (RELEASES.includes(name)) return 'release';
  if (name === 'v2') return 'unknown';
  return ranges ? mainActionOf(writes.map((write) => actionOfWrite(write, call))) : 'chatter';
};

/** Whether the call has made none of its writes, or has found no key. */
export const isRefusal = ({ name, writes = [], replyText }: EtcdCall, reply: Fields): boolean =>
  writes.length > 0
    ? writes.every(({ isDoneBy }) => isDoneBy?.(reply) === false)
    : name === 'Range' && replyText(reply) === '0 keys';
