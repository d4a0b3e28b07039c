/** Which files `init` makes for Compose. This needs the real Compose, but no engine. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { lookForCompose } from '../../servers/runtime/stack/compose-program.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { writeProject } from './folder.fixture.ts';
import { readComposeProject } from './read-compose-project.ts';

useWorkingFolder();

const writeService = (settings: string): void =>
  writeProject({
    'compose.yaml': `services: { web: { image: shop, ${settings} } }`,
    '.env.example': 'COMPOSE_PROJECT_NAME=other\nSHOP_TOKEN=example',
    'app.env.example': 'MODE=example',
    'missing.env.example.mysql': '',
  });

const envFiles = (): string[] =>
  readdirSync('.')
    .filter((name) => name.endsWith('.env'))
    .sort();

describe.runIf(lookForCompose())('the examples of a compose project', () => {
  it.each([
    ['hostname: $SHOP_TOKEN', []],
    ['hostname: $SHOP_TOKEN, env_file: app.env', ['app.env']],
    ['env_file: .env', ['.env']],
    ['env_file: [{ path: app.env, required: false }]', []],
    [`hostname: "\${SHOP_TOKEN:?}", env_file: app.env`, ['.env', 'app.env']],
  ])('are copied only as far as Compose refuses %s', (settings, copied) => {
    writeService(settings);
    readComposeProject('compose.yaml');
    expect(envFiles()).toEqual(copied);
  });

  it('replace no file', () => {
    writeService(`hostname: "\${SHOP_TOKEN:?}"`);
    writeProject({ '.env': 'MINE=1' });
    expect(() => readComposeProject('compose.yaml')).toThrow('SHOP_TOKEN');
    expect(readFileSync('.env', 'utf8')).toBe('MINE=1');
  });

  it('are not copied if that does not help', () => {
    writeService('env_file: [app.env, missing.env]');
    expect(() => readComposeProject('compose.yaml')).toThrow('missing.env does not exist');
    expect(envFiles()).toEqual([]);
  });
});
