import { expect, it } from 'vitest';
import { readPage, withResults } from '../harness/markdown.ts';
import { resultOf } from '../harness/results.fixture.ts';
import { type Result, storedIn } from '../harness/results.ts';
import { type Row, readRows } from './libraries.ts';
import { renderPage, renderResults } from './page.ts';

const rows = readRows();
const CAUSE = 'release:foreign-delete';

/** The results of one row, whose test found these causes. */
const pageWith = (
  causes: readonly string[],
  examined: Row['examined'],
  more: Partial<Result> = {},
): string =>
  renderResults([{ ...(rows[0] as Row), examined }], () =>
    resultOf('', ['no-renewal', ...causes], {
      sweep: { requests: 1, trials: 9, tried: 4 },
      ...more,
    }),
  );

it('neither names nor denies an unexamined find', () => {
  expect(pageWith([CAUSE], {})).toContain('| an unexamined finding | `no-renewal` |');
});

it('names an examined find as a bug only if it is one, and says when the test missed it', () => {
  expect(pageWith([CAUSE], { [CAUSE]: { is: 'bug', section: 'a' } })).toContain(
    `| [\`${CAUSE}\`](#a); no fix exists |`,
  );
  expect(pageWith([], { [CAUSE]: { is: 'bug', section: 'a' } })).toContain('(#a) (missed);');
  expect(pageWith([CAUSE], { [CAUSE]: { is: 'limit', section: 'a' } })).not.toContain(CAUSE);
});

it('shows no unfinished test as a clean one', () => {
  expect(pageWith([], {}, { exitCode: 3 })).toContain('4 of 9; no full answer');
  expect(pageWith([], {}, { exitCode: 4 })).toContain('4 of 9; no full answer');
  expect(pageWith([], {}, { error: 'the program ended' })).not.toContain('none found');
});

it('shows the stored results: else `npm run bench:libraries -- --page-only`', () => {
  const page = readPage('libraries');
  expect(page).toBe(
    withResults(
      page,
      'libraries',
      renderPage(rows, storedIn(`${import.meta.dirname}/results.jsonl`)),
    ),
  );
});

it('has a section in the README for each examined find', () => {
  const anchors = [...readPage('libraries').matchAll(/^#+ (.*)/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
  const sections = rows.flatMap(({ examined }) =>
    Object.values(examined).map(({ section }) => section),
  );
  expect(anchors).toEqual(expect.arrayContaining(sections));
});
