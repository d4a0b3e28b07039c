/**
 * Fills in the table that follows the line `<!-- bugs: npm run docs -->`, with the titles that
 * reports print.
 */
import { BREACH_NAMES, BREACHES } from '../../src/model/failures.ts';

const TABLE = /(?<=^<!-- bugs: npm run docs -->\n)(?:\|.*\n)+/m;

export const PAGE_WITH_BUGS = 'docs/concepts/verdicts.md';

export const bugTable = (): string =>
  `| bug | meaning |\n|---|---|\n${BREACH_NAMES.toSorted()
    .map((name) => `| \`${name}\` | ${BREACHES[name].title} |\n`)
    .join('')}`;

export const withBugs = (page: string): string => page.replace(TABLE, bugTable);
