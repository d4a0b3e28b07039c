/**
 * A run's copy of a compose file, beside the user's own stack. Every address that the copy tries is
 * a server of this test.
 */
// @module-tag nightly
// @sample reaches the user's running stack
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { messageOf } from '../../model/errors.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { buildImages } from '../../servers/runtime/docker/build-images.ts';
import { connectEngine, engineAnswers } from '../../servers/runtime/docker/engine.ts';
import { imageId, ownRepository } from '../../servers/runtime/docker/images.ts';
import { fetchStackImages } from '../../servers/runtime/docker/stack-images.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';
import { lookForCompose } from '../../servers/runtime/stack/compose-program.ts';
import { type Project, readProject } from '../../servers/runtime/stack/project.ts';
import { chooseStack } from '../../servers/runtime/stack/stack.ts';
import { startCluster } from '../../servers/start-cluster.ts';
import { useStack } from '../../servers/use-stack.ts';
import { newProject, openRuntime } from '../../testbed/choose-mode.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';

const PROGRAMS = ['redis-server', 'redis-cli', 'sh', 'cat', 'sleep', 'timeout'];
const USERS_PROJECT = `shop-${process.pid}`;
const ours = readComposeFile(composePath());
const say = (): void => {};

const writeFiles = (files: Readonly<Record<string, string>>): void => {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
};

const compose = async (...words: string[]): Promise<string> => {
  const [program = '', ...first] = lookForCompose() ?? [];
  return (
    await promisify(execFile)(program, [...first, '--project-name', USERS_PROJECT, ...words])
  ).stdout.trim();
};

/** Starts a copy whose server is `db`. */
const withCopy = async (
  project: Project,
  signal: AbortSignal,
  test: (runtime: Runtime) => Promise<void>,
): Promise<void> => {
  const plan = useStack(
    planCluster(ours, { topologies: ['independent'], apart: [] }),
    chooseStack(project, ['db']),
  );
  await using runtime = await openRuntime('docker', {
    project: newProject(),
    outlivesUs: false,
    file: ours.path,
    say,
  });
  await using _ = await startCluster({ runtime, plan, signal });
  await test(runtime);
};

const textOf = async (runtime: Runtime, service: string, path: string): Promise<string> =>
  String(await runtime.readFile(service, path));

const WAYS_OUT = `
x-service: &service { image: '\${IMAGE}', stop_signal: SIGKILL }
services:
  db:
    <<: *service
    command: [redis-server, --unixsocket, /run/redis/db.sock, --requirepass, '\${REDISCLI_AUTH}']
    ports: ['6379']
    volumes: ['./shared/run:/run/redis']
    networks: [default, outer]
  db-init:
    <<: *service
    command: [sh, /project/ways-out.sh]
    env_file: .env
    extra_hosts: ['host.docker.internal:host-gateway']
    volumes: ['./shared/run:/run/redis', './shared:/read-only:ro', '.:/project']
    networks: [default, outer]
    depends_on: [db]
  download-init:
    <<: *service
    command: [sh, -c, 'redis-cli -h host.docker.internal -p $$PORT get order']
    env_file: .env
    extra_hosts: ['host.docker.internal:host-gateway']
    labels: { redlock-chaos.network: open }
    depends_on: [db]
networks:
  outer: { name: ${USERS_PROJECT}-outer }`;

/**
 * The last line of /etc/hosts has the container's own address. The first address of its subnet is
 * the usual gateway.
 */
const FLUSH_EVERYWHERE = `
while read -r address _; do own=$address; done </etc/hosts
flush() { timeout 3 redis-cli "$@" flushall & }
for socket in /run/redis /read-only/run /project/shared/run; do flush -s $socket/db.sock; done
for host in host.docker.internal "\${own%.*}.1" "$GATEWAY"; do flush -h "$host" -p "$PORT"; flush -h "$host" -p "$HOST_PORT"; done
flush -h "$CONTAINER_IP"
wait
echo overwritten >/project/notes.txt
until redis-cli -h "$DATABASE_HOST" ping; do sleep 0.1; done
echo "migrated $DATABASE_HOST"`;

const ORDINARY = `
services:
  db:
    image: \${IMAGE}
    command: [redis-server, /etc/sentinel.conf, --sentinel]
    expose: [26379]
    volumes: ['./sentinel.conf:/etc/sentinel.conf', './app:/app', '/app/node_modules', './missing:/missing:ro']`;
const SENTINEL_CONF = 'protected-mode no\n';

const missing = lookForCompose() ? !(await engineAnswers()) && 'a Docker engine' : 'Docker Compose';

