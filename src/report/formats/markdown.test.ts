import { expect, it } from 'vitest';
import { BUG, LIMIT, runOf } from '../custom-lock.fixture.ts';
import { HOSTILE, hostile, reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { renderMarkdown } from './markdown.ts';

it('looks like this', () => {
  const { runs, ...rest } = reported();
  expect(
    renderMarkdown({ ...rest, runs: [...runs.slice(0, 1), ...runs.slice(4, 5)] }),
  ).toMatchInlineSnapshot(`
    "## ⚠️ redlock-chaos: 1 of 2 runs came out as expected (1 known unsafe), but 1 run proved nothing

    #### ⚠️ 1. lazy: A run proved nothing (\`unanswered:failover\`)

    Nobody contended.

    It shows in failover.

    \`\`\`text
    Verdict: INCONCLUSIVE. Expected: violated:mutual-exclusion:split-brain.
    Nobody contended.
    c1 got lock:orders on redis-6 at 0.70 s. Its lease ran to 6.70 s.
    Replication was cut at 0.50 s, so the key never reached redis-7.
    redis-6 went down at 1.10 s.
    redis-7 became the primary without the key, and gave the lock to c3 at 3.40 s.
    The test data is wrong now: 1 update was lost.
    Seed 7f3a, docker. History: .redlock-chaos/1201-0412-failover-sentinel-7f3a/history.jsonl
    Again: npx redlock-chaos run --replay .redlock-chaos/1201-0412-failover-sentinel-7f3a
    \`\`\`

    To check a fix:

    \`\`\`sh
    npx redlock-chaos run --replay .redlock-chaos/1201-0412-failover-sentinel-7f3a
    \`\`\`

    To accept what you can live with: \`npx redlock-chaos accept 1 --answer a1b2c3 --reason '…'\`

    KNOWN UNSAFE means that the lock failed in the way that its scenario predicts. The scenario exists to show that weakness, so the run does not fail the command.

    | run | result | remarks | time |
    | --- | --- | --- | --- |
    | ⚠️ \`failover on lazy\` | no answer |  | 8.1 s |
    | ℹ️ \`failover on sentinel\` | KNOWN UNSAFE | expected: \`violated:mutual-exclusion:split-brain\` | 8.1 s |

    <details><summary>Skipped: 1 run</summary>

    \`\`\`text
    baseline on etcd: it is not for one Redis
    \`\`\`

    </details>

    "
  `);
});

it('is never green where nothing was run, or not all', () => {
  expect(renderMarkdown(reported({ runs: [], skipped: [] }))).toMatch(/^## ⚠️ .*No run was made/);
  expect(renderMarkdown(reported({ runs: [result()], failure: 'interrupted by SIGTERM' }))).toMatch(
    /^## ⚠️ [\s\S]*interrupted by SIGTERM/,
  );
});

it.each(['ロック', '|'])('keeps to what GitHub takes, however much there is of %s', (word) => {
  const name = word.repeat(300);
  const run = result({
    lock: name,
    asExpected: false,
    exitCode: 1,
    inShort: name,
    outcome: Array.from({ length: 900 }, () => name),
  });
  const runs = Array.from({ length: 400 }, (_, index) => ({ ...run, lock: name + index }));
  const text = renderMarkdown(reported({ runs }));
  expect(Buffer.byteLength(text)).toBeLessThan(1 << 20);
  expect(text).toMatch(/100 more problems are not shown\..*100 more rows are not shown\./s);
});

it('has no table, code, link or tag in it but its own, whatever things are called', () => {
  const lines = renderMarkdown(hostile()).split('\n');
  const rows = lines.filter((line) => line.startsWith('| '));
  expect(rows.map((row) => row.match(/\|/g)?.length)).toEqual([3, 3, 3, 5, 5, 5]);
  // What stands outside of fences is code, with every sign in it written as a number.
  const fences = lines.flatMap((line, index) => (/^`{3}/.test(line) ? [index] : []));
  expect(fences).toHaveLength(6);
  const outside = lines.filter(
    (_, index) =>
      !fences.includes(index) && fences.filter((fence) => fence < index).length % 2 === 0,
  );
  expect(outside.join('\n')).not.toMatch(/<(?!\/?(code|details|summary)>)|```/);
  expect(lines.slice(fences[0], fences[1]).join('\n')).toContain(HOSTILE.split('\n')[0]);
});

it('shows the worst problem in full, with its advice as text, and folds the others', () => {
  const bug = { ...BUG, mistakes: ['release'], advice: 'Expire <b>@orders, or `<x>`.' };
  const [shown = '', ...folded] = renderMarkdown(runOf([LIMIT, bug])).split('<details>');
  expect(shown).toMatch(/#### ❌ 1\. .*Expire &#60;b&#62;&#64;orders, or `<x>`.*#### ❌ 2\. /s);
  expect(folded[0]).toContain('A limit is not your fault');
});
