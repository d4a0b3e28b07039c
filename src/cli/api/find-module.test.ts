import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { callerOf, findModule } from './find-module.ts';

const project = mkdtempSync(join(tmpdir(), 'rlc-test-'));
const testFile = join(project, 'tests', 'orders.test.ts');

beforeAll(() => {
  mkdirSync(join(project, 'tests'));
  for (const file of ['lock.mjs', 'tests/lock.mjs', 'other.mjs']) {
    writeFileSync(join(project, file), '');
  }
  vi.spyOn(process, 'cwd').mockReturnValue(project);
});

afterAll(() => {
  vi.restoreAllMocks();
  rmSync(project, { recursive: true });
});

it('finds a module beside the test, and else in the working folder', () => {
  expect(findModule('./lock.mjs', testFile)).toBe(join(project, 'tests', 'lock.mjs'));
  expect(findModule('./other.mjs', testFile)).toBe(join(project, 'other.mjs'));
  expect(findModule('lock.mjs', undefined)).toBe(join(project, 'lock.mjs'));
  expect(findModule(pathToFileURL(testFile), undefined)).toBe(testFile);
});

it('names both places where there is none', () => {
  expect(() => findModule('./none.mjs', testFile)).toThrow(
    `there is no lock at ${join(project, 'tests', 'none.mjs')}, nor at ${join(project, 'none.mjs')}`,
  );
});

it('knows the file that called a function', () => {
  const called = (): string | undefined => callerOf(called);
  expect(called()).toBe(import.meta.filename);
});
