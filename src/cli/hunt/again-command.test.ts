import { afterEach, expect, it, vi } from 'vitest';
import type { ServiceOptions } from '../../model/service.ts';
import type { Subject } from '../../search/story-runner.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { withStoredOptions } from '../stored-runs/replay-options.ts';
import { againCommand } from './again-command.ts';

afterEach(() => vi.unstubAllEnvs());

const commandFor = (flags: Partial<RunFlags>, service: ServiceOptions = {}): string => {
  const source = { kind: 'program', command: ['python', 'app.py'], service };
  const subject = { workload: { name: 'app', program: { source } }, topology: 'single' };
  return againCommand(
    { file: 'find.yaml', folder: 'runs/1' },
    subject as unknown as Subject,
    withStoredOptions(withDefaults(flags)),
  );
};

it('runs the scenario file with the options of the hunt', () => {
  vi.stubEnv('TOKEN', 'tea');
  const env = { URL: 'redis://{server}', TOKEN: 'tea' };
  expect(commandFor({ env }, { load: 'curl x', enter: ['a', 'b'], startTimeout: 2_000 })).toBe(
    "npx redlock-chaos run ./find.yaml --on single --env 'URL=redis://{server}' --env TOKEN --load 'curl x' --start-timeout 2s --enter a --enter b -- python app.py",
  );
});

it('names MariaDB as the user did, without the variables that it implies', () => {
  expect(commandFor({ data: 'mysql' })).toBe(
    'npx redlock-chaos run ./find.yaml --on mysql -- python app.py',
  );
});

it.each<[Partial<RunFlags>, ServiceOptions]>([
  [{ env: { API_KEY: 'tea' } }, {}],
  [{ setup: 'psql postgres://app:tea@db/app' }, {}],
  [{}, { load: "curl -H 'Authorization: Bearer tea' localhost" }],
  [{}, { requests: [{ name: 'a', http: { method: 'POST', path: '/', body: 'tea' } }] }],
  [{}, { load: './a', verifySerial: true }],
])('replays the stored run in place of printing %j and %j', (flags, service) => {
  expect(commandFor(flags, service)).toBe('npx redlock-chaos run --replay runs/1');
});
