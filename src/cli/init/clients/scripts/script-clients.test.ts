// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these texts are the code of projects
import { expect, it } from 'vitest';
import { useWorkingFolder } from '../../../working-folder.fixture.ts';
import { type Files, packageJson, writeProject } from '../../folder.fixture.ts';
import { projectPaths } from '../client-files.ts';
import { inProcessTestsNote } from '../in-process-tests.ts';
import { scriptClients } from './script-clients.ts';

useWorkingFolder();

const clientsIn = (files: Files) => {
  writeProject(files);
  return scriptClients(projectPaths());
};

const SENDS = 'fetch(process.env.BASE_URL);';
const IN_PROCESS = "import request from 'supertest'; import app from '../app'; request(app);";

const suite = (code: string, script = 'mocha e2e'): Files => ({
  'package.json': packageJson({ e2e: script }),
  'e2e/pay.test.js': code,
});

it.each<[string, Files]>([
  ['npm run e2e', { ...suite(SENDS), 'test/unit.js': IN_PROCESS }],
  [
    'npm run e2e',
    {
      ...suite(SENDS, 'vitest -c e2e.ts'),
      'e2e.ts': "include: ['e2e/**']",
      'test/unit.js': IN_PROCESS,
    },
  ],
  ['API_URL={url}/v1 npm run e2e', suite("fetch(process.env.API_URL ?? 'https://shop.io/v1')")],
  [
    'SHOP={url} npm run e2e',
    suite("const { SHOP = 'http://localhost:1' } = process.env; fetch(SHOP)"),
  ],
  [
    'APP_PORT={listen} npm run e2e',
    {
      ...suite("import { url } from '../where.js'; fetch(url)"),
      'where.ts': 'export const url = `http://localhost:${process.env.APP_PORT}`',
    },
  ],
  ['npm run e2e', { ...suite(SENDS, 'env-cmd jest'), '.env': 'A=1' }],
  [
    'npx env-cmd --no-override jest',
    { ...suite(SENDS, 'env-cmd jest'), '.env': 'BASE_URL=http://a' },
  ],
  [
    'API_URL={url} python3 -m pytest tests/e2e',
    {
      'tests/e2e/test_pay.py': 'import httpx',
      'tests/conftest.py': 'URL = os.getenv("API_URL", "http://localhost:8000")',
    },
  ],
  [
    'go test -count=1 -tags live ./e2e',
    {
      'e2e/pay_test.go':
        '//go:build live\nimport "net/http"\nu := os.Getenv("BASE_URL")\nif u == "" {\n u = "http://localhost:1"\n}',
    },
  ],
  [
    'URL={url} bash smoke.sh',
    { 'smoke.sh': 'URL="${URL:-http://localhost:1}"\ncurl "$URL/a" | jq .' },
  ],
])('proposes %s', (command, files) => {
  expect(clientsIn(files)).toMatchObject([{ command, changes: [] }]);
});

it.each<[string, Files]>([
  ['https://shop.io (e2e/pay', suite(`${SENDS} const staging = 'https://me:secret@shop.io';`)],
  [
    'localhost:4000 (seed.js)',
    { ...suite(SENDS, 'mocha -r seed.js e2e'), 'seed.js': "get('localhost:4000')" },
  ],
  [
    'shop.io (seed.js)',
    {
      ...suite(SENDS),
      'package.json': '{"scripts": {"e2e": "jest"}, "jest": {"globalSetup": "./seed.js"}}',
      'seed.js': "get('http://shop.io')",
    },
  ],
  ['from BILLING_URL', suite(`${SENDS} fetch(process.env.BILLING_URL)`)],
  ['from API_URL', suite(`${SENDS} fetch(process.env.API_URL)`)],
  [
    'from MAIL_HOST',
    { ...suite(`${SENDS} process.env.MAIL_HOST`), '.env': 'MAIL_HOST=mail.shop.io' },
  ],
  ['sets BASE_URL (package.json)', suite(SENDS, 'cross-env BASE_URL=$STAGING jest')],
  ['sets BASE_URL (e2e/pay', suite(`process.env.BASE_URL = other; ${SENDS}`)],
  ['override: true', suite(`dotenv.config({ override: true }); ${SENDS}`)],
  ['Leave BASE_URL out of .env', suite(SENDS, 'dotenv -o -- jest')],
  ['uses docker', suite(SENDS, 'docker compose up -d && jest')],
  ['uses @/settings', suite(`import a from '@/settings'; ${SENDS}`)],
  ['uses dropdb', { 'e2e.sh': 'if true; then dropdb shop; fi\ncurl $BASE_URL' }],
  ['shop.io', { 'e2e.sh': 'curl $BASE_URL\ncurl -d a shop.io/orders' }],
])('holds a script back because of "%s"', (change, files) => {
  expect(clientsIn(files)[0]?.changes.join()).toContain(change);
});

it.each<[string, Files]>([
  ['supertest', suite(`${IN_PROCESS} process.env.BASE_URL`)],
  ["Nest's", suite('request(app.getHttpServer())')],
  ["Django's", { 'shop/tests.py': 'from django.test import TestCase\nself.client.post("/")' }],
  ['`test_client`', { 'conftest.py': 'app.test_client()' }],
  ['httptest', { 'pay_test.go': 'httptest.NewRecorder()' }],
  ["Spring's", { 'src/test/PayTest.java': 'MockMvc mvc;' }],
])('takes no test with %s for a client, and says why', (tool, files) => {
  expect(clientsIn(files)).toEqual([]);
  expect(inProcessTestsNote(projectPaths())).toContain(`with ${tool}`);
});
