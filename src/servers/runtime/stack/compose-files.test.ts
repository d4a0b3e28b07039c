import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { filesToMerge } from './compose-files.ts';

const OVERRIDE = { 'compose.override.yml': '' };
const LISTED = { ...OVERRIDE, '.env': 'COMPOSE_FILE=compose.yml:dev.yml' };

it.each([
  ['a file alone', 'compose.yml', {}, {}, 'compose.yml'],
  ['its override', 'compose.yml', OVERRIDE, {}, 'compose.yml compose.override.yml'],
  [
    'an override with another default name',
    'docker-compose.yaml',
    OVERRIDE,
    {},
    'docker-compose.yaml compose.override.yml',
  ],
  ['no override for another name', 'test.yml', OVERRIDE, {}, 'test.yml'],
  [
    'only the named files, if there are several',
    'compose.yml ci.yml',
    LISTED,
    {},
    'compose.yml ci.yml',
  ],
  ['COMPOSE_FILE of .env', 'compose.yml', LISTED, {}, 'compose.yml dev.yml'],
  [
    'COMPOSE_FILE of the environment first',
    'compose.yml',
    LISTED,
    { COMPOSE_FILE: './compose.yml:ci.yml' },
    'compose.yml ci.yml',
  ],
  ['no COMPOSE_FILE that is about other files', 'test.yml', LISTED, {}, 'test.yml'],
])('reads %s', (_, named, files, environment, merged) => {
  const folder = mkdtempSync(join(tmpdir(), 'compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const paths = (names: string): string[] => names.split(' ').map((name) => join(folder, name));
  expect(filesToMerge(paths(named), environment)).toEqual(paths(merged));
});
