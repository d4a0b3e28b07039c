/** A service on MySQL 8 in a compose file, with the server's default authentication and TLS. */
// @module-tag long
// @module-tag nightly
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForProgram } from '../../../src/servers/runtime/programs.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import { COMPOSE_ENVIRONMENT, openImages, withStandIns } from '../compose/projects.fixture.ts';
import { pathOf } from '../service.fixture.ts';

const SHOP = pathOf('mysql/shop.mjs');

/** `root` is the variable that says which password root has. */
const projectWith = (root: string) =>
  withStandIns({
    'shop.mjs': readFileSync(SHOP, 'utf8'),
    'package.json': '{ "dependencies": { "mysql2": "^3" } }',
    Dockerfile:
      'FROM node:26-slim\nWORKDIR /app\nCOPY . .\nRUN npm install\nCMD ["node", "shop.mjs"]',
    'compose.yaml': `services:
  web:
    build: .
    environment: { DATABASE_URL: 'mysql://shop:s3cret@db/shop', PORT: 8080 }
    depends_on: [db]
  db:
    image: mysql:8
    environment: { ${root}, MYSQL_DATABASE: shop, MYSQL_USER: shop, MYSQL_PASSWORD: s3cret }`,
  });

const IN_CONTAINERS = ['--setup', 'node shop.mjs migrate'];
const AS_PROCESSES = [
  ...['--env', 'DATABASE_URL=mysql://shop:s3cret@{db}/shop', '--env', 'PORT={listen}'],
  ...['--setup', `node ${SHOP} migrate`, '--', 'node', SHOP],
];
const TLS = ['--env', 'TLS=1'];
const FIX = ['--env', 'LOCK=FOR UPDATE'];

const test = async (root: string, ...words: string[]) => {
  using command = new RunningCommand(
    // compose/database-failover.e2e.test.ts has the failovers.
    [
      'test',
      '--stack',
      'compose.yaml',
      '--skip',
      'recovery',
      '--request',
      'POST /orders',
      ...words,
    ],
    COMPOSE_ENVIRONMENT,
    projectWith(root),
  );
  const { code, stdout, stderr } = await command.finished;
  expect(stderr + stdout).not.toContain('s3cret');
  return { code, said: stderr + stdout };
};

const canRun = lookForProgram('mysqld-8') && lookForCompose() && (await engineAnswers());

describe.skipIf(!canRun)('MySQL 8 (it needs mysqld-8, Docker and Compose)', () => {
  let images: AsyncDisposable | undefined;
  beforeAll(async () => {
    images = await openImages(['node', 'mysql']);
  });
  afterAll(() => images?.[Symbol.asyncDispose]());

  it.each([
    ['containers with TLS', 'MYSQL_ROOT_PASSWORD: r00t', [...TLS, ...IN_CONTAINERS]],
    ['processes without TLS', 'MYSQL_ALLOW_EMPTY_PASSWORD: "yes"', AS_PROCESSES],
  ])('shows the queries of a race between %s', async (_, root, words) => {
    const { code, said } = await test(root, ...words);
    expect(code, said).toBe(1);
    expect(said).toMatch(/> \S+ +SELECT units FROM stock WHERE id = \?.*\n/);
    expect(said).toContain('FOR UPDATE');
  });

  it.each([
    ['containers without TLS', 'MYSQL_RANDOM_ROOT_PASSWORD: "yes"', IN_CONTAINERS],
    ['processes with TLS', 'MYSQL_ROOT_PASSWORD: r00t', [...TLS, ...AS_PROCESSES]],
  ])('passes the fix in %s', async (_, root, words) => {
    const { code, said } = await test(root, ...FIX, ...words);
    expect(code, said).toBe(0);
  });

  it("explains that a client cannot verify the proxy's certificate", async () => {
    const setup = ['--setup', 'TLS= node shop.mjs migrate'];
    const { code, said } = await test(
      'MYSQL_ROOT_PASSWORD: r00t',
      '--env',
      'TLS=verified',
      ...setup,
    );
    expect(said).toContain('your program refuses the certificate');
    expect(code).toBe(64);
  });
});
