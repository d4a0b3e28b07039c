import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { configurationNotices } from './configuration-notices.ts';
import { type Configuration, readConfiguration } from './read-configuration.ts';
import { withConfiguration } from './with-configuration.ts';

useWorkingFolder();

it.each<[string, Configuration['flags'], RegExp]>([
  ['server: localhost:1\nyes: true', { infra: 'local' }, /^Left out `server` and `yes` /],
  ['command: ./a\non: single', { lock: ['redlock'] }, /^Left out `command` and `on` /],
  ['races-only: true', {}, /`races-only` .* `run` does not read/],
  ['# Größe\ncommand: ./größe', {}, /line 2 is not in UTF-8/],
  ['on: single\ndata: postgresql', { on: 'postgresql' }, /^Left out `data` .* --on postgresql /],
  ['on: postgresql\ndata: redis', { on: 'managed' }, /^Left out `data` /],
  ['data: postgresql', { on: 'postgresql' }, /^$/],
  ['on: single\ndata: postgresql', { on: 'managed' }, /^$/],
  ['scenario: failover,deploy', { skip: ['deploy'] }, /^Left out deploy of `scenario` /],
  ['skip: failover,deploy', { scenario: ['deploy'] }, /^Left out deploy of `skip` /],
  ['skip: failover', { skip: ['deploy'] }, /^$/],
  [
    'on: single\ndata: postgresql',
    { on: 'postgresql', data: 'redis' },
    /^--on and --data exchange .* {server} still means Redis, and {data} PostgreSQL.$/,
  ],
  ['on: single # Größe', { on: 'sentinel' }, /^$/],
])('says what is lost of %j with %j', (text, flags, notice) => {
  writeFileSync('redlock-chaos.yaml', text, 'latin1');
  const configured = readConfiguration(SCENARIOS);
  const used = withConfiguration({ flags, command: [] }, configured);
  expect(configurationNotices('run', configured, used, flags).join('\n')).toMatch(notice);
});
