/** JSON reports and baselines that released versions wrote. Each must open whole, for good. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { baselineIn } from '../../src/cli/baseline/use-baseline.ts';
import { asDocument } from '../../src/cli/stored-runs/read-document.ts';
import { answerOf } from '../../src/report/answer/answer.ts';
import { renderJson } from '../../src/report/formats/json.ts';
import { NET, pinPath } from './histories.ts';

const REPORTS = join(NET, 'released', 'reports');
const names = readdirSync(REPORTS).flatMap((file) => /^(.*)\.json\.gz$/.exec(file)?.[1] ?? []);

const storedReport = (name: string) =>
  JSON.parse(gunzipSync(readFileSync(join(REPORTS, `${name}.json.gz`))).toString());

const opened = (name: string) => asDocument(storedReport(name), name);

describe.each(names)('the report %s', (name) => {
  it('has the pinned exit code and problems', async () => {
    const { exitCode, headline, problems } = answerOf(await opened(name));
    const lines = [
      `exit code ${exitCode}, stored ${storedReport(name).answer?.exitCode ?? 'none'}`,
      headline,
      ...problems.map(({ state, harm, id }) => `${state} ${harm} ${id}`),
    ];
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(pinPath(`released/reports/${name}`));
  });

  it('keeps its runs and findings, also when it is written and read again', async () => {
    const stored = storedReport(name);
    const written = JSON.parse(renderJson(await opened(name)));
    const again = JSON.parse(renderJson(await asDocument(written, name)));
    const outline = ({ runs, findings = [] }: typeof stored) => [
      runs.map(({ folder, verdict, outcome }: Record<string, unknown>) => [
        folder,
        verdict,
        outcome,
      ]),
      findings.map(({ id }: { id: string }) => id),
    ];
    expect(outline(written)).toEqual(outline(stored));
    expect(again).toEqual(written);
  });
});

const baselineOf = (release: string) =>
  baselineIn(join(NET, 'released', 'baselines', `${release}.yaml`));

it.each([
  ['eb8dcb9', 'eb8dcb9-runs', 'race-8f5e'],
  ['6078dd2', '6078dd2-accepted-bug', 'fault-4f50'],
])('the baseline of %s still accepts its finding', async (release, name, id) => {
  const stored = storedReport(name);
  for (const occurrence of stored.test.data.occurrences) delete occurrence.accepted;
  delete stored.test.baseline;
  const results = await asDocument(stored, name);
  expect(answerOf(results).exitCode).toBe(1);
  const { exitCode, problems } = answerOf({ ...results, baseline: baselineOf(release) });
  expect([exitCode, problems[0]?.id, problems[0]?.state]).toEqual([0, id, 'accepted']);
});

it('a baseline of problems still has its entries, and accepts the problems of its report', async () => {
  const { baseline, ...stored } = storedReport('6c41a57-redlock-with-baseline');
  const results = await asDocument(stored, 'report');
  const { problems } = answerOf({ ...results, baseline: baselineOf('6c41a57') });
  expect(problems.filter(({ state }) => state === 'accepted').length).toBeGreaterThan(0);
  expect(baselineOf('6c41a57')?.entries).toEqual(baseline.entries);
});

it('a baseline of scenarios still accepts their failures, and no others', async () => {
  const { runs } = await opened('c67d909-runs');
  const baseline = baselineOf('34338f3');
  const exitCodeOf = (...scenarios: string[]): number =>
    answerOf({
      runs: runs
        .filter(({ scenario }) => scenarios.includes(scenario))
        .map((run) => ({ ...run, lock: 'python3 worker.py' })),
      skipped: [],
      baseline,
    }).exitCode;
  expect(exitCodeOf('pause-holder', 'long-work')).toBe(0);
  expect(exitCodeOf('pause-holder', 'cut-off-holder')).toBe(1);
});
