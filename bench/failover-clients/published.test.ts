/** If a test here fails after a change to a program, measure that program's rows again. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type RemedyQuestion, remedyFor } from '../../src/model/clients/remedy.ts';
import { ROOT } from '../harness/product.ts';
import { storedIn } from '../harness/results.ts';
import { comparisonsOf, type DataResult, undeclaredHarms } from './data-results.ts';
import type { Result } from './measure.ts';
import { withTables } from './page.ts';
import { isSound, measuredOf, renderMeasured } from './remedies.ts';
import { type Pair, readPairs, resultOf, rowsOf } from './rows.ts';

const pairs = readPairs();
const results = storedIn<Result>(join(import.meta.dirname, 'results.jsonl'));
const dataResults = storedIn<DataResult>(join(import.meta.dirname, 'data-results.jsonl'));
const evidence = { pairs, results, dataResults };
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

it("the product's remedies follow from the programs and the stored results", () => {
  expect(read('src/model/clients/measured.json')).toBe(renderMeasured(evidence));
});

it("the guide's tables follow from the programs and the stored results", () => {
  const guide = read('docs/results/failover-clients.md');
  expect(guide).toBe(withTables(guide, evidence));
});

it('each row has a result of its present code', () => {
  const unmeasured = pairs.flatMap(rowsOf).filter((row) => !resultOf(row, results));
  expect(unmeasured.map(({ name }) => name)).toEqual([]);
});

it.each(
  comparisonsOf(pairs, dataResults).map(
    (comparison) =>
      [comparison.pair.client.id, comparison.pair.mode, comparison.role, comparison] as const,
  ),
)(
  '%s, %s, %s: the note declares each harm that the settings add',
  (_id, _mode, _role, comparison) => {
    expect(comparison.defaults).toBeDefined();
    expect(comparison.settings !== undefined).toBe(comparison.proposal !== undefined);
    expect(undeclaredHarms(comparison)).toEqual([]);
  },
);

it('a mode has settings only if its defaults have failed in some failover', () => {
  const nameOf = ({ client, mode }: Pair) => `${client.id}.${mode}`;
  const failing = pairs.filter(({ defaults }) =>
    Object.values(resultOf(defaults, results)?.cells ?? {}).some((cell) => !isSound(cell)),
  );
  const withSettings = pairs.filter(({ proposals }) => proposals.length > 0);
  expect(new Set(withSettings.map(nameOf))).toEqual(new Set(failing.map(nameOf)));
});

it('results of other code give no remedy', () => {
  const outdated = results.map((result) => ({ ...result, digest: 'other' }));
  const measured = pairs.map((pair) => measuredOf(pair, { ...evidence, results: outdated }));
  expect(
    measured.flatMap(({ failovers, settings }) => [...Object.keys(failovers), ...settings]),
  ).toEqual([]);
});

it('settings without a data check give no remedy', () => {
  const measured = pairs.map((pair) => measuredOf(pair, { ...evidence, dataResults: [] }));
  expect(measured.flatMap(({ settings }) => settings)).toEqual([]);
});

it('each remedy has a cell in which its lines have recovered, with the count right', () => {
  const unproved = pairs.flatMap((pair) =>
    measuredOf(pair, evidence).settings.flatMap(({ lines, recovers }) => {
      const proposal = pair.proposals.find(({ settings }) => settings.lines === lines);
      const cells = proposal && resultOf(proposal.row, results)?.cells;
      return recovers
        .filter((id) => cells?.[id]?.outcome !== 'recovered' || cells[id].miscount)
        .map((id) => `${proposal?.row.name} ${id}`);
    }),
  );
  expect(unproved).toEqual([]);
});

it('each line of the settings fits a report of 80 columns', () => {
  const lines = pairs.flatMap(({ proposals }) =>
    proposals.flatMap(({ settings }) => settings.lines),
  );
  expect(lines.filter((line) => line.length > 68)).toEqual([]);
});

const remedyOf = (
  client: RemedyQuestion['client'],
  setup: string,
  failover: RemedyQuestion['failover'],
) => remedyFor({ client, setup, failover, need: 'reconnect', forms: ['code'] });

it('a remedy has the lines of its setup, and only for a failover that needs them', () => {
  expect(remedyOf('ioredis', 'cluster', 'frozen')).toMatchObject({
    kind: 'settings',
    lines: expect.arrayContaining([expect.stringContaining('new Cluster')]),
  });
  expect(remedyOf('ioredis', 'cluster', 'killed')).toEqual({
    kind: 'defaults-recover',
    version: expect.any(String),
  });
  expect(remedyOf('go-redis', 'managed', 'frozen')).toMatchObject({ kind: 'defaults-recover' });
  expect(remedyOf('ioredis', 'cluster', 'demoted')).toEqual({ kind: 'unmeasured' });
  expect(remedyOf('celery', 'cluster', 'killed')).toEqual({ kind: 'unmeasured' });
});
