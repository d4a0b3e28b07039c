/**
 * Faults of contenders, on real processes: proved where they landed, not proved where they were
 * made not to.
 */

// @module-tag nightly
// @sample kill-contender: gone
// @sample block-loop: proved
// @sample step-contender-clock: its wall clock
// @sample stop-contender: every process
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Tail } from '../history/tail.ts';
import { HistoryWriter } from '../history/writer.ts';
import { until } from '../model/deadline.ts';
import type { FaultSpec } from '../model/scenario.ts';
import { clockFrom, newOrigin } from '../model/time.ts';
import { withCluster } from '../servers/cluster.fixture.ts';
import { procStat } from '../servers/runtime/proc-stat.ts';
import { kill, processTable } from '../servers/runtime/process-table.ts';
import { Contenders } from '../testbed/contenders.ts';
import { assignCustomLock, environmentOfPrograms } from '../testbed/environment.ts';
import { Watch } from '../testbed/watch.ts';
import { checkFault } from './catalogue.ts';
import { isStopped } from './contender-fault.ts';
import { expectProof } from './expect-proof.fixture.ts';
import type { FaultContext } from './fault.ts';
import { withoutContenders } from './without-contenders.ts';

/** A killed holder's key blocks its restarted process for one lease. */
const WORKLOAD = { contenders: 1, ttl: 500, hold: [5, 10], think: [1, 2], retry: [1, 2] } as const;
const WORK_TRAITS = {
  key: 'orders',
  word: 'orders',
  extends: false,
  sameValue: false,
  fenced: false,
  jobDuration: 100,
};

interface ProgramUse {
  /** `['c1']` keeps the program from starting. */
  readonly waiting?: readonly string[];
  /** The program is a service, which is started again whenever it ends. */
  readonly onlyKeepsRunning?: boolean;
}

/**
 * One contender at work on one Redis. `script`: a program with work of its own, in place of the
 * built-in lock.
 */
