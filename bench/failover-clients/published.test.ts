/** If a test here fails after a change to a program, measure that program's rows again. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  type RemedyQuestion,
  remedyWithoutSettings,
  settingsFor,
} from '../../src/model/clients/remedy.ts';
import { ROOT } from '../harness/product.ts';
import { storedIn } from '../harness/results.ts';
import { comparisonsOf, type DataResult, undeclaredHarms } from './data-results.ts';
import { type FullPoolResult, failsInFullPool } from './full-pool/results.ts';
import { withSettings } from './guide.ts';
import {
  failedChecks,
  type HealthyResult,
  healthyTrialsOf,
  outcomesOf,
} from './healthy/results.ts';
import { cellsOf, type Result } from './measure.ts';
import { withTables } from './page.ts';
import { isSound, measuredOf, renderMeasured } from './remedies.ts';
import { type Pair, readPairs, recoveryRowsOf, resultOf } from './rows.ts';

const pairs = readPairs();
const results = storedIn<Result>(join(import.meta.dirname, 'results.jsonl'));
const dataResults = storedIn<DataResult>(join(import.meta.dirname, 'data-results.jsonl'));
const healthyResults = storedIn<HealthyResult>(join(import.meta.dirname, 'healthy/results.jsonl'));
const fullPoolResults = storedIn<FullPoolResult>(
  join(import.meta.dirname, 'full-pool/results.jsonl'),
);
const evidence = { pairs, results, dataResults, healthyResults, fullPoolResults };
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

it("the product's remedies follow from the programs and the stored results", () => {
  expect(read('src/model/clients/measured.json')).toBe(renderMeasured(evidence));
});

it.each([
  ['bench/failover-clients/README.md', withTables],
  ['docs/results/failover-clients.md', withSettings],
])('%s follows from the programs and the stored results', (path, withResults) => {
  expect(read(path)).toBe(withResults(read(path), evidence));
});

it('the guide has the lines and the cost of each remedy that a report prints', () => {
  const guide = read('docs/results/failover-clients.md');
  for (const { lines, note } of pairs.flatMap((pair) => measuredOf(pair, evidence).settings)) {
    const [cost] = note.split('. ');
    expect(guide).toContain(lines.join('\n'));
    expect(guide).toContain(cost);
  }
});

it('each row has a result of its present code', () => {
  const unmeasured = recoveryRowsOf(pairs).filter((row) => !resultOf(row, results));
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

it('each remedy passes the checks on a healthy server, or its first sentence has the cost', () => {
  const failures = healthyTrialsOf(pairs).flatMap((trial) =>
    failedChecks(outcomesOf(trial, healthyResults), trial.proposal.declaredCosts).map(
      (check) => `${trial.row.name} ${check}`,
    ),
  );
  expect(failures).toEqual([]);
});

it('each remedy for a demoted database works in a full pool', () => {
  const rows = pairs.flatMap(({ proposals }) => proposals.map(({ row }) => row));
  const failing = rows.filter((row) => failsInFullPool(row, fullPoolResults));
  expect(failing.map(({ name }) => name)).toEqual([]);
});

it('settings that have not recovered in a full pool are no remedy for a demoted database', () => {
  const stuck = fullPoolResults.map((result) => ({
    ...result,
    recovery: { kind: 'stuck' } as const,
  }));
  const kinds = pairs
    .filter(({ setup }) => setup === 'mysql' || setup === 'postgresql')
    .flatMap((pair) => measuredOf(pair, { ...evidence, fullPoolResults: stuck }).settings)
    .flatMap(({ recovers }) => recovers);
  expect(kinds).toContain('frozen');
  expect(kinds).not.toContain('demoted');
});

it("each printed remedy names the oldest release of its client's own package", () => {
  const packageOf = (id: string) =>
    pairs.find(({ client }) => client.id === id)?.client.worker.package;
  const unnamed = pairs.filter((pair) =>
    measuredOf(pair, evidence).settings.some(
      ({ since }) => !Object.keys(since).map(packageOf).includes(pair.client.worker.package),
    ),
  );
  expect(unnamed.map(({ defaults }) => defaults.name)).toEqual([]);
});

it('a mode has settings only if its defaults have failed in some failover', () => {
  const nameOf = ({ client, mode }: Pair) => `${client.id}.${mode}`;
  const failing = pairs.filter(({ defaults }) =>
    Object.values(cellsOf(defaults, results)).some((cell) => !isSound(cell)),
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

it.each(['dataResults', 'healthyResults'])('settings without %s give no remedy', (part) => {
  const measured = pairs.map((pair) => measuredOf(pair, { ...evidence, [part]: [] }));
  expect(measured.flatMap(({ settings }) => settings)).toEqual([]);
});

it('settings are printed only for the kinds from which their oldest release has recovered', () => {
  const kindsWith = (known: readonly Result[]) =>
    pairs
      .filter(({ client }) => client.id === 'ioredis')
      .flatMap((pair) => measuredOf(pair, { ...evidence, results: known }).settings)
      .flatMap(({ recovers }) => recovers.filter((id) => /demoted|frozen|silent/.test(id)));
  expect(kindsWith(results)).toContain('silent');
  expect(kindsWith(results.filter(({ subject }) => !subject.includes('@')))).toEqual([]);
});

it('each remedy has a cell in which its lines have recovered, with the count right', () => {
  const unproved = pairs.flatMap((pair) =>
    measuredOf(pair, evidence).settings.flatMap(({ lines, recovers }) => {
      const proposal = pair.proposals.find(({ settings }) => settings.lines === lines);
      const cells = proposal && cellsOf(proposal.row, results);
      return recovers
        .filter((id) => cells?.[id]?.outcome !== 'recovered' || cells[id].miscount)
        .map((id) => `${proposal?.row.name} ${id}`);
    }),
  );
  expect(unproved).toEqual([]);
});

it('lines that begin with other lines mend all that those mend, so a report may print them alone', () => {
  for (const { settings } of pairs.map((pair) => measuredOf(pair, evidence))) {
    for (const { lines, recovers } of settings) {
      const fuller = settings.filter((other) =>
        lines.every((line, at) => line === other.lines[at]),
      );
      for (const other of fuller)
        expect(other.recovers).toEqual(expect.arrayContaining([...recovers]));
    }
  }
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
) => {
  const question = { client, setup, failover, need: 'reconnect' } as const;
  return settingsFor(question)[0] ?? remedyWithoutSettings(question);
};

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
