import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { type Configuration, readConfiguration } from './read-configuration.ts';
import { withConfiguration } from './with-configuration.ts';

useWorkingFolder();

const read = (): Configuration => readConfiguration(SCENARIOS);

const YAML = `# our nightly job
on: sentinel
command: python worker.py
skip: [latency, late-release]
accept: { pause-holder: jobs are idempotent }
env: { MODE: test }
seed: 007
ttl: 3000
work: 30s
verbose: TRUE
json: False
sources: { billing: { enter: GO } }
keep: true
report: [terminal, junit=junit.xml]
`;

it('has the options of `run`, as a command line would give them', () => {
  expect(read()).toEqual({ flags: {}, command: [] });
  writeFileSync('redlock-chaos.yaml', YAML);
  expect(read()).toEqual({
    command: ['python', 'worker.py'],
    flags: {
      on: 'sentinel',
      skip: ['latency', 'late-release'],
      accept: { 'pause-holder': 'jobs are idempotent' },
      env: { MODE: 'test' },
      seed: '007',
      ttl: 3_000,
      work: 30_000,
      verbose: true,
      keep: true,
      report: ['terminal', 'junit=junit.xml'],
    },
  });
});

it.each([
  [
    'env:\n  PORT: {listen} # free\n  HOSTS: ["a"]\n  EMPTY: ""',
    { flags: { env: { PORT: '{listen}', HOSTS: '["a"]', EMPTY: '' } } },
  ],
  ['command: [app, --port, {listen}]', { command: ['app', '--port', '{listen}'] }],
  [
    'call-answer: {"status": "paid", "n": 1}',
    { flags: { callAnswer: '{"status": "paid", "n": 1}' } },
  ],
  ...['\n  PATH:', `\n  PATH: \${PATH}`, ' [PATH=$PATH]', ' {PATH}'].map(
    (form): [string, object] => [`env:${form}`, { flags: { env: { PATH: process.env['PATH'] } } }],
  ),
])('reads %j as it is meant', (text, configuration) => {
  writeFileSync('redlock-chaos.yaml', text);
  expect(read()).toMatchObject(configuration);
});

it.each([
  'env:\n  URL: {work}/v1',
  'command: [app, --port={listen}]',
  'env:\n  A:\n    b: c',
  'call-answer:\n  status: paid',
])('asks for quotes in %j', (text) => {
  writeFileSync('redlock-chaos.yaml', text);
  expect(read).toThrow(
    expect.objectContaining({ sentence: expect.stringMatching(/line \d.* in quotes/) }),
  );
});

it('may end in .yml, unless both files exist', () => {
  writeFileSync('redlock-chaos.yml', 'jobs: 2');
  expect(read().flags).toEqual({ jobs: 2 });
  writeFileSync('redlock-chaos.yaml', '');
  expect(read).toThrow('both exist');
});

it('may stand in package.json, but not in both', () => {
  writeFileSync(
    'package.json',
    JSON.stringify({
      name: 'shop',
      'redlock-chaos': { command: ['sh', '-c', 'x y'], jobs: 2, yes: true },
    }),
  );
  expect(read()).toEqual({ command: ['sh', '-c', 'x y'], flags: { jobs: 2, yes: true } });
  writeFileSync('redlock-chaos.yaml', 'jobs: 2\n');
  expect(read).toThrow(
    /^redlock-chaos\.yaml and the key redlock-chaos in package\.json both have options/,
  );
});

it.each([
  ['jobs: 1\nsceanrio: all', 'line 2: there is no option "sceanrio". Did you mean scenario?'],
  ['on: sentinell', /^line 1: --on sentinell: not known\. One of: single, sentinel/],
  ['\nscenario: failovr', /^line 2: no scenario is called "failovr"\. Did you mean failover\?/],
  ['skip: failovr', /^line 1: no scenario is called "failovr"/],
  ['require: [demotd]', /^line 1: no scenario is called "demotd"\. Did you mean demoted\?/],
  ['lock: [redlock, singel]', /^line 1: no lock is called "singel"\. Did you mean single\?/],
  ['on: [single, sentinel]', 'line 1: --on: it takes one value, not 2'],
  ['ttl: soon', /^line 1: --ttl soon: not a length of time/],
  ['shard: [1/2, 2/2]', 'line 1: --shard: it takes one value, not 2'],
  ['ttl:', 'line 1: --ttl: it has no value'],
  ['verbose: much', 'line 1: --verbose much: neither true nor false'],
  ['replay: last', 'line 1: --replay is for the command line alone'],
  ["command: sh -c 'x y'", /^line 1: command: quotes are not read here/],
])('%j is refused with its place', (text, message) => {
  writeFileSync('redlock-chaos.yaml', text);
  const sentence =
    typeof message === 'string'
      ? `redlock-chaos.yaml, ${message}`
      : expect.stringMatching(message.source.replace('^', '^redlock-chaos\\.yaml, '));
  expect(read).toThrow(expect.objectContaining({ exitCode: 64, sentence }));
});

