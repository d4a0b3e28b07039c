import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withPlaceholders } from '../../../model/placeholder.ts';
import { readConfiguration } from '../../configuration/read-configuration.ts';
import { useWorkingFolder } from '../../working-folder.fixture.ts';
import { checkedInit } from '../checked-init.fixture.ts';
import { type Files, writeProject } from '../folder.fixture.ts';
import { LARGEST_FILE_BYTES } from './client-files.ts';

useWorkingFolder();

/** Runs `init`, and reads what it has written as `test` would. */
const initIn = (files: Files) => {
  writeProject({ Procfile: 'web: ./web', Gemfile: 'gem "pg"', ...files });
  const text = checkedInit();
  const { flags, ofTest } = readConfiguration([]);
  const { client, recordPort } = { ...flags, ...ofTest };
  return { text, client, recordPort };
};

const expectCommentedOut = (files: Files, change: string): void => {
  const { text, client } = initIn(files);
  expect(client).toBeUndefined();
  expect(text).toContain(change);
  expect(text).toContain('test --record');
  expect(readFileSync('redlock-chaos.yaml', 'utf8')).toMatch(/^# - .*\n# client: /m);
};

const entriesOf = (values: object) =>
  Object.entries(values).map(([key, value]) => ({ key, value }));

const postman = (urls: readonly unknown[], variables = {}, script = ''): string =>
  JSON.stringify({
    info: { _postman_id: '1' },
    item: [{ item: urls.map((url) => ({ request: { url } })) }],
    event: [{ script: { exec: [script] } }],
    variable: entriesOf(variables),
  });

const environment = (values: object): string => JSON.stringify({ values: entriesOf(values) });

const ORDERS = postman(['{{base}}/orders']);

describe('Postman', () => {
  it.each([
    ['{{base}}/a', { base: 'https://shop.test/api' }, 'base={url}/api'],
    ['{{base}}a', { base: 'localhost:3000/' }, 'base={url}/'],
    ['{{api}}/a', { api: '{{root}}/v1', root: 'http://shop.test/api' }, 'api={url}/api/v1'],
    ['http://{{host}}/a', { host: 'localhost:80/api' }, 'host=127.0.0.1:{listen}/api'],
    ['http://localhost:{{port}}/a', {}, 'port={listen}'],
    ['{{host}}:{{port}}/a', {}, 'host=http://127.0.0.1 --env-var port={listen}'],
    [{ protocol: '{{s}}', host: ['{{h}}'] }, {}, 'h=127.0.0.1:{listen} --env-var s=http'],
    ['{{my url}}/a', {}, "'my url={url}'"],
    ['{{a}}/a', { a: '{{a}}{{a}}' }, 'a={url}'],
  ])('leads %j to the test', (url, variables, values) => {
    const { client } = initIn({ 'docs/api.json': postman([url], variables) });
    expect(client).toBe(`npx newman run docs/api.json --env-var ${values}`);
  });

  it('sets each variable that stands for the same server', () => {
    const variables = { a: 'http://shop.test/a', b: 'http://shop.test/b' };
    const { client } = initIn({ 'api.json': postman(['{{a}}/1', '{{b}}/1'], variables) });
    expect(client).toContain('a={url}/a --env-var b={url}/b');
  });

  it('passes a local environment', () => {
    const { client } = initIn({
      'api.json': ORDERS,
      'live.json': environment({ base: 'https://shop.test/live' }),
      'mine.json': environment({ base: 'http://localhost:3000/api' }),
    });
    expect(client).toBe('npx newman run api.json --environment mine.json --env-var base={url}/api');
  });

  it.each([
    { 'live.json': environment({ base: 'https://shop.test/api' }) },
    { 'run.sh': `base=\${base:-https://shop.test/api}` },
  ])('takes only the path from %j', (files) => {
    const { client } = initIn({ 'api.json': ORDERS, ...files });
    expect(client).toBe('npx newman run api.json --env-var base={url}/api');
  });

  it('names the variables that nothing sets', () => {
    const urls = ['{{base}}/{{user}}/{{id}}/{{$guid}}'];
    const { text } = initIn({ 'api.json': postman(urls, {}, 'pm.globals.set("id", 1)') });
    expect(text).toContain('no value for user.');
    expect(text).toContain('no usual value for {{base}}');
  });

  it.each([
    ['go to https://shop.test.', postman(['{{base}}/a', 'https://ann:secret@shop.test/b'])],
    ['go to {{auth}}.', postman(['{{base}}/a', '{{base}}/b', '{{auth}}/c'])],
    ['go to https://{{host}}.', postman(['https://{{host}}/a'])],
    ['go to {{host}}:3000.', postman(['{{host}}:3000/a'])],
    ['go to http://{{team}}.shop.test.', postman(['http://{{team}}.shop.test/a'])],
    ['go to shop.test.', postman([{ raw: '{{base}}/a', host: ['shop', 'test'] }])],
    ['set base themselves', postman(['{{base}}/a'], {}, 'pm.environment.set("base", live)')],
    ['uses sendRequest', postman(['{{base}}/a'], {}, 'pm.sendRequest(live)')],
    ['api.json is broken', ORDERS.slice(0, -9)],
  ])('comments the client out: %s', (change, collection) => {
    expectCommentedOut({ 'api.json': collection }, change);
  });

  it('records on the port of a collection that names only 127.0.0.1', () => {
    expect(initIn({ 'api.json': postman(['http://127.0.0.1:3000/a']) })).toMatchObject({
      client: 'npx newman run api.json',
      recordPort: 3000,
    });
  });

  it.each(['utf8', 'utf16le'] as const)('reads %s with a byte order mark', (encoding) => {
    writeFileSync('api.json', `\uFEFF${ORDERS}\r\n`, encoding);
    expect(initIn({}).client).toContain('base={url}');
  });

  it.each(["Ann's: #1 $(exit) {host}.json", '-a.json', 'a\nb.json'])('quotes %j', (name) => {
    const { client = '' } = initIn({ [name]: ORDERS });
    const script = `npx() { cat "$3"; }; ${withPlaceholders(client, () => 'filled')}`;
    expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(ORDERS);
  });
});

describe('Bruno', () => {
  const request = 'post {\r\n  url: {{host}}/orders\r\n}\r\n';
  const collection = { 'my api/bruno.json': '{}', 'my api/orders/add.bru': request };

  it('runs in its folder, with its local environment', () => {
    const local = 'vars {\n  host: http://localhost:80/v1\n  ~host: http://localhost/old\n}';
    expect(initIn({ ...collection, 'my api/environments/dev.bru': local }).client).toBe(
      "cd 'my api' && npx @usebruno/cli run --env-file environments/dev.bru --env-var host={url}/v1",
    );
  });

  it('reads a collection in YAML', () => {
    const { client } = initIn({
      'opencollection.yml': 'request: { variables: [{ name: host, value: "http://a.test/v1" }] }',
      'add.yml': 'http: { url: "{{host}}/orders" }',
    });
    expect(client).toBe('npx @usebruno/cli run --env-var host={url}/v1');
  });

  it.each([
    ['set host themselves', 'vars:pre-request {\n  host: https://shop.test\n}'],
    ['go to https://shop.test', 'delete {\n  url: https://shop.test/1\n}'],
  ])('comments the client out: %s', (change, text) => {
    expectCommentedOut({ ...collection, 'my api/vendor/other.bru': text }, change);
  });
});

describe('Hurl', () => {
  it('follows captured links, and ignores bodies', () => {
    const { client } = initIn({
      'tests/a.hurl':
        'POST {{ host }}/a\nHTTP 201\n[Captures]\nnext: url\n\nGET {{next}}\nGET {{host}}{{next}}',
      'tests/more/b.hurl': 'POST {{host}}/sql\n```\nDELETE FROM a\n```',
      'tests/vars.env': 'host=http://localhost:3000/api',
    });
    expect(client).toBe(
      'hurl --no-output --variables-file tests/vars.env --variable host={url}/api tests/*.hurl tests/more/*.hurl',
    );
  });

  it('does not vouch for a file that is too large to read', () => {
    writeProject({ 'b.hurl': '' });
    truncateSync('b.hurl', LARGEST_FILE_BYTES + 1);
    expectCommentedOut({ 'a.hurl': 'GET {{host}}' }, 'b.hurl is broken, unreadable or larger');
  });
});

describe('Playwright', () => {
  const suite = (options: string, test = '', preamble = ''): Files => ({
    'e2e/playwright.config.ts': `${preamble}\nexport default { testDir: './tests/', ${options} }`,
    'e2e/tests/a.ts': test,
  });

  it.each([
    ['', suite("// use: { baseURL: 'http://localhost:3000' },\n/* webServer: {} */")],
    [
      '',
      suite(
        '',
        "input.fill('https://blog.test'); const url = process.env.BASE_URL || 'http://localhost'",
      ),
    ],
    [
      '',
      suite(
        "use: { baseURL: process.env.BASE_URL ?? 'http://a.test' }, webServer: process.env.BASE_URL ? undefined : {}",
      ),
    ],
    [
      'APP={url}/shop/ ',
      suite('use: { baseURL }', '', "const baseURL = process.env.APP ||\n 'http://a.test/shop/'"),
    ],
    ['', { 'e2e/package.json': '{ "devDependencies": { "@playwright/test": "1" } }' }],
  ])('proposes a suite that follows the test (%#)', (variables, files) => {
    expect(initIn(files).client).toBe(`cd e2e && ${variables}npx playwright test`);
  });

  it.each([
    ['to `process.env.BASE_URL ?? (', suite("use: { baseURL: 'http://shop.test' }")],
    ['each `baseURL`', suite('use: { baseURL: process.env.CI ? live : local }')],
    ['`webServer` starts', suite("webServer: { command: 'npm start' }")],
    ['`webServer` starts', suite('webServer: process.env.CI ? undefined : {}')],
    ['names https://api.test', suite("use: { apiUrl: 'https://api.test' }")],
    ['(e2e/api.js)', { 'playwright.config.js': '', 'e2e/api.js': "fetch('https://api.test')" }],
    ['may import its address', suite('...base', '', "import base from '../base'")],
    ['Remove override: true', suite('', '', 'dotenv.config({ override: true })')],
    ['https://shop.test (e2e/tests/a.ts)', suite('', "page.goto('https://shop.test/cart')")],
    ['API_URL (e2e/tests/a.ts)', suite('', 'fetch(process.env.API_URL)')],
  ])('comments the client out: %s', (change, files) => expectCommentedOut(files, change));

  it('records on the port of a fixed address on localhost', () => {
    expect(initIn(suite("use: { baseURL: 'http://localhost:4000' }")).recordPort).toBe(4000);
  });

  const python = { 'requirements-dev.txt': 'pytest-playwright==1', 'tests/test_unit.py': '' };

  it('runs only the browser tests of pytest', () => {
    const { client } = initIn({ ...python, 'tests/e2e/test_a.py': 'page.goto("/")' });
    expect(client).toBe('python3 -m pytest --base-url {url} tests/e2e');
  });

  it('notices that pytest starts a server of its own', () => {
    expectCommentedOut(
      { ...python, 'tests/test_a.py': 'page.goto(live_server.url)' },
      '`live_server`',
    );
  });
});

describe('Cypress', () => {
  const suite = (options: string): Files => ({
    'cypress.config.js': `export default { e2e: { baseUrl: 'http://localhost:3000/app', ${options} } }`,
  });

  it('keeps the path of its baseUrl', () => {
    expect(initIn(suite('')).client).toBe('CYPRESS_BASE_URL={url}/app npx cypress run');
  });

  it.each([
    ['http://localhost:3001', "env: { apiUrl: 'http://localhost:3001' }"],
    ['assigns `baseUrl`', 'setupNodeEvents(on, config) { config.baseUrl = live }'],
  ])('comments the client out: %s', (change, options) =>
    expectCommentedOut(suite(options), change),
  );
});

it('prefers a client that needs no change, and names the others', () => {
  const { text, client } = initIn({
    'playwright.config.js': '{ webServer: {} }',
    'api.json': ORDERS,
  });
  expect(client).toContain('newman');
  expect(text).toContain('Also found the Playwright suite.');
  expect(text).toMatch(/which fails over .*run --scenario failover\n.*chaos test\n$/s);
});

it("takes neither other people's code nor other JSON for a client", () => {
  symlinkSync('.', 'loop');
  const { text } = initIn({
    'node_modules/a/playwright.config.js': '',
    'vendor/api.json': ORDERS,
    'python/pyvenv.cfg': '',
    'python/a.hurl': 'GET {{host}}',
    'a.postman_collection.json': '{ "item": [null] }',
  });
  expect(text).not.toMatch(/Playwright|Postman|Hurl/);
});
