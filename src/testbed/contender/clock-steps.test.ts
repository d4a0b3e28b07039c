import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  controlsFileVariable,
  createControls,
  setProcessControl,
} from '../../servers/runtime/preload.ts';

const PROGRAM = `
const today = new Date();
console.log(JSON.stringify({
  clocks: [Date.now(), today.getTime(), Date.parse(Date())],
  others: [new Date(5).getTime(), new Date(2026, 0).getMonth(), today instanceof Date, Date.UTC(1970, 0)],
}));`;

it('steps every way to ask for the time, and nothing else', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  try {
    const file = join(folder, 'controls');
    createControls(file);
    setProcessControl(file, 'clock', -3_600_000);
    const words = ['--import', new URL('clock-steps.ts', import.meta.url).href, '--eval', PROGRAM];
    const { clocks, others } = JSON.parse(
      String(
        execFileSync(process.execPath, words, {
          env: { ...process.env, ...controlsFileVariable(file) },
        }),
      ),
    ) as { clocks: number[]; others: unknown[] };
    const behind = clocks.map((time) => Math.round((Date.now() - time) / 60_000));
    expect(behind).toEqual([60, 60, 60]);
    expect(others).toEqual([5, 0, true, 0]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
