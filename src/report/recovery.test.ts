import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { FailoverHistory, SERVICE } from '../judge/recovery/failover-history.fixture.ts';
import type { FailoverId, FailoverName } from '../model/failovers.ts';
import type { FittedRemedy, RecoveryAdvice } from '../model/stored/recovery-advice.ts';
import type { TestFacts } from '../model/stored/test-facts.ts';
import type { RunResult } from '../model/verdict.ts';
import { answerOf } from './answer/answer.ts';
import { renderJunit } from './formats/junit.ts';
import { renderMarkdown } from './formats/markdown.ts';
import { renderHtml } from './html/html.ts';
import { adviceParagraphsOf } from './outcome/client-advice-in-words.ts';
import type { Reported } from './report.ts';
import { renderConclusion, renderWholeProblem } from './terminal/conclusion.ts';
import { drawRecoveries } from './terminal/draw-recovery.ts';
import { styleOf } from './text/style.ts';

const LINE = 'socketTimeout: 3000, // longer than your longest blocking command';
const CLIENT = { name: 'ioredis', evidence: 'it is a dependency in <b>.json' };
const ADVICE: RecoveryAdvice = {
  need: 'time-out',
  client: CLIENT,
  remedy: { kind: 'settings', version: '9.9', language: 'js', lines: [LINE] },
};

const stuckRun = async (
  failover: FailoverId,
  advice = ADVICE,
  roles: string[] = [],
): Promise<RunResult> => {
  const history = new FailoverHistory({ ...SERVICE, failover, data: { trials: true, roles } });
  const serve = (status: number, reply: string) => (name: string) =>
    history.request(name, status, () => history.command(name, 'old', { reply }));
  history.during(3, serve(201, 'OK'));
  history.failOver('planned-failover');
  history.during(40, serve(500, 'READONLY'));
  history.step('overdue');
  const judged = await history.judge();
  return {
    ...judged,
    ...(judged.recovery && { recovery: { ...judged.recovery, clientAdvice: [advice] } }),
    ...{
      scenario: `recovery/${failover}`,
      lock: 'node app.js',
      topology: 'managed',
      infra: 'local',
    },
    ...{
      seed: '1',
      phases: [],
      versions: {},
      images: {},
      folder: `/app/.redlock-chaos/${failover}`,
    },
  };
};

const FACTS: TestFacts = {
  ...{ required: [], ignored: [], unfinished: [], isOutOfTime: false },
  sweep: { requests: 0, trials: 0, tried: 0, skipped: 'it has no lock' },
  recovery: { planned: ['demoted', 'frozen'], untried: [] },
};

const reported: Reported = {
  version: '1',
  runs: [await stuckRun('frozen'), await stuckRun('demoted')],
  skipped: [],
  test: FACTS,
  historyOf: () => Readable.from([]),
  display: { width: 60, color: false, unicode: true, cwd: '/app' },
};

