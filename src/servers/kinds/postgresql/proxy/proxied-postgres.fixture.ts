/**
 * Sets up end-to-end tests of the PostgreSQL proxy. It starts a real server with the proxy in
 * front, and gives the test an address for each of two clients, and the history lines that the
 * proxy has written.
 */
import assert from 'node:assert';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Tail } from '../../../../history/tail.ts';
import type { HistoryEvent } from '../../../../model/event.ts';
import { newOrigin } from '../../../../model/time.ts';
import type { Address, TopologyKind } from '../../../../model/topology.ts';
import { openTestRuntime } from '../../../cluster.fixture.ts';
import type { QueryProxy } from '../../../links/proxy/proxy.ts';
import { openProxy } from '../../../open-proxy.ts';
import { readComposeFile } from '../../../runtime/compose/file.ts';
import { planCluster } from '../../../runtime/compose/plan-cluster.ts';
import { composePath } from '../../../runtime/package-root.ts';
import { startCluster } from '../../../start-cluster.ts';
import { PostgresClient } from '../client.ts';

export interface ProxiedPostgres {
  readonly proxy: QueryProxy;
  addressOf(contender: 'c1' | 'c2'): Address;
  lines(): readonly HistoryEvent[];
}

interface Setting {
  readonly on?: TopologyKind;
  readonly compose?: string;
  /** The key of the lock to watch. */
  readonly key: string;
  /** The SQL that creates the test's tables. */
  readonly tables: string;
}

export const withProxiedPostgres = async (
  { on = 'postgresql-single', compose = composePath(), key, tables }: Setting,
  use: (postgres: ProxiedPostgres) => Promise<void>,
): Promise<void> => {
  const plan = planCluster(readComposeFile(compose), { topologies: [on], apart: [] });
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  const history = join(folder, 'history.jsonl');
  writeFileSync(history, '');
  using tail = new Tail(history);
  await using runtime = await openTestRuntime('local');
  await using cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
  await using admin = new PostgresClient(
    cluster.addresses.get(cluster.lockNodes[0]?.name ?? '') as Address,
  );
  await admin.query(tables);
  const options = {
    history,
    origin: newOrigin(),
    contenders: ['c1', 'c2'],
    keys: { exact: [key] },
  };
  await using proxy = await openProxy(cluster, plan, {
    ...options,
    onWrite: () => {},
    onFailure: assert.ifError,
  });
  const lines: HistoryEvent[] = [];
  await use({
    proxy,
    addressOf: (name) => proxy.proxied(name, cluster.serversFor(name)).nodes[0]?.address as Address,
    lines() {
      lines.push(...tail.read());
      return lines;
    },
  });
};
