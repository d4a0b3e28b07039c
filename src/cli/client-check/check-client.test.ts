import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { type Files, packageJson, writeProject } from '../init/folder.fixture.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { checkClient } from './check-client.ts';

useWorkingFolder();

const OWN = 'http://localhost:3000';
const PLAYWRIGHT = 'npx playwright test';

const playwright = (baseUrl = `'${OWN}'`, rest = ''): Files => ({
  'playwright.config.ts': `export default { use: { baseURL: ${baseUrl} }, ${rest} }`,
  'tests/a.spec.ts': "page.goto('/')",
});
const FROM_VARIABLE = playwright(`process.env.SITE ?? '${OWN}'`);
const IN_FOLDER = {
  'e2e/local.ts': `export default { use: { baseURL: '${OWN}' } }`,
  'e2e/tests/a.spec.ts': "page.goto('/')",
  'e2e/package.json': packageJson({ test: 'yarn e2e', e2e: 'playwright test -c local.ts' }),
};
const POSTMAN = {
  'a.json': JSON.stringify({
    info: {},
    item: [{ request: '{{base}}/a' }],
    variable: [{ key: 'base', value: OWN }],
  }),
};
const BRUNO = {
  'bruno.json': '{}',
  'a.bru': 'post {\n  url: {{base}}/a\n}',
  'environments/dev.bru': `vars {\n  base: ${OWN}\n}`,
};
const PYTEST = { 'pytest.ini': `base_url = ${OWN}`, 'test_a.py': 'page.goto("/")' };
const HURL = { 'api/a.hurl': 'POST http://me:secret@localhost:3000/a' };

it.each<[string, string, Files]>([
  [
    'npx --no-update-notifier playwright test',
    'playwright.config.ts',
    playwright(undefined, 'webServer: {}'),
  ],
  [`BASE_URL={url} ${PLAYWRIGHT} >log 2>&1 || true`, 'playwright.config.ts', playwright()],
  ['pnpm playwright test', 'playwright.config.ts', FROM_VARIABLE],
  ['cd "e2e" && npm test', 'e2e/local.ts', IN_FOLDER],
  ['npm --prefix e2e run e2e -- --headed', 'e2e/local.ts', IN_FOLDER],
  [`${PLAYWRIGHT} --config=e2e/local.ts`, 'e2e/local.ts', IN_FOLDER],
  ['npx cypress run', 'a.cy.js', { 'a.cy.js': `cy.visit('${OWN}'); cy.get('a')` }],
  ['.venv/bin/python -m pytest', 'pytest.ini', PYTEST],
  ['npx newman run a.json --env-var other={url}', 'a.json', POSTMAN],
  ['npx @usebruno/cli@4 run --env dev', 'environments/dev.bru', BRUNO],
  ['hurl --test api/*.hurl', 'api/a.hurl', HURL],
])('refuses `%s` for the address in %s, unless that is allowed', async (client, path, files) => {
  writeProject(files);
  await expect(checkClient({ client }, [])).rejects.toThrow(`${OWN} (in ${path})`);
  expect(await checkClient({ client, recordPort: 3000 }, [])).toEqual([]);
  expect(await checkClient({ client }, ['127.0.0.1:3000'])).toEqual([]);
  expect(await checkClient({ client, recordPort: 8000 }, [])).toHaveLength(1);
});

it.each<[string, Files]>([
  [PLAYWRIGHT, playwright(`process.env.BASE_URL ?? '${OWN}'`)],
  [PLAYWRIGHT, playwright("'http://localhost:' + process.env.PORT")],
  [`export SITE=$BASE_URL; ${PLAYWRIGHT}`, FROM_VARIABLE],
  [`${PLAYWRIGHT} -c other.ts`, { ...playwright(), 'other.ts': 'export default {}' }],
  ['sh journey.sh', playwright()],
  ['npm test', { 'package.json': packageJson({ test: 'npm test' }) }],
  ['cypress run', { 'cypress.config.js': `x = { baseUrl: '${OWN}' }`, 'a.cy.js': "cy.visit('/')" }],
  ['pytest --base-url {url}', PYTEST],
  ['newman run a.json --env-var "base=$BASE_URL"', POSTMAN],
  ['bru run --env dev --env-var base={url}', BRUNO],
  ['HURL_host={url} hurl b.hurl', { ...HURL, 'b.hurl': 'POST {{host}}/a' }],
])('says nothing of `%s` (%#)', async (client, files) => {
  writeProject(files);
  expect(await checkClient({ client }, [])).toEqual([]);
});

it.each<[string, Files]>([
  [`./write-address && ${PLAYWRIGHT}`, playwright()],
  [
    PLAYWRIGHT,
    {
      ...playwright(),
      'tests/b.ts': "import a from '../lib'",
      'lib/index.ts': 'process.env.BASE_URL',
    },
  ],
  [
    PLAYWRIGHT,
    {
      ...playwright(),
      'tests/b.ts': "import a from '@/url'",
      'src/url.ts': 'process.env.BASE_URL',
    },
  ],
  ['cypress run', { 'a.cy.js': `cy.request('${OWN}'); cy.visit('/')` }],
  ['hurl --connect-to localhost:3000:localhost:{listen} api', HURL],
  ['hurl --variable host={url} api', { ...HURL, 'api/b.hurl': 'POST {{host}}/a' }],
])('only warns of `%s`, which may reach the test (%#)', async (client, files) => {
  writeProject(files);
  expect(await checkClient({ client }, [])).toEqual([expect.stringContaining(OWN)]);
});

it('lets a suite start a front end at a fixed address only while no server runs there', async () => {
  const server = createServer().listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const url = `http://localhost:${(server.address() as AddressInfo).port}`;
  writeProject({
    ...playwright(`'${url}'`, 'webServer: {}'),
    'vite.config.ts': 'proxy: process.env.BASE_URL',
  });
  await expect(checkClient({ client: PLAYWRIGHT }, [])).rejects.toThrow(url);
  await once(server.close(), 'close');
  expect(await checkClient({ client: PLAYWRIGHT }, [])).toEqual([expect.stringContaining(url)]);
});
