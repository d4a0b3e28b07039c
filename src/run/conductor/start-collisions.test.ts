import { expect, it } from 'vitest';
import { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { startCollisionsIn } from './start-collisions.ts';

const runOf = (begin: Partial<Begin>): RunState =>
  new RunState({
    deciding: { grants: 'one', needs: 'primary' },
    ...{ topology: 'postgresql', contenders: ['c1', 'c2'], nodes: [], keys: [] },
    ...{ work: true, witness: 'work', application: { interval: 500 }, ...begin },
  } as Begin);

it('excuses a few failed starts of an application, but not endless ones', () => {
  const mayHaveCollided = startCollisionsIn({ run: runOf({ failover: 'killed' }) });
  expect(Array.from({ length: 4 }, mayHaveCollided)).toEqual([true, true, true, false]);
});

it('does not excuse a crash of an instance that is at work', () => {
  const run = runOf({ failover: 'killed' });
  const lines = [
    { writer: 'nemesis', type: 'roll-call', step: 'calm', instances: ['c1', 'c2'] },
    { writer: 'c1/1', type: 'enter', op: 1, key: 'job-1' },
  ];
  for (const [at, line] of lines.entries()) run.rollCall.see({ at, ...line } as HistoryEvent, at);
  expect(startCollisionsIn({ run })()).toBe(false);
});
