/**
 * Every link and every mention of a page leads to a file and a heading that exist, in the
 * repository and in the installed package.
 */
// @module-tag repository
import { existsSync, readdirSync, readFileSync } from 'node:fs';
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

/** The source folders keep the rules behind the manual, and link to it. */
it('the READMEs of the source folders have no dead link', () => {
  const readmes = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('README.md'))
    .map((name) => ({
      path: join('src', name),
      text: readFileSync(join(ROOT, 'src', name), 'utf8'),
    }));
  expect(readmes.flatMap(targetsOf).filter(isDead)).toEqual([]);
});

const INDEX = 'docs/README.md';

it('the index links to every page of the manual', () => {
  const linked = targetsOf({ path: INDEX, text: textOf(INDEX) });
  const unlinked = PAGES.map(({ path }) => path).filter(
    (path) => path.startsWith('docs/') && path !== INDEX && !linked.includes(path),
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

/** Whoever follows a link to these needs a clone anyway. */
const FOR_CONTRIBUTORS = ['CONTRIBUTING.md', 'ARCHITECTURE.md'];

it.each(PAGES.filter(({ path }) => isPackaged(path)))(
  '$path links only to files of the package',
  (page) => {
    const outside = targetsOf(page).filter((target) => !isPackaged(target));
    expect(outside.filter((target) => !FOR_CONTRIBUTORS.includes(target))).toEqual([]);
  },
);

/**
 * `docs/guides/ci.md#gitlab` anywhere, and `'guides/ci.md#gitlab'` as a string, which is how
 * messages name a page.
 */
const MENTION = /(?:\bdocs\/|(?<=['`]))((?!docs\/)(?:[a-z]+\/)?[a-z][a-z-]*\.md(?:#[\w-]+)?)/g;

it('every page and anchor that the product names is in the package', () => {
  const mentions = productFiles().flatMap(({ path, text }) =>
    [...text.matchAll(MENTION)].map(([, page = '']) => ({ path, target: `docs/${page}` })),
  );
  expect(mentions.map(({ target }) => target)).toContain('docs/concepts/which-lock.md');
  expect(mentions.filter(({ target }) => isDead(target) || !isPackaged(target))).toEqual([]);
});
