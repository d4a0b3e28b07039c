import { expect, it } from 'vitest';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { sourcesOf } from './load-lock.ts';
import { wordsOfRoles } from './role-options.ts';

const process = { worker: 'node worker.js', web: 'node web.js' };
const sourceOf = (flags: Partial<RunFlags>, ...command: string[]) =>
  sourcesOf(withDefaults(flags), command)[0];

it('sends the requests to web, wherever it is named', () => {
  const source = sourceOf({ on: 'single', process, request: ['POST /orders'] });
  expect(source && wordsOfRoles(source)).toEqual([
    ...['--process', 'web=node web.js'],
    ...['--process', 'worker=node worker.js'],
  ]);
});

it.each<[Partial<RunFlags>, string[], string]>([
  [{ process }, [], 'which request should the test of web and worker send?'],
  [{ process, load: 'curl' }, [], 'web and worker are tested by their data'],
  [{ process }, ['node', 'app.js'], 'a command is named beside the processes'],
  [{ service: ['web'] }, [], '--service web: of which compose file?'],
  [{ service: ['web'], servers: ['compose.yaml'] }, ['app'], '--service tests containers'],
  [{ servers: ['compose.yaml'], env: { CACHE: '{folder}' } }, [], 'no container can see'],
  [{ servers: ['compose.yaml'], data: 'mysql' }, [], 'the compose file has its own servers'],
])('refuses %j with %j', (flags, command, message) => {
  expect(() => sourceOf(flags, ...command)).toThrow(message);
});
