import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Accepted } from '../../judge/baseline/baseline.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { readBaseline, readFindings, writeBaseline, writeFindings } from './baseline-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const saved = (content: string | Buffer, name = 'known.yaml'): string => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};

const ENTRY: Accepted = {
  scenario: 'failover',
  lock: 'redlock',
  accepts: ['unavailable', 'violated:release'],
  reason: 'nobody waits',
  date: '2026-12-21',
};
const CLEAN = `- scenario: failover
  lock: redlock
  accepts: [unavailable, 'violated:release']
  reason: nobody waits
  date: 2026-12-21
`;

describe('a file as people save it is read like a clean one', () => {
  it.each([
    ['clean', CLEAN],
    ['with a mark at its beginning', `\ufeff${CLEAN}`],
    ['with line ends of Windows', CLEAN.replaceAll('\n', '\r\n')],
    ['from PowerShell', Buffer.from(`\ufeff${CLEAN}`.replaceAll('\n', '\r\n'), 'utf16le')],
    [
      'with capital letters',
      CLEAN.replace('scenario', 'Scenario')
        .replace('unavailable', 'Unavailable')
        .replace('reason', 'REASON'),
    ],
    ['with a date of another form', CLEAN.replace('2026-12-21', '21.12.2026')],
    ['with words in a row', CLEAN.replace(/\[.*\]/, 'unavailable, violated:release')],
    ['as JSON', JSON.stringify([ENTRY])],
    ['as JSON with tabs', JSON.stringify([ENTRY], null, '\t')],
    ['with one entry and no dash', CLEAN.replace('- ', '  ')],
  ])('%s', (_, content) => expect(readBaseline(saved(content))).toEqual({ entries: [ENTRY] }));

  it('an empty one accepts nothing', () =>
    expect(readBaseline(saved('# nothing yet\n'))).toEqual({ entries: [] }));
});

describe('a mistake is reported in one line', () => {
  it.each([
    [CLEAN.replace('lock: redlock', ''), /known\.yaml, entry 1: lock: .*Such as: \{ scenario/],
    // Without it the entry would be about every kind of servers.
    [
      CLEAN.replace('  reason', '  topolgy: single\n  reason'),
      /entry 1: the entry: Unrecognized key: "topolgy"/,
    ],
    [
      CLEAN.replace('unavailable', 'unavailible'),
      /entry 1: accepts: "unavailible": not known\. Write holds, violated/,
    ],
    [
      CLEAN.replace('unavailable', 'holds'),
      /a lock that holds has no failure to accept\. Remove the entry/,
    ],
    [
      CLEAN.replace('2026-12-21', '3/4/2026'),
      /date: "3\/4\/2026" is ambiguous, or cannot be read as a date\. Write it as 2026-12-21/,
    ],
    [
      CLEAN.replace('nobody waits', 'known: see above'),
      /known\.yaml: Nested mappings .*line 4, column/,
    ],
    [`${CLEAN}- knownScenarios: all`, /known\.yaml: knownScenarios: .*Remove knownScenarios/],
    ['just text', /known\.yaml, entry 1: the entry: /],
  ])('%#', (content, message) => {
    expect(() => readBaseline(saved(content))).toThrow(
      expect.objectContaining({ exitCode: 64, sentence: expect.stringMatching(message) }),
    );
  });
});

describe('written again', () => {
  const knownScenarios = ['baseline', 'failover'];
  const next: Accepted = { ...ENTRY, lock: 'single', reason: '' };

  it("it keeps the user's comments", () => {
    const file = saved(
      `# ask the payments people\n${CLEAN.replace('  reason', '  # see the runbook\n  reason')}`,
    );
    const [before] = readBaseline(file).entries;
    const after = { ...ENTRY, accepts: ['unavailable'], date: '2027-01-01' };
    writeBaseline(file, [{ before: before as Accepted, after }, { after: next }], knownScenarios);
    expect(readFileSync(file, 'utf8')).toMatch(
      /^# ask the payments people\n[\s\S]*# see the runbook\n {2}reason: nobody waits/,
    );
    expect(readBaseline(file)).toEqual({ entries: [after, next], knownScenarios });
    writeBaseline(file, [{ before: after }, { before: next, after: next }], knownScenarios);
    expect(readBaseline(file)).toEqual({ entries: [next], knownScenarios });
  });

  it('it finds entries that were added below the record of scenarios', () => {
    const file = saved(`- knownScenarios: [baseline]\n${CLEAN}`);
    const after = { ...ENTRY, accepts: ['unavailable'] };
    writeBaseline(file, [{ before: ENTRY, after }], knownScenarios);
    expect(readBaseline(file)).toEqual({ entries: [after], knownScenarios });
  });

  it('a new file has a header, and the format of its extension', () => {
    for (const name of ['new/known.yaml', 'new/known.json']) {
      const file = join(folder, name);
      writeBaseline(file, [{ after: ENTRY }], knownScenarios);
      expect(readBaseline(file)).toEqual({ entries: [ENTRY], knownScenarios });
    }
    expect(readFileSync(join(folder, 'new/known.yaml'), 'utf8')).toMatch(
      /^# Accepted failures of these locks\.\n/,
    );
    expect(JSON.parse(readFileSync(join(folder, 'new/known.json'), 'utf8'))).toEqual([
      ENTRY,
      { knownScenarios },
    ]);
  });
});

describe('the entries of test', () => {
  const WRITTEN =
    '\uFEFF- Finding: RACE-7F3A # mine\r\n  Routes: pay with itself\r\n  Columns: orders.state\r\n';
  const FINDING = {
    finding: 'race-7f3a',
    title: '',
    routes: ['pay with itself'],
    columns: ['orders.state'],
    reason: '',
    date: '',
  };

  it('share a file with those of run, and each update keeps the others and the comments', () => {
    const file = saved(WRITTEN + CLEAN);
    const after = { ...FINDING, routes: ['pay with cancel'] };
    expect(readFindings(file)).toEqual([FINDING]);
    writeFindings(file, [{ before: FINDING, after }]);
    writeBaseline(file, [{ before: ENTRY, after: ENTRY }], []);
    expect([readFindings(file), readBaseline(file).entries]).toEqual([[after], [ENTRY]]);
    expect(readFileSync(file, 'utf8')).toContain('# mine');
  });

  it.each([
    ['{ finding: data:race, routes: [a with b] }', 'not the id of a finding'],
    ['{ finding: race-7f3a, routes: [pay] }', 'must name a pair'],
  ])('are refused in the form %s', (entry, words) => {
    expect(() => readFindings(saved(`- ${entry}`))).toThrow(new RegExp(`entry 1: .*${words}`));
  });
});

it('stores a label in place of a secret, and reads the secret back', () => {
  commandMask.addSecret('API_KEY', 'zebraQuiltMango');
  const entry = { ...ENTRY, reason: 'only for quota:zebraQuiltMango' };
  const file = saved(JSON.stringify([entry]));
  writeFindings(file, []);
  expect(readFileSync(file, 'utf8')).toContain('quota:[secret-API_KEY-1]');
  expect(JSON.stringify(readBaseline(file))).toContain(entry.reason);
});
