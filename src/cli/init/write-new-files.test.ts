import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { writeNewFiles } from './write-new-files.ts';

useWorkingFolder();

it('leaves the folder as it was if one file cannot be written', () => {
  writeFileSync('mine', 'mine');
  const files = ['first', 'lock-test/second', 'mine'].map((path) => ({ path, content: 'new' }));
  expect(() => writeNewFiles(files)).toThrow('mine: cannot be written');
  expect(readdirSync('.')).toEqual(['mine']);
  expect(readFileSync('mine', 'utf8')).toBe('mine');
});
