/** What the containers of a test share with each other and with this machine, and what they do not. */
// @module-tag long
// @module-tag nightly
// @sample reaches no database on this machine
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { connectEngine, engineAnswers } from '../../../src/servers/runtime/docker/engine.ts';
import { lookForCompose } from '../../../src/servers/runtime/stack/compose-program.ts';
import { ownWebServer } from '../own-database/developer.fixture.ts';
import {
  COMPOSE_ENVIRONMENT,
  type Files,
  openImages,
  POSTGRES_STAND_IN,
  withStandIns,
} from './projects.fixture.ts';

const DATABASE = `
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: shop }
    healthcheck: { test: pg_isready --host 127.0.0.1, interval: 1s, retries: 60 }`;

const webWith = (settings = ''): string => `services:
  web:
    build: .
    command: node web.cjs
    expose: [8000]
    environment: { DATABASE_URL: 'postgres://postgres:shop@db/postgres' }
    ${settings}`;

/** A service that runs `start`, and answers each request with the value of `answer`. */
const serverWith = (start: string, answer: string): string => `const fs = require('node:fs');
${start}
require('node:http')
  .createServer(async (_, response) => response.end(String(${answer})))
  .listen(8000, '0.0.0.0');`;

const DOCKERFILE = 'FROM node:26-slim\nWORKDIR /app\nCOPY *.cjs ./\n';

/** Ends the test at its first preparation, with an error that has the answer of an instance. */
const ASK = `node -e "fetch('http://127.0.0.1:{listen}').then((answer) => answer.text()).then((text) => console.log('<' + text + '>'))"; exit 1`;

const outputOf = async (files: Files, ...words: string[]): Promise<string> => {
  using command = new RunningCommand(
    ['test', '--stack', 'compose.yaml', '--request', 'POST /', '--prepare', ASK, ...words],
    COMPOSE_ENVIRONMENT,
    withStandIns({ Dockerfile: DOCKERFILE, ...files }),
  );
  const { stdout, stderr } = await command.finished;
  expect(await leftBehind()).toEqual([]);
  return stderr + stdout;
};