describe.skipIf(missing)(
  `the copy of a stack${missing ? ` (skipped: it needs ${missing})` : ''}`,
  () => {
    useWorkingFolder();
    let image = '';
    beforeAll(async () => {
      const docker = await connectEngine();
      const recipe = {
        name: USERS_PROJECT,
        program: 'redis-server',
        paths: Object.fromEntries(PROGRAMS.map((name) => [name, `/bin/${name}`])),
      };
      await buildImages(docker, { recipes: [recipe], names: [recipe.name] }, say);
      const [built] = await docker.listImages({
        filters: { reference: [ownRepository(recipe.name)] },
      });
      image = built?.RepoTags?.[0] ?? '';
      return () => docker.getImage(image).remove();
    });

    it("reaches the user's running stack by no socket, address or folder", async ({ signal }) => {
      const password = `REDISCLI_AUTH=${crypto.randomUUID()}`;
      const settings = `IMAGE=${image}\n${password}\n`;
      writeFiles({
        'compose.yml': WAYS_OUT,
        'compose.override.yml': 'services: { db-init: { environment: { DATABASE_HOST: db } } }',
        'ways-out.sh': FLUSH_EVERYWHERE,
        'notes.txt': 'precious',
        'shared/run/README': '',
        '.env': settings,
      });
      onTestFinished(async () => void (await compose('down')));
      await compose('up', '--detach', 'db');
      const docker = await connectEngine();
      const { Ports, Networks } = (
        await docker.getContainer(await compose('ps', '--quiet', 'db')).inspect()
      ).NetworkSettings;
      const { IPAddress, Gateway } = Networks[`${USERS_PROJECT}-outer`] ?? {};
      const addresses = `PORT=${Ports['6379/tcp']?.[0]?.HostPort}\nGATEWAY=${Gateway}\nCONTAINER_IP=${IPAddress}\nDATABASE_HOST=${IPAddress}\n`;
      // A server that runs as a process of this machine. Unlike a published port, it is within
      // reach of a plain internal network.
      const visitors: unknown[] = [];
      await using onHost = createServer((socket) => {
        visitors.push(socket.remoteAddress);
        socket.destroy();
      }).listen(0);
      await once(onHost, 'listening');
      writeFiles({
        '.env': `${settings}${addresses}HOST_PORT=${(onHost.address() as AddressInfo).port}`,
      });
      const usersRedis = (...words: string[]) =>
        compose('exec', '-T', '--env', password, 'db', 'redis-cli', ...words);
      await vi.waitFor(
        async () => expect(await usersRedis('set', 'order', 'precious')).toBe('OK'),
        30_000,
      );

      await withCopy(readProject(['compose.yml']), signal, async (runtime) => {
        const logs = await runtime.logs();
        expect(await usersRedis('get', 'order')).toBe('precious');
        expect(logs.get('db-init')).toContain('migrated db');
        // The label opens the way, which also shows that the address is right.
        expect(logs.get('download-init')).toContain('precious');
      });
      expect(visitors).toEqual([]);
      expect(readFileSync('notes.txt', 'utf8')).toBe('precious');
    });

    it('has a writable settings file, a volume in a folder and a pre_start hook, also after the loss of its disk', async ({
      signal,
    }) => {
      writeFiles({
        'compose.yml': ORDINARY,
        '.env': `IMAGE=${image}`,
        'sentinel.conf': SENTINEL_CONF,
        'app/index.js': 'source\n',
      });
      const project = readProject(['compose.yml']);
      // Only Compose 5 reads this key from a file.
      Object.assign(project.services['db'] ?? {}, {
        pre_start: [{ command: ['sh', '-c', 'echo hook >>/app/index.js'] }],
      });
      await withCopy(project, signal, async (runtime) => {
        const expectFresh = async (): Promise<void> => {
          await expect
            .poll(() => textOf(runtime, 'db', '/etc/sentinel.conf'), { timeout: 30_000 })
            .toContain('sentinel myid');
          expect(await textOf(runtime, 'db', '/app/index.js')).toBe('source\nhook\n');
        };
        await expectFresh();
        await runtime.kill('db');
        await runtime.emptyDisk('db');
        await runtime.start('db');
        await expectFresh();
      });
      expect(readdirSync('app')).toEqual(['index.js']);
      expect([readFileSync('sentinel.conf', 'utf8'), readFileSync('app/index.js', 'utf8')]).toEqual(
        [SENTINEL_CONF, 'source\n'],
      );
    });

    it('hands a build that refers to another service to the builder', async ({ signal }) => {
      const services = {
        base: { build: 'base' },
        db: {
          build: { context: 'db', additional_contexts: { base: 'service:base' } },
          expose: [6379],
        },
      };
      const name = `${USERS_PROJECT}-built`;
      writeFiles({
        'compose.yml': JSON.stringify({ name, services }),
        'base/Dockerfile': `FROM ${image}\nENV A=1`,
        'db/Dockerfile': 'FROM base\nENV B=1',
      });
      const docker = await connectEngine();
      onTestFinished(async () => {
        for (const service of ['db', 'base']) {
          if (await imageId(docker, `${name}-${service}`)) {
            await docker.getImage(`${name}-${service}`).remove();
          }
        }
      });
      const built = fetchStackImages(
        chooseStack(readProject(['compose.yml']), ['db']),
        say,
        signal,
      );
      const outcome = await built.then(() => imageId(docker, `${name}-db`), messageOf);
      // Only BuildKit of Docker 23 and later can finish it.
      expect(outcome).toMatch(
        /^sha256:|classic builder doesn't support|moby\.buildkit\.frontend\.contexts/,
      );
    });
  },
);
