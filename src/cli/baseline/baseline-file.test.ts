import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { BaselineEntry } from '../../model/problem.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { readBaseline, writeBaseline } from './baseline-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const saved = (content: string | Buffer, name = 'known.yaml'): string => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};

const ENTRY: BaselineEntry = {
  in: ['failover'],
  lock: 'redlock',
  outcomes: ['unavailable', 'violated:release'],
  reason: 'nobody waits',
  date: '2026-12-21',
};
const FINDING: BaselineEntry = {
  problem: 'race-7f3a',
  in: ['pay with itself'],
  columns: ['orders.state'],
  reason: '',
  date: '',
};

/** `ENTRY` in version 1. */
const CLEAN = `- scenario: failover
  lock: redlock
  accepts: [unavailable, 'violated:release']
  reason: nobody waits
  date: 2026-12-21
`;

describe('a file of version 1 as people save it is read like a clean one', () => {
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
    ['as JSON', JSON.stringify(parse(CLEAN))],
    ['as JSON with tabs', JSON.stringify(parse(CLEAN), null, '\t')],
    ['with one entry and no dash', CLEAN.replace('- ', '  ')],
    ['with its record of scenarios', `- knownScenarios: [baseline]\n${CLEAN}`],
    ['with an empty topology', `${CLEAN}  topology:\n`],
  ])('%s', (_, content) => expect(readBaseline(saved(content))).toEqual([ENTRY]));
});

it.each(['', '# nothing yet\n', '[]', 'version: 2\n', 'version: 2\naccepted:\n'])(
  'accepts nothing with the file %j',
  (content) => expect(readBaseline(saved(content))).toEqual([]),
);

it('reads version 2 as leniently', () => {
  const entry =
    '  - Problem: RACE-7F3A\r\n    in: pay with itself\r\n    Columns: orders.state\r\n';
  expect(readBaseline(saved(`\ufeffversion: 2\r\naccepted:\r\n${entry}`))).toEqual([FINDING]);
});

it.each([
  ['violated', false],
  ['Any', true],
])('lets a bare %s of version 1 accept the limits of a lock, and no bug', (word, isOutage) => {
  const [{ outcomes = [] } = ENTRY] = readBaseline(saved(CLEAN.replace(/\[.*\]/, word)));
  expect(outcomes).toContain('violated:mutual-exclusion:split-brain');
  expect(outcomes.filter((outcome) => /^violated(:release.*)?$/.test(outcome))).toEqual([]);
  expect(outcomes.includes('unavailable')).toBe(isOutage);
});

it('lets the entry of a warning in version 1 accept its lost work, and no bug', () => {
  const file = saved('- { finding: race-7f3a, level: Warning, routes: [pay with itself] }');
  expect(readBaseline(file)).toMatchObject([{ problem: 'race-7f3a', harm: 'lost' }]);
});

describe('a mistake is reported in one line', () => {
  it.each([
    [CLEAN.replace('scenario: failover', ''), /known\.yaml, entry 1: in: .*Such as: \{ problem/],
    [CLEAN.replace(/accepts.*/, ''), /entry 1: the entry: it names no problem/],
    // Without it the entry would be about every kind of servers.
    [
      CLEAN.replace('  reason', '  topolgy: single\n  reason'),
      /entry 1: the entry: Unrecognized key: "topolgy"/,
    ],
    [
      CLEAN.replace('unavailable', 'unavailible'),
      /entry 1: "unavailible": not known\. Write holds, violated/,
    ],
    [
      CLEAN.replace('2026-12-21', '3/4/2026'),
      /date: "3\/4\/2026" is ambiguous, or cannot be read as a date\. Write it as 2026-12-21/,
    ],
    [
      CLEAN.replace('nobody waits', 'known: see above'),
      /known\.yaml: Nested mappings .*line 4, column/,
    ],
    [
      'version: 3\naccepted: []\n',
      /known\.yaml: version: .*versions 1 and 2.*upgrade redlock-chaos/,
    ],
    ['version: 2\naccepted: [{ problem: a, in: b, harm: bad }]', /entry 1: harm: /],
    ['just text', /known\.yaml, entry 1: the entry: /],
  ])('%#', (content, message) => {
    expect(() => readBaseline(saved(content))).toThrow(
      expect.objectContaining({ exitCode: 64, sentence: expect.stringMatching(message) }),
    );
  });
});

describe('written again', () => {
  it("it keeps the user's comments, and gets version 2", () => {
    const file = saved(
      `# ask the payments people\n${CLEAN.replace('  reason', '  # see the runbook\n  reason')}`,
    );
    const after = { ...ENTRY, outcomes: ['unavailable'], date: '2027-01-01' };
    writeBaseline(file, readBaseline(file), [after, FINDING]);
    expect(readFileSync(file, 'utf8')).toMatch(
      /# ask the payments people\n.*# see the runbook\n +reason: nobody waits/s,
    );
    expect(parse(readFileSync(file, 'utf8')).version).toBe(2);
    expect(readBaseline(file)).toEqual([after, FINDING]);
    writeBaseline(file, readBaseline(file), [undefined, FINDING]);
    expect(readBaseline(file)).toEqual([FINDING]);
  });

  it('it changes the right entry of a file with both kinds and a record of scenarios', () => {
    const finding =
      '- Finding: RACE-7F3A # mine\r\n  Routes: pay with itself\r\n  Columns: orders.state\r\n';
    const file = saved(`\ufeff- knownScenarios: [baseline]\r\n${finding}${CLEAN}`);
    const before = readBaseline(file);
    expect(before).toEqual([FINDING, ENTRY]);
    const after = { ...FINDING, in: ['pay with cancel'], reason: 'rare' };
    writeBaseline(file, before, [after, before[1]]);
    expect(readBaseline(file)).toEqual([after, ENTRY]);
    expect(readFileSync(file, 'utf8')).toContain('# mine');
  });

  it('a new file has a header, and the format of its extension', () => {
    for (const name of ['new/known.yaml', 'new/known.json']) {
      writeBaseline(join(folder, name), [], [ENTRY]);
      expect(readBaseline(join(folder, name))).toEqual([ENTRY]);
    }
    expect(readFileSync(join(folder, 'new/known.yaml'), 'utf8')).toMatch(
      /^# The problems that you have accepted\./,
    );
    expect(JSON.parse(readFileSync(join(folder, 'new/known.json'), 'utf8'))).toEqual({
      version: 2,
      accepted: [ENTRY],
    });
  });
});

it('stores a label in place of a secret, and reads the secret back', () => {
  commandMask.addSecret('API_KEY', 'zebraQuiltMango');
  const entry = { ...ENTRY, reason: 'only for quota:zebraQuiltMango' };
  const file = saved('');
  writeBaseline(file, [], [entry]);
  expect(readFileSync(file, 'utf8')).toContain('quota:[secret-API_KEY-1]');
  expect(readBaseline(file)).toEqual([entry]);
});
