import { afterEach, expect, it } from 'vitest';
import { millisToNanos } from '../../model/time.ts';
import { Recorder } from './recorder.ts';
import { Stage } from './stage.fixture.ts';

let stage: Stage;
afterEach(() => stage[Symbol.asyncDispose]());

it('says when its event loop did not run, before the line that comes after it', async () => {
  stage = new Stage();
  let now = 0;
  const clock = { ...stage.clock, now: () => millisToNanos(now) };
  let wrote = 0;
  using recorder = new Recorder(stage.writer('c1'), clock, () => {
    wrote += 1;
  });
  recorder.watchGaps();
  recorder.record({ type: 'started', pid: 1 });
  now = 50; // not yet a gap
  recorder.record({ type: 'enter', op: 1, key: 'k' });
  now = 101;
  recorder.record({ type: 'exit', op: 1, key: 'k' });
  expect(stage.history).toMatchObject([
    { type: 'started', seq: 1, at: 0 },
    { type: 'enter', seq: 2, at: millisToNanos(50) },
    { type: 'gap', seq: 3, from: millisToNanos(50), to: millisToNanos(101) },
    { type: 'exit', seq: 4, at: millisToNanos(101) },
  ]);
  expect(wrote).toBe(4);
});

it('says so too where nothing else is to be said', async () => {
  stage = new Stage();
  let late = 0;
  const clock = { ...stage.clock, now: () => stage.clock.now() + millisToNanos(late) };
  using recorder = new Recorder(stage.writer('c1'), clock, () => {});
  recorder.watchGaps();
  await stage.wait(500);
  expect(stage.history).toEqual([]);
  late = 200;
  await stage.wait(20);
  expect(stage.history).toMatchObject([
    { type: 'gap', from: millisToNanos(500), to: millisToNanos(720) },
  ]);
});

it('takes no time before the workload for a gap', async () => {
  stage = new Stage();
  using recorder = new Recorder(stage.writer('c1'), stage.clock, () => {});
  recorder.record({ type: 'started', pid: 1 });
  await stage.wait(500);
  recorder.watchGaps();
  recorder.record({ type: 'enter', op: 1, key: 'k' });
  expect(stage.history.map(({ type }) => type)).toEqual(['started', 'enter']);
});
