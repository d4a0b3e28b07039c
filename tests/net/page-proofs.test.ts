/** What the HTML page shows of the findings in recorded histories. */
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import type { TestFacts } from '../../src/model/stored/test-facts.ts';
import { renderHtml } from '../../src/report/html/html.ts';
import type { Picture } from '../../src/report/html/picture-data.ts';
import { reported } from '../../src/report/reported.fixture.ts';
import { result } from '../../src/report/result.fixture.ts';
import { judgedOutcome } from '../../src/run/conductor/outcome.ts';
import { historyNames, judgeHistory, readHistory } from './histories.ts';

const SCENARIO = 'data/recorded';

const pageOf = async (name: string, test?: TestFacts): Promise<string> => {
  const run = result({
    ...judgedOutcome(await judgeHistory(name)),
    scenario: SCENARIO,
    lock: 'python app.py',
  });
  const historyOf = () => Readable.from([readHistory(name)]);
  return text(renderHtml(reported({ runs: [run], skipped: [], historyOf, ...(test && { test }) })));
};

const textOf = (page: string): string =>
  page.replace(/<(script|style)[\s\S]*?<\/\1>/g, '').replace(/<[^>]+>/g, '');

const holdsIn = (page: string): string[] =>
  (/<div class="holds">.*?<\/ul>/.exec(page)?.[0].match(/<li>.*?<\/li>/g) ?? []).map((item) =>
    textOf(item).replace(/^[\d.]+ s/, ''),
  );

const pictureIn = (page: string): Picture =>
  JSON.parse(/<script type="application\/json">(.*?)<\/script>/.exec(page)?.[1] ?? '') as Picture;

