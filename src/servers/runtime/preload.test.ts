import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  controlsEnvironment,
  createControls,
  ownPreload,
  preloadLibrary,
  setProcessControl,
} from './preload.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe.each(['amd64', 'arm64'])('the preload library for %s', (architecture) => {
  const library = readFileSync(preloadLibrary(architecture, 'this test'));

  it('is compiled from its source: if not, run `npm run build:native`', () => {
    const digest = createHash('sha256');
    for (const name of ['preload.c', 'build.sh']) {
      digest.update(readFileSync(new URL(`../../../native/${name}`, import.meta.url)));
    }
    expect(library.includes(digest.digest().subarray(0, 20))).toBe(true);
  });

  it('asks for no C library, and no version of one', () => {
    expect(library.toString('latin1')).not.toMatch(/libc\.|GLIBC_/);
  });
});

it('is refused for another architecture', () => {
  expect(() => preloadLibrary('s390x', 'the image redis:7')).toThrow(
    /^the image redis:7 is for s390x, and .* made for amd64 and arm64$/,
  );
});

it.runIf(process.platform === 'linux')('steps the clock of a program of this machine', () => {
  const file = join(folder, 'knobs');
  createControls(file);
  setProcessControl(file, 'clock', -3_600_000);
  const before = Date.now();
  const time =
    1_000 *
    Number(
      execFileSync('date', ['+%s'], {
        env: { ...process.env, ...controlsEnvironment(ownPreload(), file) },
      }),
    );
  expect(time).toBeGreaterThan(before - 3_602_000);
  expect(time).toBeLessThan(before - 3_000_000);
});

it('sets one process control without changing the other', () => {
  const file = join(folder, 'knobs');
  createControls(file);
  setProcessControl(file, 'clock', -3_000);
  setProcessControl(file, 'fdatasync', 500);
  createControls(file); // a restart finds it as it is
  const bytes = readFileSync(file);
  expect([bytes.length, bytes.readBigInt64LE(0), bytes.readBigInt64LE(8)]).toEqual([
    16,
    -3_000_000_000n,
    500_000_000n,
  ]);
});
