/** `--stack`: an ordinary compose file, with Redis as the unknown server. */
// @module-tag nightly
// @sample serves a lock that dials the name
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { connectEngine, engineAnswers } from '../../servers/runtime/docker/engine.ts';
import { chooseImage } from '../../servers/runtime/docker/images.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { lookForCompose } from '../../servers/runtime/stack/compose-program.ts';
import { readProject } from '../../servers/runtime/stack/project.ts';
import { chooseStack } from '../../servers/runtime/stack/stack.ts';
import { startCluster } from '../../servers/start-cluster.ts';
import { useStack } from '../../servers/use-stack.ts';
import { newProject, openRuntime } from '../../testbed/choose-mode.ts';
import { leftBehind, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';

const USERS_VOLUME = `users-volume-${process.pid}`;
const PASSWORD = 'pa$sword-of-the-store';

/** The store starts only after `format`, and is healthy only after `store-init`. */
const COMPOSE = `
services:
  format:
    image: \${IMAGE}
    entrypoint: [sh, -c, 'echo appendonly yes >/disk/redis.conf']
    volumes: ['disk:/disk']
  store:
    image: \${IMAGE}
    entrypoint: [redis-server, /disk/redis.conf, --dir, /disk, --port, '7379', --requirepass, '\${PASSWORD}']
    restart: always
    ports: ['7379:7379']
    volumes: ['disk:/disk']
    healthcheck: { test: [CMD, cat, /disk/ready], interval: 1s, retries: 90 }
    depends_on: { format: { condition: service_completed_successfully } }
  store-init:
    image: \${IMAGE}
    entrypoint: [sh, -c, 'echo >/disk/ready']
    volumes: ['disk:/disk']
    depends_on: [store]
  app:
    build: ./missing
    depends_on: [store]
volumes:
  disk: { name: ${USERS_VOLUME}, external: true }`;

/** Like MongoDB's driver, it dials the service's own name and port. */
const REDIS = 'redis-cli -h store -p 7379';
const LOCK = `
while true; do
  turn=$((turn + 1))
  echo "try orders"; read x
  until ${REDIS} set orders "$CONTENDER-$turn" NX PX "$LOCK_TTL_MS" | grep -q OK; do sleep 0.05; done
  echo "enter orders"; read x
  [ "$(${REDIS} get orders)" = "$CONTENDER-$turn" ] && ${REDIS} del orders >/dev/null
done`;

const ours = readComposeFile(composePath());
const say = (): void => {};

const startCommand = (): RunningCommand => {
  const words = [
    'run',
    'baseline',
    '--contenders',
    '2',
    '--stack',
    resolve('compose.yml'),
    '--env',
    'SEED={store}',
    '--env',
    'REDISCLI_AUTH',
    '--',
    'sh',
    'lock.sh',
  ];
  return new RunningCommand(words, { REDISCLI_AUTH: PASSWORD }, { 'lock.sh': LOCK });
};

const missing = lookForCompose() ? !(await engineAnswers()) && 'a Docker engine' : 'Docker Compose';

describe.skipIf(missing)(
  `a compose file${missing ? ` (skipped: it needs ${missing})` : ''}`,
  () => {
    useWorkingFolder();
    beforeEach(async () => {
      const { name } = await chooseImage(
        await connectEngine(),
        ours.services['ledger']?.image ?? '',
        say,
      );
      writeFileSync('compose.yml', COMPOSE);
      writeFileSync('.env', `IMAGE=${name}\nPASSWORD='${PASSWORD}'`);
    });

    it("has a server that is paused, restarted and emptied, apart from the user's volume", async ({
      signal,
    }) => {
      const docker = await connectEngine();
      await docker.createVolume({ Name: USERS_VOLUME });
      onTestFinished(() => docker.getVolume(USERS_VOLUME).remove());
      const plan = useStack(
        planCluster(ours, { topologies: ['independent'], apart: [] }),
        chooseStack(readProject(['compose.yml']), ['store']),
      );
      await using runtime = await openRuntime('docker', {
        project: newProject(),
        outlivesUs: false,
        file: ours.path,
        say,
      });
      await using cluster = await startCluster({ runtime, plan, signal });
      const { server } = cluster.node('store');
      const link = [
        '-p',
        String(cluster.links[0]?.address.port),
        '-a',
        PASSWORD,
        '--no-auth-warning',
      ];
      /** Redis answers with an error while it loads its data. */
      const count = () =>
        vi.waitUntil(
          () =>
            Number(execFileSync('redis-cli', [...link, 'incr', 'starts'], { encoding: 'utf8' })),
          30_000,
        );
      expect(await runtime.has('store', '/disk/ready')).toBe(true);
      expect(await count()).toBe(1);
      expect(
        await docker.listContainers({ all: true, filters: { volume: [USERS_VOLUME] } }),
      ).toEqual([]);

      await runtime.pause('store', 'stop');
      expect([await runtime.state('store'), await server.answers(100)]).toEqual(['stopped', false]);
      await runtime.resume('store', 'stop');

      await runtime.kill('store', 'SIGTERM');
      expect([await runtime.state('store'), await server.answers(100)]).toEqual(['exited', false]);
      await runtime.start('store');
      await server.answered(30_000);
      expect(await count()).toBe(2);

      await runtime.kill('store');
      await runtime.emptyDisk('store');
      await runtime.start('store');
      await server.answered(30_000);
      await cluster.setup?.run();
      expect(await runtime.has('store', '/disk/ready')).toBe(true);
      expect(await count()).toBe(1);
    });

    it('serves a lock that dials the name of a service, and stores no secret', async () => {
      using command = startCommand();
      const { stdout, stderr } = await command.finished;
      expect(stderr).toContain(
        'compose.yml: faults hit store:7379; run first: format and store-init; not started: app.',
      );
      expectRuns(command.results, [
        { topology: 'other', infra: 'docker', verdict: 'holds', doubts: [] },
      ]);
      expect(command.results[0]?.failure).toBeUndefined();
      const stored = readdirSync(join(command.folder, '.redlock-chaos'), {
        recursive: true,
        withFileTypes: true,
      })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'));
      expect([stdout, stderr, ...stored].join()).not.toContain('sword-of-the-store');
      expect(await leftBehind()).toEqual([]);
    });

    it('leaves nothing when it is killed while Compose works', async () => {
      using command = startCommand();
      const patiently = { timeout: 120_000, interval: 300 };
      await expect.poll(leftBehind, patiently).toContainEqual(expect.stringMatching(/-format-1$/));
      command.child.kill('SIGKILL');
      await expect.poll(leftBehind, patiently).toEqual([]);
    });
  },
);
