import { expect, it } from 'vitest';
import type { DataFaultFacts } from '../../model/stored/data-facts.ts';
import { sumOfTrials } from '../../model/test-facts.ts';
import { passed, testOf } from '../custom-lock.fixture.ts';
import { changed, runWith } from '../failover.fixture.ts';
import { answerOf } from './answer.ts';
import { failoverInProgress } from './failovers.ts';

it('names a failover in the progress as the table does', async () => {
  const ofData = { failover: 'demoted', server: 'data', product: 'postgresql' } as const;
  const stuck = { ...changed(await runWith('old', 'READONLY'), ofData), dataServer: 'PostgreSQL' };
  const lines = [await runWith('new', 'OK'), stuck].map((run, index) =>
    failoverInProgress(run, { done: index + 1, total: 12 }),
  );
  expect(lines).toEqual([
    'Failover 1 of 12, killed on Redis: works again after 0.1 s',
    'Failover 2 of 12, demoted on PostgreSQL: stuck',
  ]);
});

it('names the forgotten keys of a pass, and offers an invariant for a counter', () => {
  const one: DataFaultFacts = { trials: 1, held: 1 };
  const trials = sumOfTrials(
    { ...one, forgottenKeys: { families: ['session:*'], counters: [] } },
    { ...one, forgottenKeys: { families: ['session:*', 'stock'], counters: ['stock'] } },
  );
  const data = { requests: 2, faults: { 'lost-write': trials } };
  const { exitCode, topics, problems } = answerOf(testOf([passed('calls-in-turn')], { data }));
  expect(exitCode).toBe(0);
  expect(topics[0]).toMatchObject({ name: 'work', result: 'passed', problems: ['forgotten-keys'] });
  expect(topics[0]?.text).toBe('only keys in Redis are lost if the replica lags');
  expect(problems).toMatchObject([
    {
      title: expect.stringContaining('to stock and session:*'),
      effects: [expect.stringContaining('If the number in stock must be exact')],
    },
  ]);
});
