import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Result } from '../harness/results.ts';
import { findingsOf } from './findings.ts';
import { type Row, readRows } from './libraries.ts';
import { renderPage, withResults } from './page.ts';

const rows = readRows();

/** The page for one row, whose hunt found this cause. */
const pageWith = (cause: string, examined: Row['examined']): string => {
  const method = { options: [], on: 'single', worker: '', build: '', date: '', cores: 2, parallel: 1, took: 0 };
  const hunt: Result = { ...method, subject: '', command: 'hunt', finds: [{ cause, scenario: 'find.yaml' }] };
  return renderPage([findingsOf({ ...(rows[0] as Row), examined }, (_, command) => (command === 'hunt' ? hunt : undefined))]);
};

it.each(['release:foreign-delete', 'stolen-key'])('neither names nor denies an unexamined find: %s', (cause) => {
  const page = pageWith(cause, {});
  expect(page).not.toMatch(/foreign-delete|stolen-key|none found|Nothing failed/);
  expect(page).toContain('Not decided: `hunt`');
});

it('lists an examined find under bugs only if it is one', () => {
  const cause = 'release:foreign-delete';
  expect(pageWith(cause, { [cause]: { is: 'bug', section: 'a' } })).toContain(`| \`${cause}\` |`);
  expect(pageWith(cause, { [cause]: { is: 'limit', section: 'a' } })).toContain('| none found |');
});

it('replaces the results, and keeps the sections below them', () => {
  const sections = '<!-- end of results -->\n\n## Bugs found\n';
  expect(withResults(`old results\n\n${sections}`, [])).toBe(`${renderPage([])}\n${sections}`);
  expect(() => withResults('## Bugs found', [])).toThrow('lacks the line');
});

it('has a section in libraries.md for each examined find', () => {
  const page = readFileSync(new URL('../../docs/libraries.md', import.meta.url), 'utf8');
  const anchors = [...page.matchAll(/^#+ (.*)/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
  const sections = rows.flatMap(({ examined }) => Object.values(examined).map(({ section }) => section));
  expect(anchors).toEqual(expect.arrayContaining(sections));
});
