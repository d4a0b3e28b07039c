import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { composePath } from '../servers/runtime/package-root.ts';
import { parseProject } from '../servers/runtime/stack/project.ts';
import { projectSettings, secretsAmong, settingsInProject } from './project-secrets.ts';
import { useWorkingFolder } from './working-folder.fixture.ts';

useWorkingFolder();

const write = (files: Readonly<Record<string, string>>): void => {
  for (const [path, text] of Object.entries({ '.git': '', ...files })) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
};

const valuesOf = (settings: Parameters<typeof secretsAmong>[0], written = ''): string[] =>
  [...new Set(secretsAmong(settings, written).map(([, value]) => value))].sort();

it('reads the env files of a monorepo, but no template and none outside of it', () => {
  write({
    '.env': 'API_KEY=outside',
    'repo/.git': '',
    'repo/.env': 'export API_KEY="of-the-root" # comment',
    'repo/api/.env/pyvenv.cfg': '',
    'repo/api/.env.local': 'API_KEY=of-the-folder',
    'repo/api/.env.example': 'API_KEY=of-a-template',
    'repo/api/config/web.env': 'API_KEY=of-a-subfolder',
    'repo/api/node_modules/x/.env': 'API_KEY=of-a-library',
  });
  expect(valuesOf(projectSettings(resolve('repo/api'), {}))).toEqual([
    'of-a-subfolder',
    'of-the-folder',
    'of-the-root',
  ]);
});

it('reads the secrets in settings files, but no words and no references', () => {
  write({
    'secrets.json': '{"apiKey":"0f-json","key":"orders1"}',
    'config/secrets.yml': 'secret_key_base: 0f-yaml # comment\ntoken: $TOKEN_2',
    'config/locales/de.yml': 'password: Passwort',
    'src/main/resources/application.properties': 'spring.mail.password=0f-properties',
  });
  expect(valuesOf(projectSettings(resolve(), {}))).toEqual(['0f-json', '0f-properties', '0f-yaml']);
});

it('leaves ordinary values readable, and a password that is also a name', () => {
  const settings = Object.entries({
    PORT: '3000',
    NODE_ENV: 'development',
    NEXTAUTH_URL: 'http://localhost:3000',
    DB_PASSWORD_FILE: '/run/secrets/db',
    DB_USER: 'wordpress',
    DB_PASSWORD: 'wordpress',
    DATABASE_URL: 'mysql://wordpress:wordpress@db/blog',
    CACHE_PASSWORD: 'bookshop',
  });
  expect(valuesOf(settings, '["python","bookshop.py"]')).toEqual([]);
});

it('finds the secrets in each place of a compose file', () => {
  write({ 'password.txt': 'of-a-file\n', 'compose.yaml': 'labels: [a=$PAY_TOKEN]' });
  vi.stubEnv('PAY_TOKEN', 'interpolated');
  onTestFinished(() => void vi.unstubAllEnvs());
  const project = parseProject(['compose.yaml'], {
    name: 'shop',
    services: {
      web: {
        environment: { MAIL: 'smtp://ann:in-a-url@mail', OPTS: '-Xmx1g -Ddb.password=in-options' },
        build: { args: { NPM_TOKEN: 'of-a-$$build' } },
      },
      cache: {
        command: ['redis-server', '--requirepass', 'in-a-command', '--appendonly', 'yes'],
        healthcheck: { test: ['CMD-SHELL', 'redis-cli -a "in a check" ping'] },
      },
      db: { command: 'mongod --auth --keyFile /etc/key' },
    },
    secrets: { db: { file: 'password.txt' } },
  });
  expect(valuesOf(settingsInProject(project))).toEqual([
    'in a check',
    'in-a-command',
    'in-options',
    'interpolated',
    'of-a-$build',
    'of-a-file',
    'smtp://ann:in-a-url@mail',
  ]);
});

it('finds only what the user has added to our own compose file', () => {
  const ours = readFileSync(composePath(), 'utf8');
  write({ 'servers.yml': ours.replace('GOMAXPROCS: "1"', '$&, LICENSE_KEY: swordfish') });
  expect(valuesOf(projectSettings(resolve(), { topologyFile: 'servers.yml' }))).toEqual([
    'swordfish',
  ]);
});
