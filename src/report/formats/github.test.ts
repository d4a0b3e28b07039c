import { expect, it } from 'vitest';
import { CANCEL_RACE } from '../breach.fixture.ts';
import { testOf } from '../custom-lock.fixture.ts';
import { hostile, reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { renderGithub } from './github.ts';

const linesOf = (text: string): string[] => text.trimEnd().split('\n');

it('puts each problem that fails or is open at the top of the job, and says what was skipped', () => {
  const lines = linesOf(renderGithub(reported()));
  expect(lines.map((line) => /^::(\w+ title=.*?)::/.exec(line)?.[1])).toEqual([
    'error title=mine%3A Work can run twice at once in failover (bug%3Afailover)',
    'error title=slow%3A Work can run twice at once in failover (bug%3Afailover)',
    'error title=A run ended with an error (error%3Abaseline)',
    'error title=lazy%3A A run proved nothing (unanswered%3Afailover)',
    'error title=tame%3A A run proved nothing (unanswered%3Afailover)',
    'notice title=1 run skipped',
  ]);
  expect(lines[3]).toContain('::Nobody contended.%0A');
});

it('puts a finding at its line, from the root of the repository', () => {
  const code = { frames: [{ file: 'shop/orders.py', line: 41, function: 'pay' }] };
  const occurrences = (['bug', 'warning'] as const).map((level, index) => {
    const id = `race-000${index}`;
    const breach = { ...CANCEL_RACE, code, label: { id, title: 'An update is lost' } };
    return { id, level, pair: 'a with b', columns: [], folder: id, notes: [], breach };
  });
  const all = testOf([], { data: { requests: 2, faults: {}, occurrences } });
  const display = { ...all.display, cwd: '/repo/api', repository: '/repo' };
  expect(renderGithub({ ...all, display }).match(/^::\w+ file=\S+,line=\d+/gm)).toEqual([
    '::error file=api/shop/orders.py,line=41',
    '::warning file=api/shop/orders.py,line=41',
  ]);
});

it('says nothing where all is well', () => {
  expect(renderGithub(reported({ runs: [result()], skipped: [] }))).toBe('');
});

it('names all of very many, though GitHub shows ten errors', () => {
  const runs = Array.from({ length: 30 }, (_, index) =>
    result({ lock: `lock-${index}`, asExpected: false, exitCode: 1 }),
  );
  const lines = linesOf(renderGithub(reported({ runs, skipped: [] })));
  expect(lines).toHaveLength(10);
  expect(lines[9]).toMatch(/title=21 more .*lock-9%?.*lock-29/);
});

it('says how many it leaves out of a message that GitHub would cut off', () => {
  const runs = Array.from({ length: 300 }, (_, index) =>
    result({ lock: `lock-${index}`, asExpected: false, exitCode: 1 }),
  );
  const message = decodeURIComponent(
    linesOf(renderGithub(reported({ runs, skipped: [] })))[9]?.split('::')[2] ?? '',
  );
  const names = message.split('\n');
  expect(message.length).toBeLessThanOrEqual(4_096);
  expect(names.at(-1)).toBe(`and ${300 - 9 - (names.length - 1)} more`);
  expect(names.length).toBeGreaterThan(60);
});

it('has no command in it but its own, whatever things are called', () => {
  const lines = linesOf(renderGithub(hostile()));
  expect(lines).toHaveLength(3);
  for (const line of lines) {
    expect(line).toMatch(/^::(error|notice) title=[^:,]*::/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must not get through
    expect(line).not.toMatch(/[\u0000-\u001f\u202e]|##\[/);
  }
});
