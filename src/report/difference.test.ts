import { describe, expect, it } from 'vitest';
import type { Breach } from '../model/stored/breach.ts';
import { CANCEL_RACE, racedRun } from './breach.fixture.ts';
import { testOf } from './custom-lock.fixture.ts';
import { renderGithub } from './formats/github.ts';
import { renderJson } from './formats/json.ts';
import { FORMATS } from './formats.fixture.ts';
import type { Reported } from './report.ts';
import { HOSTILE } from './reported.fixture.ts';
import { renderConclusion } from './terminal/conclusion.ts';
import { drawDifference } from './terminal/difference.ts';
import { widthOf } from './text/columns.ts';
import { styleOf } from './text/style.ts';

const VIEW_RACE: Breach = {
  name: 'data:race',
  title: 'GET /view races with itself',
  advice: 'Increment the counter in one query.',
  difference: {
    rows: [{ what: 'pages.views', inTurn: 'up by 2', atOnce: 'up by 1' }],
    order: ['GET /view', 'GET /view'],
    ignorable: [],
  },
  proof: [{ at: 1e9, line: 3, actor: 'c1', node: 'data', text: 'UPDATE pages' }],
};

const testWith = (...breaches: Breach[]): Reported => testOf(breaches.map(racedRun));

const inOrder = (...texts: string[]): RegExp => new RegExp(texts.join('[^]*'));

describe.each(Object.entries(FORMATS))('%s', (format, render) => {
  it('shows each racing pair with its difference, its queries and its remedy', async () => {
    const text = await render(testWith(CANCEL_RACE, VIEW_RACE));
    expect(text).toMatch(
      inOrder(
        'POST /cancel races with POST /pay',
        'one after the other',
        'at once',
        'orders.state',
        'paid',
        'cancelled',
        'shows POST /pay, then POST /cancel',
        'UPDATE orders',
      ),
    );
    expect(text).toMatch(
      inOrder('GET /view races with itself', 'up by 2', 'up by 1', 'UPDATE pages'),
    );
    expect(text).toMatch(inOrder('Lock the row', 'Increment the'));
    // The short answer leaves this to `report 1`.
    const offer = inOrder('is harmless, add', '--ignore column:orders.state,column:payments.sum');
    expect(offer.test(text)).toBe(format !== 'answer');
  });

  it('names no order for one request, and offers no option if none would help', async () => {
    expect(await render(testWith(VIEW_RACE))).not.toMatch(/No other order|is harmless/);
  });

  it("keeps the user's names and values as text", async () => {
    const rows = [{ what: HOSTILE, inTurn: HOSTILE, atOnce: HOSTILE }];
    const difference = { rows, order: [HOSTILE, 'b'], ignorable: [HOSTILE] };
    const text = await render(testWith({ ...CANCEL_RACE, difference }));
    for (const control of ['\u001b', '\u0000', '\u202e']) expect(text).not.toContain(control);
    expect(text).not.toMatch(/^\s*::error::x/m);
    if (['html', 'junit', 'markdown'].includes(format)) {
      const outsideCodeBlocks =
        format === 'markdown' ? text.replace(/^(`{3,})(?:text|sh)\n.*?\n\1$/gms, '') : text;
      expect(outsideCodeBlocks).not.toContain('<script>alert');
    }
  });
});

it('lists each pair as a bug of its own in JSON, and counts both', () => {
  const all = testWith(CANCEL_RACE, VIEW_RACE);
  expect(JSON.parse(renderJson(all)).groups.bugs).toMatchObject([
    { title: CANCEL_RACE.title, difference: CANCEL_RACE.difference, runs: [0] },
    { title: VIEW_RACE.title, difference: VIEW_RACE.difference, runs: [1] },
  ]);
  expect(renderConclusion(all, {}, all.display)).toContain('2 bugs fail the test');
});

it('quotes an option that the shell would split', () => {
  const difference = { rows: [], order: [], ignorable: ['column:order items.sum'] };
  expect(renderGithub(testWith({ ...CANCEL_RACE, difference }))).toContain(
    "add --ignore 'column:order items.sum'",
  );
});

describe('the table in the terminal', () => {
  const draw = (width: number, rows = CANCEL_RACE.difference.rows) =>
    drawDifference(
      { rows, order: [], ignorable: [] },
      styleOf({ width, color: false, unicode: true }),
    );

  it('has a column for each way to send the requests', () => {
    expect(draw(80)).toEqual([
      '                    one after the other   at once',
      '     replies        200, 409              200, 200',
      '     orders.state   paid                  cancelled',
      '     payments       1 new row             1 new row',
    ]);
  });

  it.each([60, 80, 120])('fits into %i columns, and loses no word', (width) => {
    const row = {
      what: 'public.order_items.state',
      inTurn: 'one '.repeat(12),
      atOnce: '注文 '.repeat(15),
    };
    const lines = draw(width, [row]);
    expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(width);
    expect(lines.join().match(/注文/g)).toHaveLength(15);
  });
});
