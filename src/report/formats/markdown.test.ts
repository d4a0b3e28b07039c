import { expect, it } from 'vitest';
import { HOSTILE, hostile, reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { renderMarkdown } from './markdown.ts';

it('looks like this', () => {
  const { runs, ...rest } = reported();
  expect(
    renderMarkdown({ ...rest, runs: [...runs.slice(0, 1), ...runs.slice(4, 5)] }),
  ).toMatchInlineSnapshot(`
    "## ❌ redlock-chaos: 1 of 2 runs came out as expected (1 known unsafe), but 1 run proved nothing

    ### Runs without a result

    | | scenario | lock | verdict | expected | time |
    |---|---|---|---|---|---|
    | ⚠️ | \`failover\` | \`lazy\` | INCONCLUSIVE | \`violated:mutual-exclusion:split-brain\` | 8.1 s |

    \`\`\`text
    failover on lazy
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

    <details><summary>Known unsafe: 1 run</summary>

    KNOWN UNSAFE means that the lock failed in the way that its scenario predicts. The scenario exists to show that weakness, so the run does not fail the command.

    | | scenario | lock | verdict | expected | time |
    |---|---|---|---|---|---|
    | 🟡 | \`failover\` | \`sentinel\` | KNOWN UNSAFE | \`violated:mutual-exclusion:split-brain\` | 8.1 s |

    </details>

    <details><summary>Skipped: 1 run</summary>

    \`\`\`text
    baseline on etcd: it is not for one Redis
    \`\`\`

    </details>

    "
  `);
});

it('is never green where nothing was run, or not all', () => {
  expect(renderMarkdown(reported({ runs: [], skipped: [] }))).toMatch(/^## ❌ .*No run was made/);
  expect(renderMarkdown(reported({ runs: [result()], failure: 'interrupted by SIGTERM' }))).toMatch(
    /^## ❌ [\s\S]*interrupted by SIGTERM/,
  );
});

it.each(['ロック', '|'])('keeps to what GitHub takes, however much there is of %s', (word) => {
  const name = word.repeat(300);
  const run = result({
    lock: name,
    asExpected: false,
    exitCode: 1,
    outcome: Array.from({ length: 900 }, () => name),
  });
  const text = renderMarkdown(reported({ runs: Array.from({ length: 2_000 }, () => run) }));
  expect(Buffer.byteLength(text)).toBeLessThan(1 << 20);
  expect(text).toContain('1700 more runs are not in the tables.');
});

it('has no table, code, link or tag in it but its own, whatever things are called', () => {
  const lines = renderMarkdown(hostile()).split('\n');
  const rows = lines.filter((line) => line.startsWith('| '));
  expect(rows.map((row) => row.match(/\|/g)?.length)).toEqual([
    5,
    5,
    ...Array.from({ length: 11 }, () => 4),
  ]);
  // What stands outside of fences is code, with every sign in it written as a number.
  const fences = lines.flatMap((line, index) => (/^`{4}/.test(line) ? [index] : []));
  expect(fences).toHaveLength(6);
  const outside = lines.filter(
    (_, index) =>
      !fences.includes(index) && fences.filter((fence) => fence < index).length % 2 === 0,
  );
  expect(outside.join('\n')).not.toMatch(/<(?!\/?(code|details|summary)>)|```/);
  expect(lines.slice(fences[0], fences[1]).join('\n')).toContain(HOSTILE.split('\n')[0]);
});

it('has no cross where the lock has no bug, and no names of checks', () => {
  const failed = {
    lock: 'python worker.py',
    expected: 'holds, or violated:mutual-exclusion:overrun',
    asExpected: false,
    exitCode: 1,
  };
  const runs = [
    result({ ...failed, mistakes: [] }),
    result({ ...failed, mistakes: ['grant'], precaution: 'no-validity-check' }),
  ];
  const text = renderMarkdown(reported({ runs, skipped: [] }));
  expect(text).toMatch(/^## ⚠️/);
  expect(text).not.toMatch(/❌|mutual-exclusion/);
});

it('folds what happens to every lock of its kind below what is wrong with this one', () => {
  const failed = { lock: 'python worker.py', expected: 'holds', asExpected: false, exitCode: 1 };
  const runs = [
    result({ ...failed, mistakes: [] }),
    result({
      ...failed,
      scenario: 'late-release',
      mistakes: ['release'],
      advice: 'Expire <b>@orders, or `<x>`.',
    }),
  ];
  const [own = '', common = ''] = renderMarkdown(reported({ runs, skipped: [] })).split(
    '<details>',
  );
  expect(own).toMatch(
    /### Bugs in your lock[\s\S]*To fix:\*\* Expire &#60;b&#62;&#64;orders, or `<x>`[\s\S]*late-release/,
  );
  expect(own).not.toContain('| `failover` |');
  expect(own).toContain(
    '| 🟡 | the servers fail over | **limit**: work can run twice at once in `failover` |',
  );
  expect(common).toMatch(
    /^<summary>Limits of every lock on Sentinel: 1 run<\/summary>\n\n[\s\S]*`failover`[\s\S]*<\/details>/,
  );
});
