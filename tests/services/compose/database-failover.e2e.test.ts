/** Fails over the PostgreSQL, MariaDB or MySQL of a compose file. */
// @module-tag long
// @module-tag nightly
// @sample refuses the writes of root
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { connectEngine, engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForProgram } from '../../../src/servers/runtime/programs.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import {
  COMPOSE_ENVIRONMENT,
  type Files,
  filesOf,
  openImages,
  POSTGRES_STAND_IN,
  withStandIns,
} from './projects.fixture.ts';

const EXAMPLE = filesOf(join(import.meta.dirname, '../../../starters/compose'));
const DATA_FOLDER = '/var/lib/postgresql/data';

/** The example's shop on Redis and PostgreSQL, with one more line in the service of the database. */
const shopWith = (line: string): Files => ({
  ...EXAMPLE,
  'compose.yaml': `${EXAMPLE['compose.yaml']}    ${line}\nvolumes: { data: }`,
});

/** Its sessions take a role that is no superuser, which the test needs for a standby. */
const SHOP_WITHOUT_SUPERUSER: Files = {
  ...shopWith("volumes: ['./role.sql:/docker-entrypoint-initdb.d/role.sql']"),
  'role.sql':
    'create role plain; alter database shop owner to plain; alter role shop set role plain',
};

const bankOn = (image: string, form: string): Files =>
  withStandIns({
    'bank.mjs': readFileSync(join(import.meta.dirname, '../failover/bank.mjs'), 'utf8'),
    'package.json': '{ "dependencies": { "mysql2": "^3" } }',
    Dockerfile: 'FROM node:26-slim\nWORKDIR /app\nCOPY . .\nRUN npm install',
    'redlock-chaos.yaml':
      'stack: compose.yaml\nsetup: node bank.mjs migrate\nrequest: POST /orders',
    'compose.yaml': `services:
  web:
    build: .
    command: node bank.mjs ${form}
    environment: { DATABASE_URL: 'mysql://root:s3cret@db/bank', PORT: 8080 }
    depends_on: [db]
  db:
    image: ${image}
    command: --skip-log-bin
    environment: { MYSQL_ROOT_PASSWORD: s3cret, MYSQL_DATABASE: bank, MARIADB_DATABASE: bank }`,
  });

const start = (files: Files, ...options: string[]): RunningCommand =>
  new RunningCommand(['test', '--retries', '0', ...options], COMPOSE_ENVIRONMENT, files);

const answerOf = async (files: Files, ...options: string[]) => {
  using command = start(files, ...options);
  const { code, stdout, stderr } = await command.finished;
  expect(await leftBehind()).toEqual([]);
  return { code, said: stderr + stdout };
};

/** Starts the PostgreSQL that `docker compose up` would, with the volume of the user's project. */
const startUsersDatabase = async () => {
  const docker = await connectEngine();
  const project = COMPOSE_ENVIRONMENT.COMPOSE_PROJECT_NAME;
  const container = await docker.createContainer({
    name: `${project}-postgres-1`,
    Image: POSTGRES_STAND_IN,
    Env: ['POSTGRES_USER=shop', 'POSTGRES_PASSWORD=shop'],
    Labels: { 'com.docker.compose.project': project, 'com.docker.compose.service': 'postgres' },
    HostConfig: { Binds: [`${project}_data:${DATA_FOLDER}`] },
  });
  onTestFinished(async () => {
    await container.remove({ force: true, v: true });
    await docker.getVolume(`${project}_data`).remove();
  });
  await container.start();
  const { StartedAt } = (await container.inspect()).State;
  return async (): Promise<void> => {
    expect((await container.inspect()).State).toMatchObject({ Status: 'running', StartedAt });
    // The test adds a line to this file, and must have done so in a volume of its own.
    const archive = await container.getArchive({ path: `${DATA_FOLDER}/pg_hba.conf` });
    const chunks: Buffer[] = [];
    for await (const chunk of archive) chunks.push(chunk as Buffer);
    expect(String(Buffer.concat(chunks))).not.toContain('host replication all all');
  };
};

const hasPrograms = ['mariadbd', 'mysqld-8'].every((name) => lookForProgram(name));
const canRun = hasPrograms && lookForCompose() && (await engineAnswers());

describe.skipIf(!canRun)(
  "a compose file's database (it needs mariadbd, mysqld-8 and Compose)",
  () => {
    let images: AsyncDisposable | undefined;
    beforeAll(async () => {
      images = await openImages(['node', 'redis', 'postgres', 'mariadb', 'mysql']);
    });
    afterAll(() => images?.[Symbol.asyncDispose]());

    it.each(['mariadb:10', 'mysql:8'])(
      'refuses the writes of root on a demoted %s',
      async (image) => {
        const options = ['--only', 'demoted', '--verbose'];
        const { code, said } = await answerOf(bankOn(image, 'defaults'), ...options);
        expect(said).toMatch(/INSERT INTO orders.* error 1290/);
        expect(said).not.toContain('s3cret');
        expect(code, said).toBe(2);
      },
    );

    it('follows the primary of a PostgreSQL whose settings forbid replication', async () => {
      // The example has a race, which the jobs that pile up in a failover would meet.
      const worker = EXAMPLE['worker.js']?.replace(/SELECT units [^']+/, '$& FOR UPDATE') ?? '';
      const settings = `command: -c wal_level=minimal -c max_wal_senders=0 -c hot_standby=off -c hba_file=/etc/hba
    volumes: ['./hba:/etc/hba:ro']`;
      const hba = 'local all all trust\nhost all all all md5\nhost replication all all reject\n';
      const shop = { ...shopWith(settings), 'worker.js': worker, hba };
      const { code, said } = await answerOf(shop, '--only', 'recovery/killed-postgres');
      expect(said).toMatch(/ killed .* \d[\d.]* s/);
      expect(code, said).toBe(0);
    });

    it('says why a server can have no replica, and interrupts its connections', async () => {
      const kinds = 'recovery/killed-postgres';
      const { code, said } = await answerOf(SHOP_WITHOUT_SUPERUSER, '--only', kinds);
      expect(said).toContain('gives the test no superuser');
      expect(said).toContain('recovery/closed-postgres');
      expect(code, said).toBe(64);
    });

    it('gives no full answer if its database has not failed over', async () => {
      const { code, said } = await answerOf(SHOP_WITHOUT_SUPERUSER, '--only', 'recovery/killed');
      expect(said).toMatch(/No full answer: the test could not run killed on postgres/);
      expect(code, said).toBe(3);
    });

    it("leaves nothing after Ctrl-C, and the user's database as it was", async () => {
      const expectUntouched = await startUsersDatabase();
      const shop = shopWith(`volumes: ['data:${DATA_FOLDER}']`);
      using command = start(shop, '--only', 'recovery/frozen-postgres');
      const hasInstances = async () =>
        expect((await leftBehind()).join()).toMatch(
          /^(?=.*postgres-replica)(?=.*worker-2-instance)/,
        );
      await vi.waitFor(hasInstances, { timeout: 240_000, interval: 200 });
      command.child.kill('SIGINT');
      await command.finished;
      expect(await leftBehind()).toEqual([]);
      await expectUntouched();
    });
  },
);
