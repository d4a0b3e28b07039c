import { mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { withOptionsOfRun, withStoredOptions } from './replay-options.ts';

useWorkingFolder();
afterEach(() => vi.unstubAllEnvs());

type Flags = Partial<RunFlags>;

const STORY = {
  workload: { contenders: 2, ttl: 1_000, hold: [1, 2], think: [1, 2], retry: [1, 2] },
  steps: [],
  expect: { kind: 'any' },
};
const RECIPE = {
  recipe: 1,
  infra: 'local',
  seed: 'a',
  lock: 'single',
  lockOptions: {},
  scenario: {
    name: 'mine',
    sentence: 'One.',
    story: 'Two.',
    sources: [],
    locks: ['single'],
    stories: { single: STORY },
  },
};

const writeRun = (content: object): string => {
  mkdirSync('run', { recursive: true });
  writeFileSync('run/run.json', JSON.stringify(content));
  return JSON.stringify(content);
};

/** Stores a run of a command with these options, and returns the text of its `run.json`. */
const store = (flags: Flags, configured: Flags = {}): string =>
  writeRun({
    ...RECIPE,
    options: withStoredOptions(withDefaults(flags), configured).storedOptions,
  });

const replay = (typed: Flags = {}, configured: Flags = {}): Flags =>
  withOptionsOfRun('run', typed, configured);

it.each<Flags>([
  { env: { PYTHONPATH: '.', BROKER: 'redis://{host}:{port}/0' } },
  { stack: ['compose.yml', 'test.yml'] },
  { server: ['mongod --port {port}'], setup: './init', env: { URL: 'mongodb://{server}' } },
  { on: 'mysql' as never, env: { MODE: 'test' } },
])('repeats a run of %j without further options', (flags) => {
  store(flags);
  expect(replay()).toEqual(flags);
});

it('lets typed options replace the stored ones', () => {
  store({ stack: ['compose.yml'], env: { MODE: 'bug', DEBUG: '1' } });
  expect(replay({ stack: ['fixed.yml'], env: { MODE: 'fixed' } })).toEqual({
    stack: ['fixed.yml'],
    env: { MODE: 'fixed', DEBUG: '1' },
  });
});

it('stores nothing that the configuration file has, so that a replay sees an edit of it', () => {
  const configured = { stack: ['compose.yml'], env: { MODE: 'bug' } };
  store(configured, configured);
  expect(replay()).toEqual({});
});

it('stores only those variables that differ from the configuration file', () => {
  store({ env: { MODE: 'bug', DEBUG: '1' } }, { env: { MODE: 'bug', DEBUG: '0' } });
  expect(replay()).toEqual({ env: { DEBUG: '1' } });
});

it('stores only the name of a variable that was passed on, and passes it on again', () => {
  vi.stubEnv('SHOP_USER', 'alice');
  expect(store({ env: { SHOP_USER: 'alice' } })).not.toContain('alice');
  vi.stubEnv('SHOP_USER', 'bob');
  expect(replay().env).toEqual({ SHOP_USER: 'bob' });
  vi.stubEnv('SHOP_USER', undefined);
  expect(replay).toThrow('this run needs SHOP_USER');
});

it('asks for a typed secret, and does not take another value of that name from the shell', () => {
  vi.stubEnv('DATABASE_URL', 'postgres://production');
  expect(store({ env: { DATABASE_URL: 'postgres://app:tea@{server}' } })).not.toContain('tea');
  expect(replay).toThrow(
    expect.objectContaining({ exitCode: 64, hint: expect.stringContaining('--env DATABASE_URL') }),
  );
  expect(replay({ env: { DATABASE_URL: 'a' } }).env).toEqual({ DATABASE_URL: 'a' });
  expect(replay({}, { env: { DATABASE_URL: 'b' } }).env).toEqual({ DATABASE_URL: 'b' });
});

it('leaves the options alone for a run of an earlier release', () => {
  writeRun(RECIPE);
  expect(replay({ env: { A: 'b' } })).toEqual({ env: { A: 'b' } });
});
