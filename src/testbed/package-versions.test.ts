import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { pythonPackagesIn } from './package-versions.ts';
import { filesInFolder } from './project-files.ts';

const redisIn = (file: string, text: string) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, file), text);
  return pythonPackagesIn(filesInFolder(folder), [])('redis');
};

it.each([
  ['pyproject.toml', '[project]\ndependencies = ["redis==4.0.0"]'],
  ['pyproject.toml', "[project]\ndependencies = [\n  'flask', 'redis[hiredis] == 4.0.0',\n]"],
  ['pyproject.toml', '[project.optional-dependencies]\ncache = [\n  "redis==4.0.0",\n]'],
  ['uv.lock', 'version = 1\n\n[[package]]\nname = "redis"\nversion = "4.0.0"\n'],
  ['poetry.lock', '\ufeff[[package]]\r\nname = "Redis"\r\nversion = "4.0.0"\r\n'],
  ['requirements.txt', '# redis==3.0.0\nredis==4.0.0 ; python_version > "3"'],
])('reads the version that %s pins in %j', (file, text) => {
  expect(redisIn(file, text)).toEqual({ version: '4.0.0', file });
});

it('finds no version in a file that is not TOML', () => {
  expect(redisIn('pyproject.toml', 'dependencies = ["redis==4.0.0"')).toBeUndefined();
});
