import { expect, it } from 'vitest';
import type { HistoryEvent } from '../model/event.ts';
import { signatureOf } from './call-queries.ts';
import { Traffic } from './traffic.ts';

it('gives a query the same signature on each member of etcd, but not on each Redis', () => {
  const signatureOn = (topology: string, node: string): string => {
    const traffic = new Traffic({ topology, nodes: [] });
    const query = { type: 'request', id: 1, at: 0, by: 'c1', node, shape: 'Range', text: 'Range' };
    traffic.see(query as HistoryEvent, 1);
    return traffic.all.map(signatureOf).join();
  };
  expect(signatureOn('etcd', 'etcd-2')).toBe(signatureOn('etcd-single', 'etcd-0'));
  expect(signatureOn('independent', 'redis-2')).not.toBe(signatureOn('single', 'redis-1'));
});
