import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import type { Configuration } from './read-configuration.ts';
import { withConfiguration } from './with-configuration.ts';

useWorkingFolder();

const merged = (typed: Configuration['flags'], env: Record<string, string>) =>
  withConfiguration(
    { flags: typed, command: [] },
    { flags: { on: 'single', data: 'postgresql', env }, command: ['app', '--db={data.port}'] },
  );

it('keeps the placeholders of the file with their servers, and leaves typed ones alone', () => {
  const typed = { on: 'postgresql', data: 'redis', env: { CACHE: '{data}' } } as const;
  const { flags, command } = merged(typed, { QUEUE: '{host}:{port}', DB: '{data}', TAG: '{jobs}' });
  expect(flags.env).toEqual({
    QUEUE: '{data.host}:{data.port}',
    DB: '{server}',
    TAG: '{jobs}',
    CACHE: '{data}',
  });
  expect(command).toEqual(['app', '--db={port}']);
});

it('changes no placeholder while the servers keep their places', () => {
  expect(merged({ on: 'managed' }, { DB: '{data}' }).flags.env).toEqual({ DB: '{data}' });
});

it('refuses the exchange if a file of settings has such a placeholder', () => {
  writeFileSync('app.yml', 'db: {data}');
  expect(() => merged({ on: 'postgresql', data: 'redis' }, { CONFIG: '@app.yml' })).toThrow(
    '{data} in app.yml would lead to the wrong one',
  );
});
