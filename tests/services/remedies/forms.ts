/** Gives each form of each case its own routes, tables and key, so that one test can race many. */
import type { Case } from './case.ts';
import {
  DOCUMENT_CHECK_CASES,
  DOCUMENT_REDIS_CASES,
  DOCUMENT_UPDATE_CASES,
} from './document-cases.ts';
import { CACHE_CASES, REDIS_CASES } from './redis-cases.ts';
import { CHECK_CASES, UPDATE_CASES } from './sql-cases.ts';

/** A test takes at most 20 requests, so the cases on each database need two suites. */
export const SUITES = {
  updates: UPDATE_CASES,
  checks: CHECK_CASES,
  redis: REDIS_CASES,
  cache: CACHE_CASES,
  documentUpdates: DOCUMENT_UPDATE_CASES,
  documentChecks: DOCUMENT_CHECK_CASES,
  documentsAndRedis: DOCUMENT_REDIS_CASES,
};
export type Suite = keyof typeof SUITES;
export type Stage = 'broken' | 'mended';

export const formsOf = (suite: Suite, stage: Stage) =>
  Object.entries<Case>(SUITES[suite]).flatMap(([name, { broken, mended, ...expected }]) =>
    Object.entries(stage === 'broken' ? { broken } : mended).map(
      ([fix, { setup, prepare, routes }]) => ({
        ...expected,
        name,
        fix,
        setup,
        prepare,
        routes: routes.map((handler, at) => ({ path: `/${name}/${fix}/${'ab'[at]}`, handler })),
        withNames: (text: string) => text.replaceAll('@', `${name}_${fix}_`.toLowerCase()),
      }),
    ),
  );
