import { describe, expect, it } from 'vitest';
import type { ServiceOptions } from '../../../../model/service.ts';
import { callOf } from '../../learn/facts/observations.fixture.ts';
import type { Observation } from '../../service/rows/observation.ts';
import { Samples } from './samples.ts';
import { answerOn } from './serial-answer.ts';

const inserting = (tables: readonly string[]) =>
  callOf(1, 'accepted', ...tables.map((table) => `INSERT ${table}`));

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
