import { createReadStream, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../judge/check-history.ts';
import { RECORDED } from '../recorded.fixture.ts';
import type { Reported } from '../report.ts';
import { hostile, repeated, reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { renderHtml } from './html.ts';
import type { Picture } from './picture-data.ts';

const page = async (all: Reported): Promise<string> => {
  const pieces: string[] = [];
  for await (const piece of renderHtml(all)) pieces.push(piece);
  return pieces.join('');
};

const historyOf = () => createReadStream(join(RECORDED, 'history.jsonl'));

/** What stands there without scripts. */
const textOf = (html: string): string =>
  html.replace(/<(script|style)[\s\S]*?<\/\1>/g, '').replace(/<[^>]+>/g, ' ');

describe('the page', () => {
  it('names every try of a run that was repeated', async () => {
    expect(textOf(await page(repeated()))).toMatch(
      /Try 1: INCONCLUSIVE, runs\/first\s+Try 2: SAFE, runs\/second/,
    );
  });

  it('has the answer on top, then the runs, and the story of each run', async () => {
    const html = await page(reported());
    const text = textOf(html).replace(/\s+/g, ' ');
    expect(text).toContain('2 of 7 runs failed, and 3 runs proved nothing');
    expect([...html.matchAll(/<(?:section|details) id="([a-z-]+)"/g)].map(([, id]) => id)).toEqual([
      'answer',
      'runs',
      'skipped',
    ]);
    expect(text).toContain('Nobody got in.');
    expect(text).toContain('never two holders at once');
  });

  it('says a bug and its remedy once, above the runs that show it', async () => {
    const failed = {
      lock: 'python worker.py',
      expected: 'holds',
      asExpected: false,
      exitCode: 1,
      mistakes: ['release'],
      advice: 'Compare first.',
    };
    const runs = [
      result({ ...failed, mistakes: [] }),
      ...['late-release', 'late-extend'].map((scenario) => result({ ...failed, scenario })),
    ];
    const text = textOf(await page(reported({ runs, skipped: [] }))).replace(/\s+/g, ' ');
    expect(text).toMatch(
      /1\. It releases .*What to change Compare first.* late-release .* late-extend .*2\. .* limit/,
    );
    expect(text.match(/Compare first/g)).toHaveLength(1);
  });

  it('gives the rate of violations where a scenario was repeated', async () => {
    const runs = [result({ trial: 1 }), result({ trial: 2, verdict: 'holds' })];
    expect(textOf(await page(reported({ runs, skipped: [] })))).toContain('violated 1 of 2');
  });

  it('names logs in its title, and shows their direction marks as text', async () => {
    const { checks, events } = await checkHistory(historyOf());
    const renamed = async function* () {
      yield Buffer.from(
        readFileSync(join(RECORDED, 'history.jsonl'), 'utf8').replaceAll(
          'lock:orders',
          'lock:\u202eorders',
        ),
      );
    };
    const log = result({
      scenario: '',
      lock: '',
      topology: '',
      folder: '',
      asExpected: false,
      exitCode: 1,
      checks,
      events,
    });
    const html = await page(reported({ runs: [log], skipped: [], historyOf: renamed }));
    expect(html).toContain('<title>Your logs: NOT SAFE');
    expect(html).toContain('u{202e}orders');
    expect(html).not.toContain('\u202e');
  });

  it('draws who was inside, whose key the nodes had, the fault, and where two were inside', async () => {
    const { checks, events } = await checkHistory(historyOf());
    const html = await page(
      reported({ runs: [result({ checks, events })], skipped: [], historyOf }),
    );
    expect(html).toMatch(/<h1>.*>failover on sentinel: KNOWN UNSAFE<.*<\/h1>/);
    const [, data = ''] = /<script type="application\/json">(.*)<\/script>/.exec(html) ?? [];
    const { lanes, overlaps, waits } = JSON.parse(data) as Picture;
    expect(lanes.map(({ name }) => name)).toEqual([
      'faults',
      '',
      'c1',
      'c2',
      'redis-1',
      'redis-2',
      'redis-3',
      'redis-4',
      'redis-5',
    ]);
    const faults = lanes.flatMap(({ key, bars }) => (key === undefined ? bars : []));
    expect(faults).toContainEqual([
      'span',
      expect.any(Number),
      expect.any(Number),
      'step the clock of redis-3 by +60 s',
    ]);
    expect(overlaps).toMatchObject([{ key: 'lock:orders', certain: true }]);
    const [{ from = 0, to = 0 } = {}] = overlaps;
    for (const name of ['c1', 'c2']) {
      const inside =
        lanes.find((lane) => lane.name === name)?.bars.filter(([kind]) => kind === 'holding') ?? [];
      expect(inside.some(([, since, until]) => since <= from && until >= to)).toBe(true);
    }
    expect(
      lanes.find(({ name }) => name === 'redis-3')?.bars.some(([, , , owner]) => owner === 'c2'),
    ).toBe(true);
    expect(waits.length).toBeGreaterThan(1);
  });

  it('heeds nothing that locks and scenarios are called, and loads nothing', async () => {
    const html = await page(hostile());
    expect(html).not.toContain('<script>alert');
    expect(html.match(/<script/g)).toHaveLength(1);
    expect(html.match(/<\/script/g)).toHaveLength(1);
    expect(html).not.toMatch(/(src|href)="(?!#)/);
    expect(textOf(html)).toContain('&lt;script&gt;alert(1)');
  });
});
