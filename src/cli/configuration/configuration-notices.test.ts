import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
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
  ['on: single # Größe', { on: 'sentinel' }, /^$/],
])('says what is lost of %j with %j', (text, flags, notice) => {
  writeFileSync('redlock-chaos.yaml', text, 'latin1');
  const configured = readConfiguration([]);
  const used = withConfiguration({ flags, command: [] }, configured);
  expect(configurationNotices('run', configured, used).join('\n')).toMatch(notice);
});
