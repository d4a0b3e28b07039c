import { expect, it } from 'vitest';
import { instancesOf, roleOf, wordsOfCommand } from './roles.ts';

const withRoles = (...names: string[]) => ({
  kind: 'program',
  roles: names.map((name) => ({ name })),
});

it('gives each role two instances', () => {
  const source = withRoles('web', 'worker');
  expect(instancesOf(source).map((name) => `${name} ${roleOf(source, name)?.name}`)).toEqual([
    'c1 web',
    'c2 web',
    'c3 worker',
    'c4 worker',
  ]);
  expect(instancesOf({ kind: 'program' })).toEqual(['c1', 'c2']);
});

it('gives every contender of a scenario the only role', () => {
  expect(roleOf(withRoles('worker'), 'c5')?.name).toBe('worker');
});

it.each([
  ['gunicorn shop --bind :$PORT', 'exec gunicorn shop --bind :$PORT'],
  ['migrate && serve', 'migrate && serve'],
  ['QUEUE=mail rake jobs', 'exec env QUEUE=mail rake jobs'],
  ['exec serve', 'exec serve'],
])('starts `%s` as `%s`', (command, script) => {
  expect(wordsOfCommand(command)).toEqual(['sh', '-c', script]);
});
