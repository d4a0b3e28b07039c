// @module-tag repository
import { expect, it } from 'vitest';
import { productFiles, textOf } from './pages.fixture.ts';
import { REFERENCE_PAGE, renderReferencePage } from './reference-page.ts';

it('the reference is current: else `npm run docs`', () => {
  expect(textOf(REFERENCE_PAGE)).toBe(renderReferencePage());
});

it('the reference has at most 5,000 words', () => {
  expect(renderReferencePage().trim().split(/\s+/).length).toBeLessThanOrEqual(5_000);
});

/** The files that build the environment of the user's programs and commands. */
const SETS_VARIABLES =
  /\/(contender-context|start-driver|start-service|clients|kind|data-server|preparation)\.ts$/;

it('the reference has every variable that a program gets', () => {
  const variables = productFiles()
    .filter(({ path }) => SETS_VARIABLES.test(path))
    .flatMap(({ text }) => text.match(/(?<=(?:^|[{,]) +)[A-Z][A-Z_]{3,}(?=: )/gm) ?? []);
  expect(variables).toEqual(expect.arrayContaining(['LOCK_TTL_MS', 'REDIS_URL', 'COOKIES']));
  const page = renderReferencePage();
  expect(variables.filter((name) => !page.includes(`\`${name}\``))).toEqual(['PYTHONUNBUFFERED']);
});
