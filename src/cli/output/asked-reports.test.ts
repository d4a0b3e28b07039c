import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { RECORDED } from '../../report/recorded.fixture.ts';
import { storedRun } from '../stored-runs/stored-run.ts';
import { clearReportFiles, requestedReports, writeReports } from './asked-reports.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const at = (name: string): string => join(folder, name);
const moduleWith = (name: string, text: string): string => {
  writeFileSync(at(name), text);
  return at(name);
};

describe('reports that are asked for', () => {
  const written = async (...asked: string[]) => {
    const reports = await requestedReports(asked);
    clearReportFiles(reports);
    return writeReports(reports, { runs: [await storedRun(RECORDED)], skipped: [] });
  };

  it('are written each to its file, in the place of what was there', async () => {
    writeFileSync(at('runs.json'), 'of yesterday');
    expect(
      await written(`json=${at('runs.json')}`, `terminal=${at('new/folder/runs.txt')}`),
    ).toEqual([]);
    expect(JSON.parse(readFileSync(at('runs.json'), 'utf8'))).toMatchObject({
      runs: [{ scenario: 'clock-jump' }],
    });
    expect(readFileSync(at('new/folder/runs.txt'), 'utf8')).toMatch(
      /TIMELINE {2}lock:orders[\s\S]*Verdict {2}KNOWN UNSAFE/,
    );
  });

  it("leave alone what is behind a link: it may be the command's own output", async () => {
    writeFileSync(at('log'), 'before\n');
    symlinkSync(at('log'), at('link'));
    await written(`${moduleWith('line.mjs', 'export default () => "after\\n";')}=${at('link')}`);
    expect(readFileSync(at('link'), 'utf8')).toBe('before\nafter\n');
  });

  it('leave no part of a report that breaks off', async () => {
    const broken = moduleWith(
      'broken.mjs',
      'export default async function* () { yield "half"; throw new Error("ENOSPC"); }',
    );
    writeFileSync(at('summary'), 'before');
    symlinkSync(at('summary'), at('appended'));
    expect(await written(`${broken}=${at('cut.txt')}`, `${broken}=${at('appended')}`)).toEqual([
      4, 4,
    ]);
    expect(existsSync(at('cut.txt'))).toBe(false);
    expect(readFileSync(at('summary'), 'utf8')).toBe('before');
  });

  it('may be modules of their users, which give a text or its pieces', async () => {
    const whole = moduleWith(
      'whole.mjs',
      'export default async ({ runs }) => `${runs.length} ${runs[0].verdict}`;',
    );
    const pieces = moduleWith(
      'pieces.mjs',
      'export default async function* ({ runs, historyOf }) { for await (const bytes of historyOf(runs[0])) yield String(bytes); }',
    );
    await written(`${whole}=${at('whole.txt')}`, `${pieces}=${at('pieces.txt')}`);
    expect(readFileSync(at('whole.txt'), 'utf8')).toBe('1 violated');
    expect(readFileSync(at('pieces.txt'), 'utf8')).toBe(
      readFileSync(join(RECORDED, 'history.jsonl'), 'utf8'),
    );
  });

  it.each([
    ['throws', 'throw new Error("no")'],
    ['tells a number', 'return 7'],
  ])('do not keep others from being written where one %s', async (name, body) => {
    const bad = moduleWith(`${name}.mjs`, `export default () => { ${body} };`);
    expect(await written(`${bad}=${at('bad.txt')}`, `json=${at('good.json')}`)).toEqual([4]);
    expect(readFileSync(at('good.json'), 'utf8')).toContain('clock-jump');
  });

  it.each([
    [['jnuit=x.xml'], /there is no such report\. One of: terminal, json/],
    [['constructor=x'], /there is no such report/],
    [['json='], /not name=file/],
    [['=x'], /not name=file/],
    [['json=x', 'terminal=./x'], /another report goes to that file/],
    [['json', 'terminal'], /a JSON document is printed alone/],
    [['./nothing.mjs=x'], /there is no such file/],
    [[`${moduleWith('seven.mjs', 'export default 7;')}=x`], /its default export is not a function/],
    [[`json=${folder}`], /cannot be written: it is a folder/],
    [['json=/dev/null/x'], /cannot be written: a part of its path is a file/],
  ])('%s: refused in one line', async (requests, message) => {
    await expect(requestedReports(requests).then(clearReportFiles)).rejects.toMatchObject({
      exitCode: 64,
      sentence: expect.stringMatching(message),
    });
  });
});
