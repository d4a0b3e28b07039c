/** Editors accept the configurations that the commands accept, and mark those that they refuse. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import { OPTIONS, type OptionName, optionsWhere } from '../../model/options/table.ts';
import { configurationSchemaPath } from '../../servers/runtime/package-root.ts';
import { withChoices } from '../help/options-of-table.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { CONFIGURABLE, keyOf, keysOf } from './configuration-keys.ts';
import { renderConfigurationSchema } from './json-schema.ts';
import { readConfiguration, readLockTest, readLogSources } from './read-configuration.ts';
import { schemaMistakesIn } from './schema.fixture.ts';

useWorkingFolder();

const isRead = (yaml: string): boolean => {
  writeFileSync('redlock-chaos.yaml', yaml);
  try {
    readConfiguration(SCENARIOS);
    readLockTest(SCENARIOS);
    readLogSources();
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
};

const opinionsOn = (yaml: string) => ({
  reader: isRead(yaml),
  schema: schemaMistakesIn(yaml).length === 0,
});
const ACCEPTED = { reader: true, schema: true };
const REFUSED = { reader: false, schema: false };

it('is current: else `npm run docs`', () => {
  expect(readFileSync(configurationSchemaPath(), 'utf8')).toBe(renderConfigurationSchema());
});

/** Values for the options whose text has a syntax of its own. */
const SAMPLES: Partial<Record<OptionName, string>> = {
  env: 'A=1',
  accept: "'deploy: known'",
  header: "'Accept: text/html'",
  request: 'POST /orders',
  process: 'web=./web',
  lockOption: 'wait=1',
  health: '/health',
  redisVersion: '8.4',
  publishAddress: '127.0.0.1',
  shard: '1/2',
  oncePer: '1d',
  threshold: 'wait.max < 1s',
};

const sampleOf = (name: OptionName): string => {
  const { flags, parse } = withChoices(OPTIONS[name]);
  if (!flags.includes(' <') && !parse) return 'true';
  const ofForm = { integer: '2', time: '2s', choice: undefined, names: undefined }[
    parse?.form?.kind ?? 'choice'
  ];
  return SAMPLES[name] ?? ofForm ?? parse?.values?.at(-1) ?? 'text';
};

it.each(CONFIGURABLE)('agrees with the reader about %s', (name) => {
  const value = sampleOf(name);
  const other = value.replace('web=', 'worker=').replace('/orders', '/pay');
  for (const key of keysOf(name)) {
    expect(opinionsOn(`${key}: ${value}`)).toEqual(ACCEPTED);
    expect(opinionsOn(`${key}x: ${value}`)).toEqual(REFUSED);
    // The body of a reply may be a JSON list, which a schema cannot tell from a list of YAML.
    if (name === 'callAnswer') continue;
    expect(opinionsOn(`${key}:\n  - ${value}\n  - ${other}`)).toEqual(
      OPTIONS[name].repeats ? ACCEPTED : REFUSED,
    );
  }
});

it.each(optionsWhere(({ inFile }) => inFile === false))('has no key for %s', (name) => {
  expect(opinionsOn(`${keyOf(name)}: ${sampleOf(name)}`)).toEqual(REFUSED);
});

it.each([
  '',
  'ttl: 3000',
  'on: redis',
  'keep: true',
  'settle: 0',
  'setup: true',
  'report: { junit: junit.xml }',
  'report: [terminal, { html: report.html }]',
  'processes: { web: [node, a.js] }',
  'data: pg',
  'data: memcached -p {port}',
  'skip: clock-jump,long-outage',
  'only: all',
  'require: [recovery/killed-cache, holder-dies]',
  'scenario: [mine.yaml]\nskip: my-story',
  'lock: redlock,./mine.mjs',
  'for: 1h 30m',
  'command: [app, --port, {listen}]',
  'env:\n  PORT: {listen}\n  DEBUG: true\n  PATH:',
  'call-answer: {"status": "paid"}',
  'accept:\n  - deploy: known',
  'headers: { Accept: text/html, X-Count: 7 }',
  'processes: { web: ./web, worker: ./worker }',
  'server: { cache: "memcached -p {port}" }',
  'request: { send: POST /orders, body: { item: 7 }, headers: { A: b } }',
  'requests: { pay: POST /pay, import: { command: ./import.sh } }',
  'requests: { send: POST /messages, read: GET /messages }',
  'requests: [POST /cancel, { name: pay, send: POST /pay, refused-if: sold out }]',
  'sources: { billing: { kind: lock, enter: [GO, START], exit-if-held: END } }',
  'on: postgresql\nlock-test: { command: ./worker, on: redlock, ttl: 10s }',
])('accepts %j, as the reader does', (yaml) => {
  expect(opinionsOn(yaml)).toEqual(ACCEPTED);
});

it.each([
  '- on: single',
  'on: sentinell',
  'on: valkey',
  'jobs: many',
  'jobs: 1.5',
  'contenders: 201',
  'for: 30',
  'for: soon',
  'ttl: 0',
  'ttl: 10',
  'setup: ""',
  'data: postgress',
  'skip: nosuch',
  'skip: all',
  'only: recovery,nosuch',
  'scenario: failovr',
  'lock: redlok',
  'ttl:',
  'verbose: much',
  'setup: { run: ./migrate }',
  'skip: []',
  'processes:\n  web:\n    run: ./web',
  'request: /orders',
  'request: {}',
  'request: POST /a\nrequests: [POST /b]',
  'request: { send: POST /orders, bdy: { item: 7 } }',
  'request: { send: POST /orders, refusd-if: sold out }',
  'requests: [{ name: pay }]',
  'requests: [{ send: POST /pay, command: ./pay }]',
  'requests: [{ command: ./pay, body: x }]',
  'sources: { billing: { entr: GO } }',
  'sources: { billing: { exit: END } }',
  'lock-test: { on: single }',
  'lock-test: { command: ./worker, tll: 10s }',
])('refuses %j, as the reader does', (yaml) => {
  expect(opinionsOn(yaml)).toEqual(REFUSED);
});

it('reads a list as the words of a process', () => {
  writeFileSync('redlock-chaos.yaml', 'processes: { web: [node, my app.js] }');
  expect(readConfiguration(SCENARIOS).flags.process).toEqual({ web: "node 'my app.js'" });
});
