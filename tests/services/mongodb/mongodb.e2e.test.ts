/** A service on MongoDB, with each way in which the test can get that server. */
// @module-tag long
// @module-tag nightly
// @sample finds a lost update with its line
// @sample the developer's own MongoDB
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { STANDALONE } from '../../../src/servers/kinds/mongodb/client.fixture.ts';
import { engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import {
  COMPOSE_ENVIRONMENT,
  MONGO_STAND_IN,
  openImages,
  withStandIns,
} from '../compose/projects.fixture.ts';
import { ownMongo } from '../own-database/developer.fixture.ts';
import { pathOf } from '../service.fixture.ts';

afterAll(async () => expect(await leftBehind()).toEqual([]));

const WALLET = pathOf('mongodb/wallet.mjs');
const PAY = ['--request', 'POST /pay'];
const AS_PROCESSES = ['--setup', `node ${WALLET} seed`, '--', 'node', WALLET];
const LOCAL = ['--infra', 'local', ...AS_PROCESSES];
const OWN_SERVER = ['--server', STANDALONE, '--env', 'MONGODB_URL=mongodb://{server}/app'];
const MARKED_QUERIES =
  /> \S+ wallets\.findOne\(\{owner: \?\}\).* > \S+ wallets\.updateOne\(\{_id: \?\}, \{\$set/;

const run = async (words: string[], files = {}, variables = {}) => {
  using command = new RunningCommand(words, { ...COMPOSE_ENVIRONMENT, ...variables }, files);
  const { code, stdout, stderr } = await command.finished;
  const said = `${stdout}${stderr}`.replace(/\s+/g, ' ');
  expect(said).not.toMatch(/ann@example|s3cret/);
  return { code, said };
};

const test = (words: string[], files = {}, variables = {}) =>
  run(['test', ...PAY, ...words], files, variables);

const expectRace = ({ code, said }: Awaited<ReturnType<typeof test>>) => {
  expect(code, said).toBe(1);
  expect(said).toMatch(MARKED_QUERIES);
  expect(said).toContain('{$inc: {balance: ');
};

it('finds a lost update with its line, in the requests of a recorded client', async () => {
  const client = ['--client', 'curl -sf -X POST {url}/pay'];
  const result = await run(['test', '--races-only', '--on', 'mongodb', ...client, ...LOCAL]);
  expectRace(result);
  expect(result.said).toMatch(/wallet\.mjs:\d+/);
});

it('passes a transaction under every fault, although its driver looks for the members', async () => {
  const url = ['--env', 'OWN_URL=mongodb://{server}/shop?replicaSet=rs0'];
  const { code, said } = await test([
    '--on',
    'mongodb',
    '--env',
    'DEFENCE=transaction',
    ...url,
    ...LOCAL,
  ]);
  expect(code, said).toBe(0);
  expect(said).toContain('an instance dies during a request ✓');
  expect(said).toMatch(/works again after MongoDB closed [^✓]*✓/);
});

it.each([
  { defence: 'lock', code: 1, says: 'It writes after its lock has ended' },
  { defence: 'filter', code: 0, says: 'an instance is paused ✓' },
])('exits with $code for a $defence in front of the data', async ({ defence, code, says }) => {
  const servers = ['--on', 'single', '--data', 'mongodb', '--only', 'holder-paused'];
  const result = await test([...servers, '--env', `DEFENCE=${defence}`, ...LOCAL]);
  expect(result).toEqual({ code, said: expect.stringContaining(says) });
  expect(result.said).not.toContain('FOR UPDATE');
});

it('recognises the server of a command, and reads a baseline of version 1', async () => {
  const options = ['--races-only', ...OWN_SERVER];
  expectRace(await test([...options, ...LOCAL]));

  const baseline = ['--baseline', 'accepted.yaml'];
  const entry = {
    finding: 'race-8d24',
    title: 'An update of wallets.balance is lost',
    routes: ['POST /pay with itself'],
    columns: ['wallets.balance'],
    reason: 'known',
    date: '2027-01-01',
  };
  const files = { 'accepted.yaml': JSON.stringify([entry]) };
  const { code, said } = await test([...options, ...baseline, ...LOCAL], files);
  expect(code, said).toBe(0);
  expect(said).toContain('You have accepted 1 problem');
});

it('names TLS as the reason why the setup cannot connect', async () => {
  const url = ['--env', 'OWN_URL=mongodb://{server}/app?tls=true'];
  const { code, said } = await test(['--on', 'mongodb', ...url, ...LOCAL]);
  expect(code, said).toBe(64);
  expect(said).toContain('speaks TLS to the server "mongodb", which does not');
});

it('says how to pass a URL to which the application appends its database', async () => {
  const setup = `OWN_URL="$MONGODB_URL/shop" node ${WALLET} seed`;
  const options = ['--on', 'mongodb', '--infra', 'local', '--setup', setup];
  const { code, said } = await test([...options, '--', 'node', WALLET]);
  expect(code, said).toBe(64);
  expect(said).toMatch(/MongoParseError.*--env 'MONGODB_URI=mongodb:\/\/\{server\}'/);
});

it("stops the application before it uses the developer's own MongoDB", async () => {
  await using own = await ownMongo();
  const before = await own.dump();
  const program = ['sh', '-c', `. ./settings && exec node ${WALLET} "$@"`, 'wallet'];
  const { code, said } = await test(
    [
      '--on',
      'mongodb',
      '--infra',
      'local',
      '--setup',
      `. ./settings && node ${WALLET} seed`,
      '--',
      ...program,
    ],
    { settings: `export OWN_URL=${own.url}` },
  );
  expect(code, said).toBe(64);
  expect(said).toContain(`--setup tried to use MongoDB at 127.0.0.1:${own.port}`);
  expect(said).toContain('MONGODB_URL');
  expect(await own.dump()).toBe(before);
});

const projectWith = (services: string) =>
  withStandIns({
    'wallet.mjs': readFileSync(WALLET, 'utf8'),
    'package.json': '{ "dependencies": { "mongodb": "^6", "ioredis": "^5" } }',
    Dockerfile:
      'FROM node:26-slim\nWORKDIR /app\nCOPY . .\nRUN npm install\nCMD ["node", "wallet.mjs"]',
    'compose.yaml': `services:${services}`,
  });

const WITH_LOGIN = `
  web:
    build: .
    environment: { MONGODB_URL: 'mongodb://root:s3cret@mongo/shop?authSource=admin', PORT: 8080 }
    depends_on: [mongo]
  mongo:
    image: mongo:8
    environment: { MONGO_INITDB_ROOT_USERNAME: root, MONGO_INITDB_ROOT_PASSWORD: s3cret }`;

const AS_REPLICA_SET = `
  web:
    build: .
    environment:
      MONGODB_URL: 'mongodb://mongo/shop?replicaSet=rs0'
      REDIS_URL: 'redis://redis'
      PORT: 8080
    depends_on: [mongo, redis, init]
  init:
    build: .
    command: node wallet.mjs initiate
    environment: { MONGODB_URL: 'mongodb://mongo/?directConnection=true' }
    depends_on: [mongo]
  mongo: { image: mongo:8 , command: --replSet rs0 }
  redis: { image: redis:7 }`;

describe.skipIf(!lookForCompose() || !(await engineAnswers()))('in Docker', () => {
  let images: AsyncDisposable | undefined;
  beforeAll(async () => {
    images = await openImages(['node', 'redis', 'mongo']);
  });
  afterAll(() => images?.[Symbol.asyncDispose]());

  it.each([
    ['with a login', WITH_LOGIN],
    ['as a replica set beside Redis', AS_REPLICA_SET],
  ])('recognises it in a compose file, %s', async (_, services) => {
    const stack = ['--stack', 'compose.yaml', '--setup', 'node wallet.mjs seed'];
    expectRace(await test(['--races-only', ...stack], projectWith(services)));
  });

  it('starts its own, and keeps a driver that looks for the members at its address', async () => {
    const url = ['--env', 'OWN_URL=mongodb://{server}/shop'];
    const options = ['--races-only', '--on', 'mongodb', '--infra', 'docker', ...url];
    expectRace(await test([...options, ...AS_PROCESSES], {}, { MONGO_IMAGE: MONGO_STAND_IN }));
  });
});
