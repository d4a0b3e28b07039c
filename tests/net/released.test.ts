/**
 * Run folders that released versions wrote, one archive a release. Users keep their runs, so each
 * must be judged and drawn for good.
 */
// @module-tag full
import { createReadStream, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../src/judge/check-history.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { migratedResult } from '../../src/report/formats/migrate-results.ts';
import { renderHtml } from '../../src/report/html/html.ts';
import { isCustomLock } from '../../src/report/outcome/limits.ts';
import { verdictWord } from '../../src/report/outcome/verdict-in-words.ts';
import { reported } from '../../src/report/reported.fixture.ts';
import { renderTerminalReports } from '../../src/report/terminal/terminal.ts';
import { NET, pinPath } from './histories.ts';
import { pinOf } from './pin.ts';

const ARCHIVES = join(NET, 'released');
const EXTENSION = '.tar.gz';

interface StoredRun {
  readonly name: string;
  readonly history: Buffer;
  readonly result: RunResult;
}

const storedRuns = async (release: string): Promise<StoredRun[]> => {
  const files = new Map<string, Buffer>();
  const archive = createReadStream(join(ARCHIVES, release + EXTENSION));
  for await (const entry of archive.pipe(createGunzip()).pipe(extract())) {
    files.set(join(entry.header.name), await buffer(entry));
  }
  return [...files].flatMap(([path, history]) => {
    const result = files.get(join(dirname(path), 'result.json'));
    if (basename(path) !== 'history.jsonl' || !result) return [];
    return [{ name: dirname(path), history, result: JSON.parse(result.toString()) as RunResult }];
  });
};

const releases = readdirSync(ARCHIVES).flatMap((file) =>
  file.endsWith(EXTENSION) ? [basename(file, EXTENSION)] : [],
);

/** The releases gave these runs a wrong verdict. Only their pins say how they must be judged. */
const CORRECTED = [
  // In both, an instance has quit and left its key, which then kept every other instance out.
  '0103-0939-recovery-quorum-lost-.-singleton-old-439a',
  '0103-0939-recovery-rolling-restart-.-singleton-old-439a',
  // No instance had a connection to the server that went silent, so its pass had no witness.
  '0104-2058-recovery-silent-data-python-shop.py-908e',
  // The lock reported a loss while it still had its key, which only one experiment looked for.
  '0108-1651-pause-holder-node-lock-test-redlock.mjs-using-1',
];

describe.each(releases)('the runs of release %s', async (release) => {
  const runs = await storedRuns(release);

  it.each(runs)(
    '$name is judged as it was then, and explained as pinned',
    async ({ name, history, result }) => {
      const judged = await checkHistory(Readable.from([history]));
      await expect(pinOf(judged)).toMatchFileSnapshot(pinPath(`released/${release}/${name}`));
      if (CORRECTED.includes(name)) return;
      const { verdict, exitCode, asExpected } = result;
      expect(judged).toMatchObject({ verdict, exitCode, asExpected });
      expect(judged.checks.map(({ name, verdict }) => [name, verdict])).toEqual(
        result.checks.map(({ name, verdict }) => [name, verdict]),
      );
    },
  );

  it.for(runs)('$name is drawn in the terminal and on the page', async ({ history, result }) => {
    const stored = reported({
      runs: [migratedResult(result) as RunResult],
      skipped: [],
      historyOf: () => Readable.from([history]),
    });
    const terminal = await text(
      renderTerminalReports({ ...stored, display: { ...stored.display, verbose: true } }),
    );
    const page = await text(renderHtml(stored));
    // A trial of the data shows its queries in place of a timeline of the instances.
    if (!result.checks.some(({ name }) => name === 'data')) {
      expect(terminal).toMatch(/^ *c1(\/\d+)? +\S/m);
      expect(page).toMatch(/<figure class="(picture|work-drawing)">/);
    }
    expect(terminal).toContain(verdictWord(result));
    // The page of a custom lock has its problems in place of the verdict.
    if (!isCustomLock(result)) expect(page).toContain(verdictWord(result));
    if (result.exitCode !== 0) expect(page).toMatch(/<header data-exit-code="[1-9]/);
    for (const report of [terminal, page.replace(/<(script|style)>[\s\S]*?<\/\1>/g, '')]) {
      expect(report).not.toMatch(/undefined|NaN|\[object /);
    }
  });
});