it('leaves out a scenario of its own that the command line skips', () => {
  writeFileSync('redlock-chaos.yaml', 'scenario: [baseline, latency]');
  expect(
    withConfiguration({ flags: { skip: ['latency'] }, command: [] }, read()).flags.scenario,
  ).toEqual(['baseline']);
});

it('gives way to the command line', () => {
  writeFileSync('redlock-chaos.yaml', YAML);
  const { flags, command } = withConfiguration(
    { flags: { scenario: ['latency'], ttl: 1_000, lock: ['redlock'] }, command: [] },
    read(),
  );
  expect({ ...flags, command }).toMatchObject({
    scenario: ['latency'],
    skip: ['late-release'],
    ttl: 1_000,
    lock: ['redlock'],
    command: [],
  });
  expect(flags).not.toHaveProperty('on');
  expect(withConfiguration({ flags: {}, command: ['./mine'] }, read())).toMatchObject({
    flags: { on: 'sentinel' },
    command: ['./mine'],
  });
  expect(
    withConfiguration({ flags: { replay: 'last' }, command: [] }, read(), () => undefined),
  ).toEqual({
    flags: { replay: 'last', env: { MODE: 'test' } },
    command: [],
  });
});

it('merges variables, headers, accepted failures and the options of a lock by name', () => {
  const merged = (typed: Configuration['flags'], isRepeat = false) =>
    withConfiguration(
      { flags: typed, command: [] },
      {
        flags: {
          env: { A: '0', B: '2' },
          header: { Authorization: 'token', Accept: 'text/html' },
          accept: { deploy: 'known' },
          lockOption: { wait: '1' },
          process: { web: './web', worker: './worker' },
        },
        command: [],
      },
      isRepeat ? () => undefined : undefined,
    ).flags;
  expect(merged({ env: { A: '1' } }).env).toEqual({ A: '1', B: '2' });
  expect(merged({ env: { A: '1' } }, true)).toEqual({ env: { A: '1', B: '2' } });
  expect(merged({ header: ['accept: */*'] }).header).toEqual({
    Authorization: 'token',
    accept: '*/*',
  });
  expect(merged({ accept: { latency: 'slow' } }).accept).toEqual({
    deploy: 'known',
    latency: 'slow',
  });
  expect(merged({ lockOption: { drift: '2' } }).lockOption).toEqual({ wait: '1', drift: '2' });
  // Another lock may lack the configured options, and typed processes say what to test.
  expect(merged({ lock: ['single'], lockOption: { drift: '2' } }).lockOption).toEqual({
    drift: '2',
  });
  expect(merged({ process: { worker: './other' } }).process).toEqual({ worker: './other' });
});

it('leaves out configured servers where the command line names others', () => {
  const server = ['127.0.0.1:4222'];
  const ownRedis = ['redis://127.0.0.1:6379'];
  const merged = (typed: Configuration['flags'], configured: Configuration['flags']) =>
    withConfiguration({ flags: typed, command: ['./mine'] }, { flags: configured, command: [] })
      .flags;
  expect(merged({ server }, { on: 'sentinel' })).toEqual({ server });
  expect(merged({ server }, { infra: 'external', ownRedis })).toEqual({ server });
  expect(merged({ on: 'sentinel' }, { server })).toEqual({ on: 'sentinel' });
  expect(merged({ infra: 'external', ownRedis }, { server })).toEqual({
    infra: 'external',
    ownRedis,
  });
  expect(merged({ lock: ['redlock'] }, { server })).toEqual({ lock: ['redlock'] });
  expect(merged({ lock: ['./lock.mjs'] }, { server })).toEqual({ lock: ['./lock.mjs'], server });
});

it('names the servers of a repeated run only where it needs them', () => {
  const server = ['127.0.0.1:4222'];
  const repeated = (option: 'ownRedis' | 'server' | undefined) =>
    withConfiguration(
      { flags: { replay: 'last' }, command: [] },
      { flags: { server }, command: [] },
      () => option,
    ).flags;
  expect(repeated('server')).toEqual({ replay: 'last', server });
  expect(repeated('ownRedis')).toEqual({ replay: 'last' });
  expect(repeated(undefined)).toEqual({ replay: 'last' });
});

it('reads the options that name servers', () => {
  writeFileSync('redlock-chaos.yaml', 'stack: a.yml\nown-redis: redis://h\ntopology-file: b.yml\n');
  expect(read().flags).toEqual({
    stack: ['a.yml'],
    ownRedis: ['redis://h'],
    topologyFile: 'b.yml',
  });
});

it.each(['local', 'auto'] as const)('keeps the command of a server with --infra %s', (infra) => {
  const flags = { server: ['mongod --port {port}'], setup: './seed' };
  const merged = withConfiguration({ flags: { infra }, command: [] }, { flags, command: ['./a'] });
  expect(merged.flags).toEqual({ ...flags, infra });
});
