/** What a confirmed request owes after an interruption. It usually adds an order and its invoice. */

import { describe, expect, it } from 'vitest';
import type { RequestOutcome } from '../../../model/app-request.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import type { RowChange } from '../facts/row-changes.ts';
import type { Result } from './comparison.ts';
import { EXPIRES } from './key-rows.ts';
import type { Observation, ObservedCall } from './observation.ts';
import { callOf, newRow } from './observations.fixture.ts';
import { Samples } from './samples.ts';
import { answerOn } from './serial-answer.ts';
import { lacksCallToApi, owedTablesIn, type Promised } from './stored-work.ts';

const insertOf = (table: string): string => `INSERT ${table}`;
const inserting = (tables: readonly string[], outcome: RequestOutcome = 'accepted'): ObservedCall =>
  callOf(1, outcome, ...tables.map(insertOf));

const resultOf = (...calls: ObservedCall[]): Result => ({
  calls,
  changes: calls
    .flatMap(({ writes }) => writes)
    .flatMap(({ shape, table = '' }) => (shape === insertOf(table) ? newRow(table, {}) : [])),
  relations: [],
});

const USUAL = inserting(['orders', 'invoices']);

describe('a call to an API', () => {
  const calling = (count: number, ...calls: ObservedCall[]): Result => {
    const { changes, ...result } = resultOf(...calls);
    const effects = Array.from({ length: count }, () => newRow(WORK_NODE, {})).flat();
    return { ...result, changes: [...changes, ...effects] };
  };
  const FAILED = inserting(['orders', 'invoices'], 'unknown');
  const DONE_ALREADY = inserting([]);
  const lacksIn = (trial: Result, twice = calling(1, USUAL, DONE_ALREADY)): boolean =>
    lacksCallToApi(
      { mismatch: { trial, tables: [WORK_NODE] }, samples: [calling(1, USUAL), twice], queues: [] },
      false,
    );

  it('is lacking if a retry confirms the rows of a request that died before it', () => {
    expect(lacksIn(calling(0, FAILED, DONE_ALREADY))).toBe(true);
    expect(lacksIn(calling(1, FAILED, DONE_ALREADY))).toBe(false);
  });

  it('is not owed without a confirmation, or behind a throttle', () => {
    expect(lacksIn(calling(0, FAILED))).toBe(false);
    expect(lacksIn(calling(0, USUAL), calling(1, USUAL, USUAL))).toBe(false);
  });
});

describe('the tables that a confirmed request owes', () => {
  const owedIn = (
    trial: Result,
    {
      first = USUAL,
      second = first,
      keys = [],
      ...promised
    }: Partial<Promised> & {
      first?: ObservedCall;
      second?: ObservedCall;
      keys?: RowChange[];
    } = {},
  ): string[] => {
    const samples = [resultOf(first), resultOf(first, second)].map((sample) => ({
      ...sample,
      changes: [...sample.changes, ...keys],
    }));
    return owedTablesIn(
      { mismatch: { trial, tables: ['orders', 'invoices'] }, samples, queues: [] },
      { hasIdentity: false, attempted: [], count: undefined, ...promised },
    );
  };
  const withoutInvoice = resultOf(inserting(['orders']));

  it('are any that lack their usual row', () => {
    expect(owedIn(withoutInvoice)).toEqual(['invoices']);
  });

  it('include one whose new row lacks its usual update', () => {
    const first = callOf(1, 'accepted', 'INSERT orders', 'INSERT invoices', 'UPDATE orders');
    expect(owedIn(resultOf(USUAL), { first })).toEqual(['orders']);
  });

  it('are none if the request has failed', () => {
    expect(owedIn(resultOf(inserting(['orders'], 'unknown')))).toEqual([]);
  });

  it('are only those of --count, if that names any', () => {
    expect(owedIn(withoutInvoice, { count: ['orders'] })).toEqual([]);
    expect(owedIn(withoutInvoice, { count: ['invoices'] })).toEqual(['invoices']);
  });

  it('include a key only if it does not expire', () => {
    const keys = [
      newRow('key:rate:*', { expiry: EXPIRES }),
      newRow('key:points:*', { expiry: 'no expiry' }),
    ];
    expect(owedIn(resultOf(USUAL), { keys, attempted: ['rate:7', 'points:7'] })).toEqual([
      'key:points:*',
    ]);
  });

  it('leave out one that a throttle may have skipped, unless its write was tried', () => {
    const second = inserting(['orders']);
    expect(owedIn(withoutInvoice, { second })).toEqual([]);
    expect(owedIn(withoutInvoice, { second, attempted: ['invoices'] })).toEqual(['invoices']);
  });

  it('include what a retry has skipped, since it took half of the work for all of it', () => {
    const second = inserting([]);
    const trial = resultOf(inserting(['orders'], 'unknown'), second);
    expect(owedIn(trial, { second })).toEqual(['invoices']);
  });
});

describe("a worker's death during the job of a confirmed request", () => {
  const REQUEST = { name: 'buy', http: { method: 'POST', path: '/' } };
  const observed = (ofJob: readonly string[]): Observation => {
    const { writes } = inserting(ofJob);
    const call = inserting(['orders']);
    return {
      calls: [
        { ...call, writes: [...call.writes, ...writes.map((one) => ({ ...one, isOfJob: true }))] },
      ],
      changes: [...new Set(['orders', ...ofJob])].map((table) => ({
        table,
        key: [],
        added: ['orders', ...ofJob].filter((name) => name === table).map(() => ({ note: 'a' })),
        removed: [],
      })),
    };
  };
  const JOB = ['attempts', 'invoices'];

  it.each<[string, string, string[], ServiceOptions]>([
    ['a bug', 'the job is lost', [], {}],
    ['a bug', 'the job is half done', ['attempts'], {}],
    ['a bug', 'the whole job is done twice', [...JOB, ...JOB], {}],
    ['a warning', 'only a part is there twice', ['attempts', ...JOB], {}],
    ['a warning', 'a job may be lost', [], { delivery: 'at-most-once' }],
    ['a warning', 'a job may be repeated', [...JOB, ...JOB], { delivery: 'at-least-once' }],
  ])('is %s if %s', (verdict, _, ofJob, promise) => {
    const options = { requests: [REQUEST], ...promise };
    const samples = new Samples(options, { data: 'overwritten', ofBackground: [] }, () => 0);
    for (const sample of [observed(JOB), observed(JOB)]) {
      samples.add({ pair: [0, 0], calls: sample.calls }, [sample]);
    }
    const reference = samples.referenceOf([0, 0]);
    const { result, warnings = [] } = answerOn({
      trial: reference.resultOf(observed(ofJob)),
      reference,
      requests: [REQUEST, REQUEST],
      options,
      fault: 'kill',
      worker: 'worker',
      queues: [],
    });
    expect([result, warnings.length]).toEqual(verdict === 'a bug' ? ['broken', 0] : ['holds', 1]);
  });
});