describe.skipIf(!lookForCompose() || !(await engineAnswers()))('the copy of a project', () => {
  let images: AsyncDisposable | undefined;
  beforeAll(async () => {
    images = await openImages();
  });
  afterAll(() => images?.[Symbol.asyncDispose]());

  it('starts although a scheduler inherits the health check of the web service', async () => {
    const output = await outputOf({
      Dockerfile: `${DOCKERFILE}HEALTHCHECK --interval=1s --retries=1 CMD false`,
      'compose.yaml': `${webWith('depends_on: [mail]')}${DATABASE}
  beat: { build: ., command: node beat.cjs }
  mail:
    image: redis:7
    labels: { redlock-chaos.role: support }
    healthcheck: { test: curl localhost, interval: 1s, retries: 1 }`,
      'web.cjs': serverWith('', "'up'"),
      'beat.cjs': 'setInterval(() => {}, 1000);',
    });
    expect(output).toContain('<up>');
  });

  it('lets the application listen on the port of one of its servers', async () => {
    const output = await outputOf(
      {
        'compose.yaml': `${webWith('depends_on: [store]')}${DATABASE}
  store:
    build: .
    command: node store.cjs
    expose: [8000]
    labels: { redlock-chaos.role: server }`,
        'web.cjs': serverWith('', "await (await fetch('http://store:8000')).text()"),
        'store.cjs': serverWith('', "'from the store'"),
      },
      '--verify',
      'true',
    );
    expect(output).toContain('<from the store>');
  });

  it('gives each instance its own anonymous volumes, and all the same named ones', async () => {
    const folders = "['/locks', '/cache', '/shared']";
    const output = await outputOf({
      Dockerfile: `${DOCKERFILE}VOLUME /locks`,
      'compose.yaml': `${webWith("volumes: [/cache, 'shared:/shared']")}${DATABASE}\nvolumes: { shared: {} }`,
      'web.cjs': serverWith(
        `for (const folder of ${folders}) fs.writeFileSync(folder + '/' + require('node:os').hostname(), '');`,
        `${folders}.map((folder) => fs.readdirSync(folder).length)`,
      ),
    });
    expect(output).toContain('<1,1,2>');
  });

  it('repeats a slow setup in each run if it can write to a volume', async () => {
    using command = new RunningCommand(
      [
        ...['run', 'baseline', '--stack', 'compose.yaml', '--verify-sql', 'SELECT true'],
        '--setup',
        `docker compose exec db psql -U postgres -c 'CREATE TABLE reports (id serial)' -c 'SELECT pg_sleep(2)'
        docker compose run web touch /shared/key`,
      ],
      COMPOSE_ENVIRONMENT,
      withStandIns({
        Dockerfile: `${DOCKERFILE}RUN echo {} >package.json && npm install pg`,
        'compose.yaml': `${webWith("volumes: ['shared:/shared']")}${DATABASE}\nvolumes: { shared: {} }`,
        'web.cjs': `require('node:fs').readFileSync('/shared/key');
const db = new (require('pg').Client)(process.env.DATABASE_URL);
db.connect().then(async () => {
  for (;;) {
    await db.query('SELECT pg_advisory_lock(1)');
    await db.query('INSERT INTO reports DEFAULT VALUES');
    await (await fetch(process.env.WORK_URL + '/report')).text();
    await db.query('SELECT pg_advisory_unlock(1), pg_sleep(0.1)');
  }
});`,
      }),
    );
    const { code, stdout, stderr } = await command.finished;
    expect(code, stderr + stdout).toBe(0);
  });

  it('lists a host that it refuses, and leads to it with the line that it prints', async () => {
    using api = await ownWebServer();
    const address = api.address.replace('127.0.0.1', 'host.docker.internal');
    const files = {
      'compose.yaml': `${webWith("extra_hosts: ['host.docker.internal:host-gateway']")}${DATABASE}`,
      'web.cjs': serverWith(
        '',
        "await fetch(process.env.PAY_URL).then(() => 'paid', () => 'refused')",
      ),
    };
    const variable = ['--env', `PAY_URL=http://${address}`];
    const refused = await outputOf(files, ...variable);
    expect(refused).toContain('<refused>');
    expect(refused).toContain("add: --env 'PAY_URL={work}'");
    expect(refused).toContain(`add: --allow-server ${address}`);
    expect(api.methods).toEqual([]);
    expect(await outputOf(files, ...variable, '--allow-server', address)).toContain('<paid>');
  });

  it('reaches no database on this machine or in another container, unless it is let out', async () => {
    const docker = await connectEngine();
    // Only the connection matters, so any listener can stand for a database on this machine.
    const onMachine = createServer((socket) => socket.destroy()).listen(0, '0.0.0.0');
    onTestFinished(() => void onMachine.close());
    await once(onMachine, 'listening');
    const { port } = onMachine.address() as AddressInfo;
    const other = await docker.createContainer({
      Image: POSTGRES_STAND_IN,
      Env: ['POSTGRES_PASSWORD=own'],
      HostConfig: { PortBindings: { '5432/tcp': [{}] } },
    });
    onTestFinished(() => other.remove({ force: true, v: true }));
    await other.start();
    const { Networks, Ports } = (await other.inspect()).NetworkSettings;
    const { Gateway, IPAddress } = Networks['bridge'] ?? {};
    const targets = {
      hostGateway: ['host.docker.internal', port],
      bridge: [Gateway, port],
      ownBridge: ['FIRST', port],
      published: [Gateway, Number(Ports['5432/tcp']?.[0]?.HostPort)],
      container: [IPAddress, 5432],
    };
    // FIRST is the first address of the container's own network, which a bridge usually has.
    const probe = `const own = Object.values(require('node:os').networkInterfaces()).flat().find((one) => !one.internal && one.family === 'IPv4');
const reaches = ([name, [host, port]]) => new Promise((resolve) => {
  const socket = require('node:net').connect({ host: host.replace('FIRST', own.address.replace(/\\d+$/, '1')), port, timeout: 5000 });
  for (const event of ['connect', 'error', 'timeout']) socket.on(event, () => { resolve(event === 'connect' ? name : []); socket.destroy(); });
});
module.exports = async () => (await Promise.all(Object.entries(${JSON.stringify(targets)}).map(reaches))).flat().join(' ') || 'none';
if (require.main === module) module.exports().then((text) => require('node:fs').writeFileSync('/shared/setup', text));`;
    const reachedWith = (labels: string): Promise<string> =>
      outputOf(
        {
          'compose.yaml': `${webWith(`extra_hosts: ['host.docker.internal:host-gateway']
    volumes: ['shared:/shared']
    labels: { ${labels} }`)}${DATABASE}\nvolumes: { shared: {} }`,
          'probe.cjs': probe,
          'web.cjs': serverWith(
            '',
            "'setup: ' + fs.readFileSync('/shared/setup') + ', instance: ' + await require('./probe.cjs')()",
          ),
        },
        ...['--setup', 'node probe.cjs'],
      );
    expect(await reachedWith('')).toContain('<setup: none, instance: none>');
    expect(await reachedWith('redlock-chaos.network: open')).toContain(
      '<setup: none, instance: hostGateway bridge',
    );
  });
});
