import { expect, it } from 'vitest';
import type { RunResult } from '../model/verdict.ts';
import { REPORTS } from './catalogue.ts';
import { reported } from './reported.fixture.ts';
import { result } from './result.fixture.ts';
import { renderSummary } from './terminal/summary.ts';

const textIn = async (format: string, runs: readonly RunResult[]): Promise<string> => {
  const report = await REPORTS[format]?.();
  const text = await report?.(reported({ runs, skipped: [] }));
  if (text === undefined || typeof text === 'string') return text ?? '';
  const pieces: string[] = [];
  for await (const piece of text) pieces.push(piece);
  return pieces.join('');
};

// GitHub's annotations and the drawings show no accepted failures.
it.each(['terminal', 'json', 'junit', 'markdown', 'html'])(
  '%s gives the reason for which a failure is accepted',
  async (format) => {
    const text = await textIn(format, [result({ accepted: 'jobs are idempotent' })]);
    expect(text).toMatch(/accepted\W+jobs are idempotent/i);
    expect(text).not.toContain('NOT SAFE');
  },
);

it('an accepted failure is green, and so is its sign', () => {
  const green = (text: string): string => `\u001b[32m${text}\u001b[39m`;
  const options = { width: 100, color: true, unicode: true };
  const runs = [
    result({ accepted: 'jobs are idempotent' }),
    result({ scenario: 'baseline', verdict: 'holds', expected: 'holds' }),
  ];
  const text = renderSummary(runs, [], options);
  expect(text).toContain(` ${green('✓')} failover`);
  expect(text).toContain(green('ACCEPTED'));
});

it('a violation that was expected has a word of its own, and no tick', async () => {
  const known = result();
  const safe = result({ scenario: 'baseline', verdict: 'holds', expected: 'holds' });
  const yellow = (text: string): string => `\u001b[33m${text}\u001b[39m`;
  const summary = renderSummary([known, safe], [], { width: 100, color: true, unicode: true });
  expect(summary).toContain(` ${yellow('!')} failover`);
  expect(summary).toContain(yellow('KNOWN UNSAFE'));
  expect(await textIn('markdown', [known])).toMatch(
    /KNOWN UNSAFE means that.*\| ℹ️ `failover` \| KNOWN UNSAFE \|/s,
  );
  expect(await textIn('html', [known, safe])).toMatch(
    /<svg class="icon grey".*<span class="word yellow">KNOWN UNSAFE</,
  );
  expect(await textIn('junit', [known])).toMatch(
    /failures="0".*errors="0"[\s\S]*Verdict: KNOWN UNSAFE\./,
  );
});