it.each(historyNames().filter((name) => name.startsWith('mended/data-')))(
  'draws the trial of %s',
  async (name) => {
    const page = await pageOf(name);
    expect(pictureIn(page).lanes.map((lane) => lane.name)).toContainEqual(
      expect.stringMatching(/ queries$/),
    );
    expect(textOf(page)).not.toMatch(/undefined|NaN|Infinity|\[object /);
  },
);

it('shows both requests of a race, marks two of their queries, and speaks of no lock', async () => {
  const page = await pageOf('mended/data-revived-booking');
  const { lanes } = pictureIn(page);
  expect(lanes.map(({ name }) => name)).toEqual(expect.arrayContaining(['c1', 'c2', 'the bug']));
  expect(page).toMatch(/class="tag"[^>]*>[^<]*the deciding write/);
  expect(page).toMatch(/class="tag"[^>]*>[^<]*delayed/);
  expect(holdsIn(page)).toEqual([]);
  expect(lanes.filter(({ name }) => name.endsWith('lock'))).toEqual([]);
});

it('says who held the lock in a trial, and that its first holder went on without it', async () => {
  expect(holdsIn(await pageOf('mended/data-stale-holder-on-mysql'))).toEqual([
    expect.stringMatching(
      /^c1 held the lock show:1 for .*it expired\. It went on without the lock/,
    ),
    expect.stringMatching(/^c2 held the lock show:1 for .*, and released it\.$/),
  ]);
});

/** For each holder, the frames around the times in which another one was at work too. */
const framesIn = (page: string): string[][] =>
  (/<div class="holds">.*?<\/ul>/.exec(page)?.[0].match(/<li>.*?<\/li>/g) ?? []).map(
    (item) => item.match(/<i class="both"[^>]*>/g) ?? [],
  );

it.each([
  ['that sends its release late', 'mended/data-stale-holder-on-mysql'],
  ['that sends no release', 'mended/data-late-token'],
  ['whose advisory lock has ended with its connection', 'mended/data-advisory-lock-in-restart'],
  ['whose server was killed', 'custom/shop-loses-lock-in-failover'],
  ['whose key a failover has lost', 'built-in/failover.sentinel'],
])('lets the bar of a holder %s overlap that of the next', async (_, name) => {
  const [first, second] = framesIn(await pageOf(name));
  expect(first).toHaveLength(1);
  expect(second).toEqual(first);
});

it.each([
  ['have locked different keys', 'mended/data-different-keys'],
  ['were killed before the next one came', 'mended/data-missing-job'],
])('marks no overlap of holders that %s', async (_, name) => {
  expect(framesIn(await pageOf(name))).toEqual([[], []]);
});

const barsOf = ({ lanes }: Picture, lane: string) =>
  (lanes.find(({ name }) => name === lane)?.bars ?? []).map(([kind, from, to, holder]) => ({
    kind,
    from,
    to,
    holder,
  }));

it.each(['redis-1', 'redis-2', 'redis-3', 'redis-4', 'redis-5'])(
  "draws a paused holder's key on %s for its whole lease",
  async (server) => {
    const picture = pictureIn(await pageOf('built-in/pause-holder.redlock'));
    const [first] = barsOf(picture, server);
    const expiredAt = barsOf(picture, 'c1').find(({ kind }) => kind === 'past-lease')?.from;
    expect(first).toMatchObject({ kind: 'key', holder: 'c1' });
    // The holder counts its lease from an earlier moment than the server does.
    expect(first?.to).toBeGreaterThanOrEqual(Number(expiredAt));
    expect(first?.to).toBeLessThanOrEqual(Number(picture.overlaps[0]?.from));
  },
);

it('draws the key of a failover on the old primary, and not on the replica that lacked it', async () => {
  const picture = pictureIn(await pageOf('built-in/failover.reentrant'));
  const holdersOn = (server: string) => barsOf(picture, server).map(({ holder }) => holder);
  // The servers' lanes follow those of the faults and the contenders.
  const [primary = '', ...replicas] = picture.lanes.slice(-3).map(({ name }) => name);
  const lostKey = barsOf(picture, primary).findLast(
    ({ from }) => from < Number(picture.overlaps[0]?.from),
  );
  for (const replica of replicas) {
    expect(holdersOn(replica)).toEqual(expect.arrayContaining([expect.stringMatching(/^c\d$/)]));
    expect(holdersOn(replica)).not.toContain('');
    const whilePrimaryHadIt = barsOf(picture, replica).filter(
      ({ from, to }) => from < Number(lostKey?.to) && to > Number(lostKey?.from),
    );
    expect(whilePrimaryHadIt).toEqual([]);
  }
});

it('gives a consensus cluster one lane, in which a waiter does not have the key', async () => {
  const bars = barsOf(pictureIn(await pageOf('built-in/pause-holder.etcd-queue')), 'the cluster');
  expect(bars.length).toBeGreaterThan(2);
  expect(bars.filter(({ from }, index) => from < (bars[index - 1]?.to ?? from))).toEqual([]);
});

it('draws the readings of a history without changes, and does not pass them off as exact', async () => {
  const picture = pictureIn(await pageOf('before-the-tap/pause-holder.redlock'));
  expect(barsOf(picture, 'redis-1')[0]).toMatchObject({ kind: 'seen-key', holder: 'c1' });
});

it('says who held a lock whose holders overlapped', async () => {
  const holds = holdsIn(await pageOf('built-in/pause-holder.single'));
  expect(holds[0]).toMatch(/^c\d held the lock .*it expired\. It went on without the lock/);
  expect(holds[1]).toMatch(/^c\d held the lock /);
});

it('does not say that an instance held the lock if its lease had ended before it began', async () => {
  expect(holdsIn(await pageOf('custom/python-sentinel.pause-holder-before'))).toContainEqual(
    expect.stringMatching(/although it did not have the lock/),
  );
});

it('says only who worked if the lock of an application was not found', async () => {
  const page = await pageOf('custom/service-by-events-on-any-server.pause-holder');
  expect(holdsIn(page).slice(0, 2)).toEqual([
    expect.stringMatching(/^c2 worked on report for /),
    expect.stringMatching(/^c1 worked on report for /),
  ]);
});

it('links every situation with a bug to its proof, also if another fault has supplied it', async () => {
  const broken = { trials: 2, held: 0, isBroken: true, provedBy: [SCENARIO] } as const;
  const page = await pageOf('mended/data-stale-holder-on-mysql', {
    required: [],
    ignored: [],
    unfinished: [],
    isOutOfTime: false,
    sweep: { requests: 0, trials: 0, tried: 0, skipped: 'it has no --load' },
    data: { requests: 6, faults: { pause: broken, cut: broken, restart: broken } },
  });
  const rows = page.match(/<tr><th scope="row">.*?<\/tr>/g) ?? [];
  expect(
    rows.filter((row) => /icon red.*href="#problem-1"/.test(row)).length,
  ).toBeGreaterThanOrEqual(3);
  expect(/id="problem-1".*?<\/details>/s.exec(page)?.[0]).toContain('class="sequence"');
});
