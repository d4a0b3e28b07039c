/** The claims of jobs and the repeated errors that recorded runs show beside their findings. */
import { expect, it } from 'vitest';
import type { CheckName } from '../../src/model/failures.ts';
import { Proofs } from '../../src/report/html/proofs.ts';
import { proofInWords } from '../../src/report/outcome/proof-in-words.ts';
import { reported } from '../../src/report/reported.fixture.ts';
import { result } from '../../src/report/result.fixture.ts';
import { drawChecks } from '../../src/report/terminal/draw-checks.ts';
import { styleOf } from '../../src/report/text/style.ts';
import { judgeHistory } from './histories.ts';

const findingIn = async (history: string, check: CheckName) => {
  const { checks } = await judgeHistory(history);
  const finding = checks.find(({ name }) => name === check)?.findings[0];
  const proof = finding?.breach ?? finding?.evidence;
  const lines = proof ? proofInWords(proof).map((line) => line.replaceAll(/ +/g, ' ')) : [];
  return { checks, finding, lines };
};

it('shows the error behind a stall, and not that of a command which is sent at each connection', async () => {
  const { checks, finding } = await findingIn('mended/workers-lose-their-scripts', 'liveness');
  expect(finding?.repeatedErrors).toMatchObject([
    { error: 'NOSCRIPT', count: 1511, contenders: ['c1', 'c2'] },
  ]);
  const sentence = 'c1 and c2 got this error 1,511 times in 75 s';
  const style = styleOf({ width: 200, color: false, unicode: true });
  expect(drawChecks(checks, style).join('\n')).toContain(sentence);
  expect(await new Proofs(reported()).html(result({ checks }), finding)).toContain(sentence);
});

it('shows how a holder lost its own key, before it deleted that of the next', async () => {
  const { finding, lines } = await findingIn('built-in/late-release.single-plain-del', 'release');
  const [culprit] = finding?.contenders ?? [];
  expect(lines.join('\n')).toMatch(
    new RegExp(`${culprit} → \\S+ asks: SET .*expires so ${culprit} has lost it.* SET .*DEL`, 's'),
  );
});

it('says "at least" if only a sample of the failed requests was recorded', async () => {
  const { lines } = await findingIn('mended/queue-stuck-with-unknown-lease', 'liveness');
  expect(lines).toContain(
    ' 2.24 s c1 → redis-1 XREADGROUP NOGROUP; c1 and c2 got this error at least 1,602 times in 75 s',
  );
});

it('shows the fault and the last commands of each instance for a stall without a named cause', async () => {
  const { finding, lines } = await findingIn('mended/queue-stuck-with-unknown-lease', 'liveness');
  expect(finding?.breach).toBeUndefined();
  expect(lines).toEqual(
    expect.arrayContaining([
      ' 1.62 s test kill redis-1',
      '76.59 s c1 → redis-1 XADD returned a string',
      '77.24 s c2 → redis-1 XREADGROUP NOGROUP',
    ]),
  );
});

it('shows the crash during maintenance that came before a job was lost', async () => {
  const { finding, lines } = await findingIn('mended/crash-during-maintenance', 'delivery');
  expect(lines.join('\n')).toMatch(/c3 → redis-1 SETNX .*test kill c3.*test kill c2/s);
  expect(finding?.breach?.advice).toContain('c3 was killed right after its SETNX');
});

it('advises a leader whose renewal overwrites a key to check its token', async () => {
  const { finding } = await findingIn('mended/leader-works-while-renewal-waits', 'release');
  expect(finding?.breach?.advice).toContain('still holds your own token');
});

it('quotes the last error that a stalled program has printed', async () => {
  const { lines } = await findingIn('mended/redlock-gives-up-at-dead-server', 'liveness');
  expect(lines.join('\n')).toMatch(/c1 prints: ConnectionError/);
});

it('shows no error from which the client has recovered at once', async () => {
  const { finding } = await findingIn('custom/bull-stuck-after-outage', 'liveness');
  expect(finding?.counts).toBe(true);
  expect(finding?.repeatedErrors).toBeUndefined();
});

it.each<[string, CheckName, RegExp]>([
  [
    'custom/bullmq-closing-unrenewed',
    'mutual-exclusion',
    /asks for \S+ returned a list, and it has \S+:5:lock$/,
  ],
  ['custom/job-done-twice', 'delivery', /script 878b56/],
  ['custom/job-repeated-after-crash', 'delivery', /FOR UPDATE SKIP LOCKED/],
  ['mended/late-copy-repeats-the-job', 'once-per', /script a08c9c/],
])('shows how both instances claimed the job in %s, for %s', async (history, check, claim) => {
  const { lines } = await findingIn(history, check);
  const claimants = lines.filter((line) => claim.test(line)).map((line) => /c\d/.exec(line)?.[0]);
  expect(new Set(claimants).size).toBe(2);
});

it("shows the claim of a lost job without the job's data", async () => {
  const { lines } = await findingIn('custom/saq-killed-job-lost', 'delivery');
  expect(lines[0]).toContain('c1 → redis-1');
  expect(lines.join()).not.toContain('render');
});
