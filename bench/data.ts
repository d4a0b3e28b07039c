/**
 * Times `test` with an invariant on `init checkout`: with a race, as it is written, and mended.
 * Usage: npx tsx bench/data.ts, with a `python` that has redis and psycopg.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from './harness/product.ts';

const STARTER = join(ROOT, 'starters', 'checkout');
const FORMS: Readonly<Record<string, (source: string) => string>> = {
  'release before commit': (source) =>
    source.replace(/with (locks\.lock\(.*?\)), (.*):/, 'with $2, $1:'),
  'plain lock': (source) => source,
  'FOR UPDATE': (source) => source.replace(`'tea'").fetchone`, `'tea' FOR UPDATE").fetchone`),
};

for (const [form, edit] of Object.entries(FORMS)) {
  const cwd = mkdtempSync(join(tmpdir(), 'checkout-'));
  try {
    cpSync(STARTER, cwd, { recursive: true });
    writeFileSync(join(cwd, 'shop.py'), edit(readFileSync(join(STARTER, 'shop.py'), 'utf8')));
    const start = performance.now();
    const { status, stderr } = spawnSync(
      process.execPath,
      [join(ROOT, 'dist/bin/redlock-chaos.js'), 'test', '--infra', 'local'],
      {
        cwd,
        encoding: 'utf8',
      },
    );
    console.log(
      `${form}: exit ${status} after ${Math.round((performance.now() - start) / 1_000)} s. ${/^Bug after .*/m.exec(stderr)?.[0] ?? ''}`,
    );
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
