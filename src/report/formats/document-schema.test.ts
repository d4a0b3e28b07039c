/**
 * The published schema fits what is written, and what is written has nothing that the schema does
 * not tell.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../../judge/check-history.ts';
import type { RunResult } from '../../model/verdict.ts';
import {
  breachedRun,
  CANCEL_RACE,
  FOREIGN_DELETE,
  failedRun,
  racedRun,
} from '../breach.fixture.ts';
import { RECORDED } from '../recorded.fixture.ts';
import { reported } from '../reported.fixture.ts';
import { result } from '../result.fixture.ts';
import { documentJsonSchema } from './document-schema.ts';
import { renderJson } from './json.ts';

/** With every field named: the published one lets later versions add some. */
const strict = JSON.parse(
  JSON.stringify(documentJsonSchema()).replaceAll(
    '"additionalProperties":{}',
    '"additionalProperties":false',
  ),
);
const faultsOf = (schema: object, document: unknown): string[] => {
  const ajv = new Ajv2020({ allErrors: true, allowUnionTypes: true });
  ajv.validate(schema, document);
  return (ajv.errors ?? []).map(
    ({ instancePath, message, params }) => `${instancePath} ${message} ${JSON.stringify(params)}`,
  );
};

it('is what is published: else `npx vitest run --project unit src/report/formats/document-schema.test.ts -u`', async () => {
  await expect(`${JSON.stringify(documentJsonSchema(), null, 2)}\n`).toMatchFileSnapshot(
    '../../../docs/runs.schema.json',
  );
});

it('fits documents of now and of earlier runs, field by field', async () => {
  const story = new HistoryBuilder()
    .acquireAndEnter('c1')
    .refused('c3')
    .wait(100)
    .acquireAndEnter('c2')
    .exitAndRelease('c1')
    .exitAndRelease('c2');
  const judged = await checkHistory(bytesOf(story.finish()));
  const stored = JSON.parse(readFileSync(join(RECORDED, 'result.json'), 'utf8')) as RunResult;
  const runs = [
    ...reported().runs,
    stored,
    breachedRun('late-release', FOREIGN_DELETE),
    racedRun(CANCEL_RACE),
    failedRun({
      mistakes: ['mutual-exclusion:overrun'],
      precaution: 'no-renewal',
      advice: 'Renew the lease.',
    }),
    result({
      trial: 2,
      checks: judged.checks,
      tries: [{ seed: '7f3a', verdict: 'inconclusive', folder: 'before' }],
    }),
  ];
  const shard = {
    index: 1,
    total: 2,
    options: { seed: '7' },
    runs: [{ scenario: 'failover', lock: 'redlock', trial: 1, shard: 2 }],
  };
  const document = JSON.parse(
    renderJson(reported({ runs, failure: 'interrupted by SIGTERM', shard })),
  );
  expect(faultsOf(strict, document)).toEqual([]);
  expect(faultsOf(documentJsonSchema(), { ...document, later: 1 })).toEqual([]);
});

it('refuses what is none', () => {
  const document = JSON.parse(renderJson(reported()));
  expect(faultsOf(documentJsonSchema(), { ...document, schema: 3 })).not.toEqual([]);
  expect(
    faultsOf(documentJsonSchema(), {
      ...document,
      runs: [{ ...document.runs[0], verdict: 'fine' }],
    }),
  ).not.toEqual([]);
});

it('has the totals before the runs, which are long', () => {
  const text = renderJson(reported());
  expect(text.indexOf('\n  "runs": [')).toBeGreaterThan(text.indexOf('"totals"'));
  expect(JSON.parse(text)).toMatchObject({
    schema: 2,
    version: '1.0.0',
    totals: {
      runs: 7,
      asExpected: 2,
      judged: 5,
      skipped: 1,
      verdicts: { violated: 2, inconclusive: 2, unavailable: 1, holds: 2, unknown: 0 },
    },
  });
});
