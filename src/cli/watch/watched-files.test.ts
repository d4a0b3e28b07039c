import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { filesToWatch, watchFiles } from './watched-files.ts';

useWorkingFolder();

it('are the program and its configuration, and others of its language around them', () => {
  for (const file of ['worker.py', 'redlock-chaos.yaml', 'mine.yaml']) writeFileSync(file, '');
  expect(
    filesToWatch(
      { scenario: ['failover', './mine.yaml'] },
      ['python', 'worker.py', '--fast'],
      process.cwd(),
    ),
  ).toEqual({
    named: ['worker.py', 'mine.yaml', 'redlock-chaos.yaml'].map((file) => resolve(file)),
    folders: [process.cwd()],
    endings: ['.py'],
  });
});

it('are not what the program writes', () => {
  for (const file of ['worker.py', 'worker.log']) writeFileSync(file, '');
  expect(
    filesToWatch({}, ['python', 'worker.py', '--log', 'worker.log'], process.cwd()).named,
  ).toEqual([resolve('worker.py')]);
});

it.each([['python -m shop.worker --log worker.log'], ['go run .']])(
  'are all sources where the command names none: %s',
  (command) => {
    writeFileSync('worker.log', '');
    const { named, folders, endings } = filesToWatch({}, command.split(' '), process.cwd());
    expect({ named, folders }).toEqual({ named: [], folders: [process.cwd()] });
    expect(endings).toEqual(expect.arrayContaining(['.py', '.go', '.java']));
  },
);

it('are found elsewhere too, and a module may import TypeScript', () => {
  mkdirSync('shop');
  mkdirSync('locks');
  writeFileSync(join('locks', 'lock.mjs'), '');
  const { folders, endings } = filesToWatch(
    { lock: [join('..', 'locks', 'lock.mjs')] },
    [],
    resolve('shop'),
  );
  expect(folders).toEqual([resolve('locks')]);
  expect(endings).toEqual(expect.arrayContaining(['.mjs', '.ts']));
});

it('do not count in ignored folders, nor if the program wrote them; several saves at once are one change', async () => {
  for (const folder of ['lib', 'node_modules', '.redlock-chaos']) mkdirSync(folder);
  for (const file of ['worker.py', 'lib/lock.py']) writeFileSync(file, '');
  const changes: (readonly string[])[] = [];
  let onChange = (): void => {};
  await using watched = watchFiles(
    filesToWatch({}, ['python', 'worker.py'], process.cwd()),
    (files) => {
      changes.push(files);
      onChange();
    },
    (error) => {
      throw error;
    },
  );
  await watched.ready;
  mkdirSync('out');
  for (const file of ['node_modules/other.py', '.redlock-chaos/copy.py', 'worker.log']) {
    writeFileSync(file, 'x');
  }
  const changed = new Promise<void>((resolve) => {
    onChange = resolve;
  });
  // As many editors save.
  writeFileSync('lib/lock.py.new', 'x');
  renameSync('lib/lock.py.new', 'lib/lock.py');
  writeFileSync('worker.py', 'x');
  await changed;
  expect(changes).toHaveLength(1);
  expect([resolve('lib/lock.py'), resolve('worker.py')]).toEqual(
    expect.arrayContaining([...(changes[0] ?? [])]),
  );
});