/** The page without the details of its runs, which repeat the advice. */
const answerOnPage = async (results: Reported): Promise<string> =>
  (await text(renderHtml(results))).replace(/id="run-\d.*/s, '');

it.each([
  ['--verbose', renderConclusion(reported, { verbose: true }, reported.display), '80 failed', 1],
  ['the page', await answerOnPage(reported), 'not seen to recover, 80 failed requests', 1],
  ['Markdown', renderMarkdown(reported), 'c2: not seen to recover, 80 failed requests', 1],
  ['JUnit', renderJunit(reported), 'c2: not seen to recover, 80 failed requests.', 2],
])('%s has the figures, and the unwrapped settings', (_, report, figures, times) => {
  expect(report).toContain(figures);
  expect(report).toContain('ioredis 9.9');
  expect(report.split(LINE)).toHaveLength(times + 1);
});

it('opens the page and Markdown with the table, whose cells lead to the drawings', async () => {
  const page = await text(renderHtml(reported));
  const targets = [...(/<table>.*?<\/table>/s.exec(page)?.[0] ?? '').matchAll(/href="#(.*?)"/g)];
  expect(targets.map(([, id]) => id)).toEqual(['drawing-1', 'problem-1', 'drawing-0', 'problem-1']);
  expect(targets.filter(([, id]) => !page.includes(`id="${id}"`))).toEqual([]);
  expect(renderMarkdown(reported)).toMatch(
    /\| `demoted`: the primary is demoted \| ❌ stuck \(see 1\) \|.*#### ❌ 1\. .*READONLY.*run --replay/s,
  );
});

it.each([60, 80])('draws within %d columns of ASCII, whatever the names', async (width) => {
  const runs = [...reported.runs, await stuckRun('killed', ADVICE, ['wéb'.repeat(30), 'worker'])];
  const lines = drawRecoveries(runs, styleOf({ width, color: false, unicode: false }));
  expect(lines.filter((line) => /#x{39}/.test(line))).toHaveLength(6);
  expect(lines.filter((line) => line.includes('x fails'))).toHaveLength(1);
  expect(lines.filter((line) => line.length > width || /[^ -~]/.test(line))).toEqual([]);
});

it("keeps the user's names as text on the page", async () => {
  const runs = [await stuckRun('killed', ADVICE, ['<img>', 'worker'])];
  const page = await text(renderHtml({ ...reported, runs }));
  expect(page).not.toContain('<img>');
  expect(page).toContain('&lt;img&gt;-1');
  expect(page).toContain('&lt;b&gt;.json');
});

it.each<[Partial<RecoveryAdvice>, string]>([
  [{ client: { ...CLIENT, isUncertain: true } }, 'If this is ioredis'],
  [{ remedy: { kind: 'defaults-recover', version: '9.9' } }, 'no settings of ioredis'],
  [{ remedy: { kind: 'none-helps', version: '9.9' } }, 'No setting that our benchmark tried'],
  [
    { remedy: { kind: 'defaults-recover', version: '9.9' }, olderVersions: { ioredis: '4.0' } },
    'You have ioredis 4.0',
  ],
  [{ remedy: { kind: 'unmeasured' } }, 'no settings of ioredis'],
  [{ remedy: { kind: 'unfit', reason: 'client' } }, 'Nothing shows that your project has'],
])('describes what the client must do for %j', async (change, words) => {
  const run = await stuckRun('frozen', { ...ADVICE, ...change });
  const text = adviceParagraphsOf([run])
    .map((paragraph) => paragraph.text)
    .join(' ');
  expect(text).toContain(words);
  expect(text).toContain('must close a connection that stays silent');
});

it('prints the lines of a client that a framework creates, and says where they go', async () => {
  const run = await stuckRun('frozen', { ...ADVICE, isOutsideCode: true });
  expect(adviceParagraphsOf([run])).toMatchObject([
    { text: expect.stringContaining('redisOptions'), settings: { lines: [LINE] } },
  ]);
});

it.each([
  [[LINE, 'more'], [[LINE, 'more']]],
  [
    ['other', 'more'],
    [[LINE], ['other', 'more']],
  ],
])('prints no line twice if another failover needs %j', async (lines, printed) => {
  const remedy = { kind: 'settings', version: '9.9', language: 'js', lines } as const;
  const runs = [await stuckRun('demoted', ADVICE), await stuckRun('frozen', { ...ADVICE, remedy })];
  expect(adviceParagraphsOf(runs).map(({ settings }) => settings?.lines)).toEqual(printed);
});

it('says why a timeout was not enough, beside the lines for a pool', async () => {
  const run = await stuckRun('frozen', { ...ADVICE, need: 'renew-pool' });
  expect(adviceParagraphsOf([run])).toMatchObject([
    { text: expect.stringContaining('a timeout already'), settings: { lines: [LINE] } },
  ]);
});

const since = { ioredis: '5.4.2' };
const IN_URL = { kind: 'settings', version: '9.9', form: 'url', language: 'text', since } as const;

it('says where the parameters of a URL go, and which version they need', async () => {
  const remedy = { ...IN_URL, lines: ['?a=1'] };
  const run = await stuckRun('frozen', { ...ADVICE, remedy, places: ['QUEUE_URL'] });
  expect(adviceParagraphsOf([run])[0]?.text).toContain(
    'They need at least ioredis 5.4.2. Add them to the URL in QUEUE_URL:',
  );
});

it('prints no lines for a version that is too old', async () => {
  const remedy = { kind: 'unfit', reason: 'version', since } as const;
  const run = await stuckRun('frozen', { ...ADVICE, remedy, olderVersions: { ioredis: '5.3.2' } });
  const [paragraph, ...others] = adviceParagraphsOf([run]);
  expect(paragraph?.text).toContain(
    'no settings for your ioredis 5.3.2. Ours need at least ioredis 5.4.2',
  );
  expect(paragraph?.settings).toBeUndefined();
  expect(others).toEqual([]);
});

const KEEPALIVE_LINE = 'keepalives_idle=4,';
const KEEPALIVES: FittedRemedy = {
  remedy: { kind: 'settings', version: '9.9', language: 'python', lines: [KEEPALIVE_LINE] },
};
const UNMEASURED: FittedRemedy = { remedy: { kind: 'unmeasured' } };

const reportOn = (run: RunResult, vanishing: FailoverName[]) => ({
  ...reported,
  runs: [run],
  test: { ...FACTS, recovery: { planned: [], untried: [], vanishing } },
});

/** The text of `report 1`, in one line. */
const detailsOf = (report: ReturnType<typeof reportOn>): string => {
  const [problem] = answerOf(report).problems;
  const options = { width: 80, color: false, unicode: true };
  return problem ? renderWholeProblem(problem, options).replace(/\s+/g, ' ') : '';
};

it('names keepalives after the remedy for a frozen server, with their check', async () => {
  const run = await stuckRun('frozen', { ...ADVICE, keepalives: KEEPALIVES });
  const report = reportOn(run, ['vanished']);
  const inOrder =
    /socketTimeout.*cut no slow query short.*not help with a frozen server.*keepalives_idle.*npx redlock-chaos test --only recovery\/vanished\b/s;
  expect(detailsOf(report)).toMatch(inOrder);
  expect(await answerOnPage(report)).toMatch(inOrder);
  expect(renderMarkdown(report)).toMatch(inOrder);
});

it.each<[FailoverName[], string]>([
  [['vanished', 'vanished-data'], 'test --only recovery/vanished-data '],
  [['vanished'], 'cannot let this host vanish'],
])('checks the keepalives of a silent database if %j can vanish', async (vanishing, words) => {
  const run = await stuckRun('silent', { ...ADVICE, keepalives: KEEPALIVES });
  const recovery = run.recovery && { recovery: { ...run.recovery, server: 'data' } };
  const details = detailsOf(reportOn({ ...run, ...recovery }, vanishing));
  expect(details).toContain(words);
  expect(details).not.toContain('recovery/vanished ');
});

it('keeps the general advice if only the keepalives have lines', async () => {
  const run = await stuckRun('frozen', { ...ADVICE, ...UNMEASURED, keepalives: KEEPALIVES });
  expect(detailsOf(reportOn(run, []))).toContain(run.advice);
});

it('names keepalives for an unknown client, and claims no measurement', async () => {
  const run = await stuckRun('frozen', { need: 'time-out', ...UNMEASURED, keepalives: UNMEASURED });
  const details = detailsOf(reportOn(run, ['vanished']));
  expect(details).toMatch(
    /TCP_USER_TIMEOUT.*no keepalive settings that fit.*--only recovery\/vanished/,
  );
  expect(details).not.toContain('recovers in our benchmark');
});

it('puts keepalives first after a vanished host, and says where a timeout was measured', async () => {
  const run = await stuckRun('vanished', {
    ...ADVICE,
    measuredIn: 'frozen',
    keepalives: KEEPALIVES,
  });
  expect(detailsOf(reportOn(run, ['vanished']))).toMatch(
    /keepalives first.*keepalives_idle.*if the primary freezes\. We have not measured them.*socketTimeout/,
  );
});
