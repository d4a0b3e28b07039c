/**
 * Sets up end-to-end tests of the proxy as a test of the data uses it. It starts a real database
 * with the proxy in front. The client `c1` is the one whose statements the tests trap, and `c2`
 * looks on.
 */
import assert from 'node:assert';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Tail } from '../history/tail.ts';
import { DATA_NODE } from '../model/data.ts';
import type { HistoryEvent } from '../model/event.ts';
import { newOrigin } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import type { Trap, TrapSpec } from '../model/trap.ts';
import { openTestRuntime } from './cluster.fixture.ts';
import { withDataServer } from './data-server.ts';
import { openProxy } from './open-proxy.ts';
import { readComposeFile } from './runtime/compose/file.ts';
import { planCluster } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';
import { startCluster } from './start-cluster.ts';

export interface ProxiedData {
  addressOf(contender: 'c1' | 'c2'): Address;
  /** Sets a trap for the next statement of `c1`. */
  trap(holds: TrapSpec['holds'], more?: Partial<TrapSpec>): Promise<Trap>;
  /**
   * Summaries of the queries and replies of `c1` that the proxy has recorded since the last call.
   */
  news(): object[];
  /**
   * The field `answer` of the latest reply to any client. `news` will not return the lines that
   * this has read.
   */
  lastAnswer(): number | undefined;
}

const summaryOf = (line: HistoryEvent): object[] => {
  if (line.type === 'unreadable') return [line];
  if (line.type === 'request' && line.by === 'c1') {
    return [{ verb: line.shape.split(' ')[0], tables: line.tables }];
  }
  if (line.type !== 'reply' || line.by !== 'c1') return [];
  return [{ text: line.text, refused: line.refused, deferred: line.deferred }];
};

/** `database` is a value of `--data`. */
export const withProxiedData = async (
  database: string,
  use: (data: ProxiedData) => Promise<void>,
): Promise<void> => {
  const lockPlan = planCluster(readComposeFile(composePath()), {
    topologies: ['single'],
    apart: [],
  });
  const plan = withDataServer(lockPlan, database);
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  const history = join(folder, 'history.jsonl');
  writeFileSync(history, '');
  using tail = new Tail(history);
  await using runtime = await openTestRuntime('local');
  await using cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
  await using proxy = await openProxy(cluster, plan, {
    history,
    origin: newOrigin(),
    contenders: ['c1', 'c2'],
    keys: { exact: [], mode: 'data', concernsAllKeys: false },
    onWrite: () => {},
    onFailure: assert.ifError,
  });
  await use({
    addressOf: (name) => proxy.proxied(name, cluster.serversFor(name)).data as Address,
    trap: (holds, more) =>
      proxy.setTrap({
        contender: 'c1',
        nodes: [DATA_NODE],
        topics: ['lock'],
        count: 1,
        scope: 'connection',
        holds,
        ...more,
      }),
    news: () => [...tail.read()].flatMap(summaryOf),
    lastAnswer: () => [...tail.read()].findLast((line) => line.type === 'reply')?.answer,
  });
};