const withContender = (
  use: (field: FaultContext, contenders: Contenders, logs: string) => Promise<void>,
  script?: string,
  { waiting = [], onlyKeepsRunning = false }: ProgramUse = {},
): Promise<void> =>
  withCluster('local', { topologies: ['single'], apart: [] }, async (cluster) => {
    const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    const history = join(folder, 'history.jsonl');
    const origin = newOrigin();
    const clock = clockFrom(origin);
    const signal = AbortSignal.timeout(60_000);
    using writer = new HistoryWriter({ file: history, writer: 'conductor', incarnation: 1, clock });
    const tail = new Tail(history);
    const watch = new Watch(() => tail.read());
    try {
      await using contenders = new Contenders({
        project: 'redlock-chaos-test',
        environment: {},
        writer,
        clock,
        logs: folder,
        clockSteps: true,
        customLock: script === undefined ? undefined : 'program',
        onWrite: () => watch.look(),
        mayEnd: () => true,
      });
      const customLock =
        script !== undefined &&
        assignCustomLock(
          {
            source: {
              kind: 'program',
              command: ['sh', '-c', script],
              ...(onlyKeepsRunning && { service: {} }),
            },
            on: 'single',
            traits: WORK_TRAITS,
          },
          cluster,
          {
            workLog: join(folder, 'work.jsonl'),
            lockName: 'orders',
          },
        );
      contenders.launch('c1');
      await contenders.assign(
        (name, incarnation) => ({
          type: 'assignment',
          name,
          incarnation,
          history,
          origin,
          seed: 's',
          lock: 'single',
          lockOptions: {},
          resource: 'orders',
          key: 'lock:orders',
          workload: WORKLOAD,
          waiting,
          servers: cluster.serversFor(name),
          ledger: cluster.ledger,
          ...(customLock && {
            customLock: {
              ...customLock,
              ...(onlyKeepsRunning && { onlyKeepsRunning }),
              environment: environmentOfPrograms(),
              resources: { variables: {}, files: {}, values: {}, fileFolder: folder },
            },
          }),
        }),
        signal,
      );
      contenders.go();
      const next: FaultContext['next'] = (wanted, limit) => watch.next(wanted, limit, signal);
      // It measures its pauses only once it has read `go`.
      if (!customLock) await next((event) => event.type === 'exit', 30_000);
      await use(
        {
          ...withoutContenders(cluster, 'test', signal),
          contenders,
          clock,
          random: () => 0,
          holder: 'c1',
          next,
        },
        contenders,
        folder,
      );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });

const prove = async (
  field: FaultContext,
  spec: FaultSpec,
  sabotage?: () => unknown,
): Promise<boolean> => {
  const fault = await checkFault(spec).aim(field);
  await fault.inject();
  await sabotage?.();
  const { proved } = await fault.prove();
  await fault.heal();
  expectProof(await fault.proveHealed());
  return proved;
};

it('stop-contender: every process of the group, and not where it goes on', async () => {
  await withContender(async (field) => {
    expect(await prove(field, { kind: 'stop-contender', contender: 'the holder' })).toBe(true);
    expect(
      await prove(field, { kind: 'stop-contender', contender: 'c1' }, () =>
        field.contenders.resume('c1'),
      ),
    ).toBe(false);
    await field.next((event) => event.type === 'exit', 5_000); // it works again
  });
});

it('stop-contender: also the next incarnation, where the program had just ended', () =>
  withContender(async (field, contenders) => {
    const hasProgram = (): boolean => contenders.states('c1').length > 0;
    await until(30_000, 'its program', async () => hasProgram() || undefined);
    // Until this process yields, it cannot hear of the end.
    while (hasProgram());
    contenders.stop('c1');
    await field.next((event) => event.type === 'death', 30_000);
    await until(
      30_000,
      'c1 being stopped',
      async () =>
        (contenders.supervisionOf('c1')?.isSuspended && isStopped(field, 'c1')) || undefined,
    );
    contenders.resume('c1');
    await field.next((event) => event.type === 'started' && event.incarnation === 2, 30_000);
  }, 'sleep 1'));

it('stop-contender: a program that has not started is delayed, but is no paused holder', () =>
  withContender(
    async (field, contenders) => {
      const stop = { kind: 'stop-contender', contender: 'c1' } as const;
      expect(await prove(field, { ...stop, contender: 'the holder' })).toBe(false);
      expect(await prove({ ...field, holder: undefined }, stop)).toBe(true);
      await contenders.gate('c1', 'acquire', 'open');
      await until(30_000, 'its program', () => contenders.programOf('c1'));
      expect(await prove(field, stop)).toBe(true);
    },
    'exec sleep 600',
    { waiting: ['c1'] },
  ));

it('stop-contender: a service that has crashed is not paused', () =>
  withContender(
    async (field, contenders) => {
      const pid = await until(30_000, 'its program', () => contenders.programOf('c1'));
      const crash = async (): Promise<void> => {
        await until(30_000, 'the stop', async () => isStopped(field, 'c1') || undefined);
        kill(-Number(procStat(pid)?.group));
        await until(30_000, 'its end', async () => procStat(pid)?.state !== 'T' || undefined);
      };
      const stop = { kind: 'stop-contender', contender: 'c1' } as const;
      expect(await prove({ ...field, holder: undefined }, stop, crash)).toBe(false);
    },
    'exec sleep 600',
    { onlyKeepsRunning: true },
  ));

it('the death of a supervisor is a failure, and ends its programs', () =>
  withContender(async (field, contenders) => {
    const program = await until(30_000, 'its program', () => contenders.programOf('c1'));
    const started = await field.next((event) => event.type === 'started', 30_000);
    process.kill(started.type === 'started' ? started.pid : Number.NaN, 'SIGKILL');
    await field.next((event) => event.type === 'death', 30_000);
    expect(contenders.failure).toMatchObject({
      name: 'c1',
      isOfProgram: false,
      message: expect.stringMatching(/^it was ended by SIGKILL, and no fault did it/),
    });
    await expect.poll(() => processTable.startOf(program), { timeout: 30_000 }).toBeUndefined();
  }, 'exec sleep 600'));

it('kill-contender: gone, and back as its next incarnation; not where somebody starts it again', async () => {
  await withContender(async (field) => {
    expect(await prove(field, { kind: 'kill-contender', contender: 'c1' })).toBe(true);
    await field.next((event) => event.type === 'exit' && event.incarnation === 2, 5_000);
    const fault = await checkFault({ kind: 'kill-contender', contender: 'c1' }).aim(field);
    await fault.inject();
    await field.contenders.restart('c1');
    expectProof(await fault.prove(), false);
  });
});

it('block-loop: proved by the gap and the CPU it used, and not where the process was stopped meanwhile', async () => {
  await withContender(async (field) => {
    expect(await prove(field, { kind: 'block-loop', contender: 'c1', for: 300 })).toBe(true);
  });
  await withContender(async (field) => {
    const stopped = async (): Promise<void> => {
      field.contenders.stop('c1');
      // Longer than the machine could hold it up without a doubt.
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      field.contenders.resume('c1');
    };
    expect(await prove(field, { kind: 'block-loop', contender: 'c1', for: 300 }, stopped)).toBe(
      false,
    );
  });
});

it('step-contender-clock: its wall clock moves and ours does not; not where it is set right again', async () => {
  await withContender(async (field) => {
    expect(await prove(field, { kind: 'step-contender-clock', contender: 'c1', by: -10_000 })).toBe(
      true,
    );
    expect(
      await prove(field, { kind: 'step-contender-clock', contender: 'c1', by: 5_000 }, () =>
        field.contenders.setClock('c1', 0),
      ),
    ).toBe(false);
  });
});

it('step-contender-clock: a program keeps its stepped clock when it is restarted', () =>
  withContender(async (_, contenders, logs) => {
    contenders.setClock('c1', -Date.now());
    await contenders.kill('c1', 'the test restarts it');
    const log = join(logs, 'c1.log');
    writeFileSync(log, '');
    await contenders.restart('c1');
    const year = await until(
      10_000,
      'its date',
      async () => /year (\d+)/.exec(readFileSync(log, 'utf8'))?.[1],
    );
    expect(year).toBe('1970');
  }, 'date -u "+year %Y"; sleep 60'));

it('refuses a contender that is not there', async () => {
  await withContender(async (field) => {
    await expect(
      checkFault({ kind: 'stop-contender', contender: 'c7' }).aim(field),
    ).rejects.toThrow(/c7, which is not there/);
  });
});

it('what a contender says last is heard, though nobody has listened for long', () =>
  withContender(async (_, contenders) => {
    const hearNothing = (seconds: number): unknown => execFileSync('sleep', [String(seconds)]);
    hearNothing(1); // the channel is full of what it has said
    const finished = contenders.finish(10_000);
    hearNothing(1);
    await finished;
    expect(contenders.failure).toBeUndefined();
  }));

it('a pause or a kill does not count if the traffic of the contender goes on', async () => {
  await withContender(async (field, contenders) => {
    let sent = 0;
    contenders.trafficOf = async () => ({ openConnections: 1, sent: ++sent });
    const fault = await checkFault({ kind: 'stop-contender', contender: 'c1' }).aim(field);
    await fault.inject();
    await fault.prove();
    await expect.poll(() => sent, { timeout: 20_000 }).toBe(1);
    await fault.heal();
    expect(await fault.proveHealed()).toMatchObject({
      proved: false,
      detail: expect.stringContaining('during its pause'),
    });
    await expect(prove(field, { kind: 'kill-contender', contender: 'c1' })).rejects.toThrow(
      'its connections stayed open',
    );
  });
});
