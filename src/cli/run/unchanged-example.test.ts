import { appendFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { starterFile } from '../../servers/runtime/package-root.ts';
import { isUnchangedExample } from './unchanged-example.ts';

it('takes only the unchanged files, with their own commands, for an example', () => {
  const start = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => {
    process.chdir(start);
    rmSync(folder, { recursive: true });
  });
  process.chdir(folder);
  const commands = ['python shop.py', 'python shop.py migrate'];
  expect(isUnchangedExample(commands)).toBe(false);
  cpSync(starterFile('checkout', ''), '.', { recursive: true });
  expect(isUnchangedExample(commands)).toBe(true);
  expect(isUnchangedExample([...commands, 'python manage.py migrate'])).toBe(false);
  appendFileSync('shop.py', 'import payments');
  expect(isUnchangedExample(commands)).toBe(false);
});
