/** Runs a test of shop.mjs with the given settings. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { pathOf } from '../service.fixture.ts';

const SHOP = pathOf('own-database/shop.mjs');
export const MIGRATE = `node ${SHOP} migrate`;
export const SERVERS = ['--on', 'single', '--data', 'postgresql'];
export const PRODUCTION = ['--env', 'NODE_ENV=production'];
export const ORDER = ['--request', 'POST /orders'];
export const NO_GUARD = { REDLOCK_CHAOS_GUARD: 'off' };

export const wordsOf = (options: string[]): string[] => [
  'test',
  '--infra',
  'local',
  '--yes',
  ...options,
  '--',
  'node',
  SHOP,
];

export const testShop = async (settings: object, options: string[], variables = {}, files = {}) => {
  using command = new RunningCommand(
    wordsOf(options),
    { REDLOCK_CHAOS_PROGRESS: '', ...variables },
    { 'settings.json': JSON.stringify(settings), ...files },
  );
  const { code, stdout, stderr } = await command.finished;
  return { code, said: `${stdout}${stderr}`.replace(/\s+/g, ' ') };
};

export const temporaryFolder = () => {
  const path = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true }) };
};
