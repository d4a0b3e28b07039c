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
  [{ process }, [], 'the test of web and worker needs a request to send'],
  [
    { process, load: 'curl' },
    [],
    'web and worker can be tested together only by checking their data',
  ],
  [{ process }, ['node', 'app.js'], '--process cannot be combined with a command'],
  [{ service: ['web'] }, [], '--service web needs a compose file'],
  [{ service: ['web'], stack: ['compose.yaml'] }, ['app'], '--service tests containers'],
  [{ stack: ['compose.yaml'], env: { CACHE: '{folder}' } }, [], 'no container can see'],
  [{ stack: ['compose.yaml'], data: 'mysql' }, [], 'the compose file has its own servers'],
])('refuses %j with %j', (flags, command, message) => {
  expect(() => sourceOf(flags, ...command)).toThrow(message);
});
