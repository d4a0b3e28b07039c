import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { composeComplaint } from './env-files.ts';

it.each([
  [['.env.example', '.env.example.mysql'], /^Make it with `cp \S+\.env\.example \S+\.env`\.$/],
  [['env-sample-a', 'env-sample-b'], /env-sample-a \S+` or `cp \S+env-sample-b/],
  [['config.example'], /^Create it/],
])('says how to make a missing env_file from %j', (names, hint) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of names) writeFileSync(join(folder, name), '');
  const error = composeComplaint(['compose.yml'], `env file ${folder}/.env not found: stat`);
  expect(error.message).toMatch(/its env_file \S+\.env does not exist$/);
  expect(error.hint).toMatch(hint);
});

it.each([
  [
    'failed to read .env: line 3: unterminated quoted value "s3cret\nmore s3cret\n',
    'Compose cannot read .env: unterminated quoted value',
  ],
  [
    'failed to read app.env: line 2: unexpected character "/" in variable name "s3cret/"',
    'Compose cannot read app.env: line 2: unexpected character',
  ],
  [
    'failed to read .env: Invalid template: "$s3cret"',
    'Compose cannot read .env: Invalid template',
  ],
  [
    'invalid interpolation format for services.web.environment.KEY.\nYou may need to escape any $ with another $.\ns3cret$',
    'invalid interpolation format for services.web.environment.KEY',
  ],
])('leaves out the value in %j', (output, message) => {
  expect(composeComplaint(['compose.yml'], output).message).toBe(`--stack compose.yml: ${message}`);
});
