/** A contender that is stopped during a query still gets the ledger's answer. */
import { expect, it } from 'vitest';
import { withCluster } from './cluster.fixture.ts';
import { Ledger } from './ledger.ts';

it('reads an answer that came while the process was stopped, even after the time limit', async () => {
  await withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
    await using ledger = new Ledger(cluster.ledger);
    await ledger.connected();
    const answer = ledger.write('orders', 'c1#1/1');
    await new Promise((resolve) => setImmediate(resolve)); // it is sent
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5_100);
    expect(await answer).toEqual({ value: '' });
  });
});
