import { expect, it } from 'vitest';
import { filesInFolder } from '../../../../testbed/project-files.ts';
import { hasReadableTraces } from './language.ts';

it.each([
  ['venv/bin/python3 app.py', ['tools/seed.go'], true],
  ['npm start', ['package.json'], true],
  ['php artisan serve', ['package.json', 'app/User.php'], false],
  ['./server', [], false],
])('tells whether a trace of `%s` can be read', (command, paths, expected) => {
  const files = { ...filesInFolder('/app'), list: () => paths };
  expect(hasReadableTraces(command.split(' '), files)).toBe(expected);
});
