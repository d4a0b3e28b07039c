/** How a contender's end is reported, on real processes. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { newOrigin } from '../model/time.ts';
import { withCluster } from '../servers/cluster.fixture.ts';
import type { Cluster } from '../servers/cluster.ts';
import type { Assignment } from './contender/protocol.ts';
import { Contender } from './contender.ts';
import type { HostListener } from './contender-host.ts';
import { NodeProcesses } from './node-processes.ts';
import { OwnProcess } from './own-process.ts';

const ownProcess = (log: string, processes: NodeProcesses) => (listener: HostListener) =>
  new OwnProcess(
    { project: 'redlock-chaos-test', log, environment: {}, controls: undefined },
    processes,
    listener,
  );

/**
 * Keeps this process from everything else until the last thread of that one has ended: then its end
 * and its last words are there at once.
 */
const standUntilEnded = (pid: number | undefined): void => {
  while (!/^State:\tZ.*^Threads:\t1$/ms.test(readFileSync(`/proc/${pid}/status`, 'utf8')));
};

it('has ended in order where its end is seen before its last words are read', async () => {
  await withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
    const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    const deaths: string[] = [];
    const start = async (name: string, wrote: () => void): Promise<Contender> => {
      const contender = new Contender({
        name,
        incarnation: 1,
        openHost: ownProcess(join(folder, `${name}.log`), new NodeProcesses()),
        onWrite: wrote,
        onProgramEnd: () => false,
        onDeath: () => deaths.push(name),
      });
      contender.tell({
        type: 'assignment',
        name,
        incarnation: 1,
        history: join(folder, 'history.jsonl'),
        origin: newOrigin(),
        seed: 's',
        lock: 'always-granted',
        lockOptions: {},
        resource: 'orders',
        key: 'lock:orders',
        workload: { contenders: 2, ttl: 500, hold: [1, 1], think: [1, 1], retry: [1, 1] },
        waiting: [name],
        servers: cluster.serversFor(name),
        ledger: cluster.ledger,
      } satisfies Assignment);
      await contender.ready;
      return contender;
    };
    try {
      const second = await start('c2', () => {});
      let ending = false;
      // Node collects every child that has ended as soon as it hears of one: here the second, in
      // the middle of hearing the first.
      const first = await start('c1', () => {
        if (!ending) return;
        ending = false;
        second.tell({ type: 'stop' });
        standUntilEnded(second.host.pid);
      });
      first.tell({ type: 'stop' });
      ending = true;
      standUntilEnded(first.host.pid);
      await Promise.all([first.ended, second.ended]);
      expect([first.failure, second.failure]).toEqual([undefined, undefined]);
      expect([first.count, second.count]).toEqual([expect.any(Number), expect.any(Number)]);
      expect(deaths).toEqual([]);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});

describe('a process that may stay', () => {
  const workload = { contenders: 1, ttl: 500, hold: [1, 1], think: [1, 1], retry: [1, 1] } as const;

  /**
   * Runs a contender until it has entered, and resolves when its process has ended or is ready for
   * another run.
   */
  const runOnce = async (
    cluster: Cluster,
    folder: string,
    name: string,
    pool: NodeProcesses,
    last?: Contender,
  ): Promise<Contender> => {
    const history = join(folder, `${name}.jsonl`);
    let hasEntered = (): void => {};
    const entered = new Promise<void>((resolve) => {
      hasEntered = resolve;
    });
    const contender = new Contender({
      name,
      incarnation: 1,
      openHost: ownProcess(join(folder, `${name}.log`), pool),
      onWrite: () => {
        if (readFileSync(history, 'utf8').includes('"enter"')) hasEntered();
      },
      onProgramEnd: () => false,
      onDeath: () => {},
    });
    expect(existsSync(join(folder, `${name}.log`))).toBe(true);
    contender.tell({
      type: 'assignment',
      name,
      incarnation: 1,
      history,
      origin: newOrigin(),
      seed: 's',
      lock: 'single',
      lockOptions: {},
      resource: 'orders',
      key: 'lock:orders',
      workload,
      waiting: [],
      servers: cluster.serversFor(name),
      ledger: cluster.ledger,
      mayStay: true,
    } satisfies Assignment);
    await contender.ready;
    last?.tell({ type: 'stop' });
    contender.tell({ type: 'go' });
    await entered;
    contender.tell({ type: 'stop' });
    await contender.ended;
    expect(contender.failure).toBeUndefined();
    expect(contender.count).toBe(readFileSync(history, 'utf8').trimEnd().split('\n').length);
    return contender;
  };

  it('is the next contender, and no message for the last one reaches it', async () => {
    await withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
      const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
      try {
        let pid: number | undefined;
        {
          await using pool = new NodeProcesses();
          const first = await runOnce(cluster, folder, 'c1', pool);
          const second = await runOnce(cluster, folder, 'c2', pool, first);
          pid = first.host.pid;
          expect(second.host.pid).toBe(pid);
        }
        expect(existsSync(`/proc/${pid}`)).toBe(false);
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    });
  });
});
