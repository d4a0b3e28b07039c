import { once } from 'node:events';
import { expect, it } from 'vitest';
import { type Start, withHeadStart } from './head-start.ts';

type Value = { readonly lease: number };

/** A measurement that forecasts a lease of 5, and work that lasts until it counts or is aborted. */
const play = async (result: Value | Error, failure?: Error, secondLease = 5): Promise<string[]> => {
  const steps: string[] = [];
  const measure = async (onForecast: (value: Value) => void): Promise<Value> => {
    onForecast({ lease: 5 });
    onForecast({ lease: secondLease });
    steps.push('measured');
    if (result instanceof Error) throw result;
    return result;
  };
  const work = async ({ lease }: Value, { signal, forecastConfirmed }: Start): Promise<void> => {
    steps.push(`began ${lease}`);
    const aborted = once(signal, 'abort');
    if (!(await forecastConfirmed)) await aborted;
    steps.push(`${signal.aborted ? 'dropped' : 'reported'} ${lease}`);
    if (failure) throw failure;
  };
  await withHeadStart(measure, work).catch((error: Error) => steps.push(error.message));
  return steps;
};

it('works once if the forecast was right', async () => {
  expect(await play({ lease: 5 })).toEqual(['began 5', 'measured', 'reported 5']);
});

it('ends the work on a wrong forecast before it begins anew', async () => {
  expect(await play({ lease: 7 })).toEqual([
    'began 5',
    'measured',
    'dropped 5',
    'began 7',
    'reported 7',
  ]);
});

it("throws the measurement's error once the early work has ended", async () => {
  expect(await play(new Error('refused'), new Error('aborted'))).toEqual([
    'began 5',
    'measured',
    'dropped 5',
    'refused',
  ]);
});

it('throws the error of early work that counts', async () => {
  expect(await play({ lease: 5 }, new Error('no disk'))).toEqual([
    'began 5',
    'measured',
    'reported 5',
    'no disk',
  ]);
});

it('replaces the early work if the forecast changes', async () => {
  expect(await play({ lease: 6 }, undefined, 6)).toEqual([
    'began 5',
    'measured',
    'dropped 5',
    'began 6',
    'reported 6',
  ]);
});
