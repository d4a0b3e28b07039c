/**
 * docs/reference/scenarios.md is what the scenarios say. Here, since neither src/ nor chaos/ may import the
 * other's insides.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { renderScenariosPage } from './scenarios-page.ts';

it('docs/reference/scenarios.md is up to date: else `npm run docs`', () => {
  const page = readFileSync(
    new URL('../../../docs/reference/scenarios.md', import.meta.url),
    'utf8',
  );
  expect(page).toBe(renderScenariosPage(SCENARIOS));
});
