/**
 * Every link and every mention of a page leads to a file and a heading that exist, in the
 * repository and in the installed package.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { PAGES, type Page, productFiles, ROOT, textOf } from './pages.fixture.ts';

/** The anchors that GitHub makes of headings. */
const anchorsIn = (text: string): string[] =>
  [...text.replaceAll(/^```.*?^```/gms, '').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\- ]/gu, '')
      .replaceAll(' ', '-'),
  );

/** `target`: a path from the root of the project, perhaps with an anchor. */
const isDead = (target: string): boolean => {
  const [path = '', anchor] = target.split('#');
  if (!existsSync(join(ROOT, path))) return true;
  return (
    anchor !== undefined && !anchorsIn(readFileSync(join(ROOT, path), 'utf8')).includes(anchor)
  );
};

/** The targets of a page's links and pictures, from the root of the project. */
const targetsOf = ({ path, text }: Page): string[] =>
  [...text.matchAll(/(?:\]\(|\bsrc(?:set)?=")(?!https?:)([^)"]+)/g)].map(([, link = '']) =>
    link.startsWith('#') ? `${path}${link}` : join(dirname(path), link),
  );

it.each(PAGES)('$path has no dead link', (page) => {
  expect(targetsOf(page).filter(isDead)).toEqual([]);
});

it('the README links to every page of the manual', () => {
  const linked = targetsOf({ path: 'README.md', text: textOf('README.md') });
  const unlinked = PAGES.map(({ path }) => path).filter(
    (path) => isPackaged(path) && path !== 'README.md' && !linked.includes(path),
  );
  expect(unlinked).toEqual([]);
});

const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  files: string[];
};

/**
 * By npm's rules: the README is always packed, a folder stands for its content, and the last
 * pattern that matches decides.
 */
const isPackaged = (path: string): boolean => {
  const matches = (pattern: string): boolean =>
    new RegExp(
      `^${pattern.replace(/^!/, '').replaceAll('.', '\\.').replaceAll('*', '[^/]*')}($|[/#])`,
    ).test(path);
  return ['README.md', ...files].findLast(matches)?.startsWith('!') === false;
};

it.each(PAGES.filter(({ path }) => isPackaged(path)))(
  '$path links only to files of the package',
  (page) => {
    expect(targetsOf(page).filter((target) => !isPackaged(target))).toEqual([]);
  },
);

/**
 * `docs/guides/ci.md#gitlab` anywhere, and `'guides/ci.md#gitlab'` as a string, which is how messages name a
 * page.
 */
const MENTION = /(?:\bdocs\/|(?<=['`]))((?!docs\/)(?:[a-z]+\/)?[a-z][a-z-]*\.md(?:#[\w-]+)?)/g;

it('every page and anchor that the product names is in the package', () => {
  const mentions = productFiles().flatMap(({ path, text }) =>
    [...text.matchAll(MENTION)].map(([, page = '']) => ({ path, target: `docs/${page}` })),
  );
  expect(mentions.map(({ target }) => target)).toContain('docs/concepts/which-lock.md');
  expect(mentions.filter(({ target }) => isDead(target) || !isPackaged(target))).toEqual([]);
});
