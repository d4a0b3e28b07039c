/**
 * Times `test` with an invariant, with an older build and with this one in turn, and prints the
 * ratios. It needs a `python` that has redis and psycopg, and the machine to itself.
 *
 *     npx tsx bench/data.ts OLD/dist/bin/redlock-chaos.js [--whole] [SCRIPT...]
 *
 * Without a script, it times the whole test of the shop of `init checkout`, as it is written and
 * mended. A script is a shell file that runs `redlock-chaos test` on an application of yours, in
 * the script's folder. It is interrupted at its first bug, unless `--whole` is given.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { env, ROOT } from './harness/product.ts';

interface Timing {
  /** Seconds until the first bug was reported. Undefined if there was none. */
  readonly bug: number | undefined;
  /** Seconds until the command ended. Undefined if it was interrupted. */
  readonly whole: number | undefined;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { whole: { type: 'boolean' } },
});
const [oldBuild, ...scripts] = positionals;
if (oldBuild === undefined) throw new Error('name the redlock-chaos.js of the older build');
const scratch = mkdtempSync(join(tmpdir(), 'bench-data-'));

/** Makes a folder in which the command `redlock-chaos` is this build. */
const folderWith = (build: string, name: string): string => {
  const folder = join(scratch, name);
  mkdirSync(folder);
  const command = `#!/bin/sh\nexec '${process.execPath}' '${resolve(build)}' "$@"\n`;
  writeFileSync(join(folder, 'redlock-chaos'), command, { mode: 0o755 });
  return folder;
};

const time = async (script: string, commands: string, isWhole: boolean): Promise<Timing> => {
  const began = performance.now();
  const seconds = (): number => (performance.now() - began) / 1_000;
  const child = spawn('sh', [script], {
    cwd: dirname(script),
    env: { ...env, PATH: `${commands}${delimiter}${env.PATH}` },
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: true,
  });
  let bug: number | undefined;
  child.stderr.on('data', (text) => {
    if (bug !== undefined || !/^Bug after /m.test(String(text))) return;
    bug = seconds();
    if (!isWhole && child.pid) process.kill(-child.pid, 'SIGINT');
  });
  await once(child, 'close');
  return { bug, whole: isWhole || bug === undefined ? seconds() : undefined };
};

/** The starter's own options use `--request`, which older builds lack, and skip the lock's test. */
const SHOP_OPTIONS = `command: python shop.py
on: single
data: postgresql
setup: python shop.py migrate
env:
  PORT: "{listen}"
load: curl -s -X POST http://127.0.0.1:{listen}/buy
verify-sql: select units + (select count(*) from orders) = 1000 from stock
`;

const shopScript = (name: string, edit: (source: string) => string): string => {
  const folder = join(scratch, name);
  cpSync(join(ROOT, 'starters', 'checkout'), folder, { recursive: true });
  writeFileSync(join(folder, 'shop.py'), edit(readFileSync(join(folder, 'shop.py'), 'utf8')));
  writeFileSync(join(folder, 'redlock-chaos.yaml'), SHOP_OPTIONS);
  writeFileSync(join(folder, name), 'redlock-chaos test --infra local\n');
  return join(folder, name);
};

const inWords = (what: string, older: number | undefined, newer: number | undefined): string[] => {
  if (newer === undefined) return [];
  const before = older === undefined ? 'none' : `${older.toFixed(0)} s`;
  const ratio = older === undefined ? '' : `, ratio ${(newer / older).toFixed(2)}`;
  return [`${what}: ${before}, now ${newer.toFixed(0)} s${ratio}`];
};

try {
  const older = folderWith(oldBuild, 'older');
  const newer = folderWith(join(ROOT, 'dist', 'bin', 'redlock-chaos.js'), 'newer');
  const subjects =
    scripts.length > 0
      ? scripts.map((script) => resolve(script))
      : [
          shopScript('plain-lock', (source) => source),
          shopScript('for-update', (source) =>
            source.replace(`'tea'").fetchone`, `'tea' FOR UPDATE").fetchone`),
          ),
        ];
  const isWhole = values.whole === true || scripts.length === 0;
  for (const script of subjects) {
    const before = await time(script, older, isWhole);
    const now = await time(script, newer, isWhole);
    const results = [
      ...inWords('first bug', before.bug, now.bug),
      ...inWords('whole test', before.whole, now.whole),
      ...(before.bug === undefined && now.bug !== undefined
        ? [`the older build ended after ${before.whole?.toFixed(0)} s`]
        : []),
    ];
    console.log(`${script}\n  ${results.join('\n  ')}`);
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
