import { expect, it } from 'vitest';
import type { Batch } from './batch.ts';
import type { PlannedTrial } from './planned-trial.ts';
import { TrialQueue } from './trial-queue.ts';

const trialsOf = (count: number, more = (_: number) => ({})) =>
  Array.from(
    { length: count },
    (_, index) => ({ name: `t${index}`, ...more(index) }) as PlannedTrial,
  );
const queueOf = (trials: PlannedTrial[], startTime = 1_000, processors = 2) =>
  new TrialQueue(trials, { timeOf: () => 2_000, startTime, processors });
const names = (trials: readonly PlannedTrial[]) => trials.map(({ name }) => name);
const open = (queue: TrialQueue) => queue.open() as Batch;

const openAll = (queue: TrialQueue) => {
  const batches = [];
  while (queue.needsRun) batches.push(open(queue));
  return batches;
};

it('gives the next trial to the run that is free first', () => {
  const queue = queueOf(trialsOf(6));
  const slow = open(queue);
  const quick = open(queue);
  for (const step of ['t1', 't2', 't3']) quick.claim(step);
  expect(['warm-up', 't0', 't1', 't2', 't3', 't4'].filter((step) => slow.claim(step))).toEqual([
    'warm-up',
    't0',
    't4',
  ]);
  expect([names(quick.taken), queue.size]).toEqual([['t1', 't2', 't3'], 1]);
});

it('says how far each trial is, and counts one as running until its batch has ended', () => {
  const queue = queueOf(trialsOf(4));
  const states = () => queue.progress.map(({ state }) => state);
  const batch = open(queue);
  batch.claim('t1');
  queue.drop(({ name }) => name === 't3');
  batch.close();
  expect(states()).toEqual(['done', 'running', 'waiting', 'dropped']);
  queue.giveBack(batch.taken.slice(0, 1), []);
  batch.end();
  expect(states()).toEqual(['waiting', 'done', 'waiting', 'dropped']);
});

it('deals each trial once, in bounded batches that mix no leases', () => {
  const trials = trialsOf(900, (index) => ({ ttl: index % 3, isAlone: index % 100 === 0 }));
  const queue = queueOf(trials, 60_000);
  const batches = [] as PlannedTrial[][];
  while (queue.needsRun) {
    for (const batch of openAll(queue)) {
      for (const step of names(batch.planned)) batch.claim(step);
      batches.push(batch.taken);
    }
  }
  expect(names(batches.flat()).sort()).toEqual(names(trials).sort());
  expect(Math.max(...batches.map(({ length }) => length))).toBe(60);
  expect(
    batches.filter(
      (taken) =>
        taken.length > 1 && taken.some(({ ttl, isAlone }) => isAlone || ttl !== taken[0]?.ttl),
    ),
  ).toEqual([]);
});

it('starts fewer runs of a lock that starts slowly, and more on more processors', () => {
  const runs = (startTime: number, processors: number) =>
    openAll(queueOf(trialsOf(100), startTime, processors)).length;
  expect(runs(10_000, 2)).toBeLessThan(runs(1_000, 2));
  expect(runs(10_000, 8)).toBeGreaterThan(runs(10_000, 2));
});

it('replaces a run that ends early', () => {
  const queue = queueOf(trialsOf(3), 60_000);
  const batch = open(queue);
  expect(queue.needsRun).toBe(false);
  batch.close();
  expect([batch.claim('t1'), names(open(queue).planned)]).toEqual([false, ['t1', 't2']]);
});

it('repeats a failed trial twice', () => {
  const queue = queueOf(trialsOf(1));
  let tries = 0;
  for (let batch = queue.open(); batch && tries < 10; batch = queue.open()) {
    tries += 1;
    queue.giveBack([], batch.taken);
  }
  expect(tries).toBe(3);
});

it('lets a run go on with plain trials of its lease after a series, and never the other way round', () => {
  const plain = {};
  const probe = { series: 'probes' };
  const otherLease = { ttl: 9 };
  const queue = queueOf(
    trialsOf(6, (index) => [plain, plain, probe, probe, plain, otherLease][index] ?? {}),
    60_000,
  );
  expect(openAll(queue).map(({ planned }) => names(planned).join(' '))).toEqual([
    't0 t1 t4',
    't2 t3 t1 t4',
    't5',
  ]);
});

it('counts the runs that series will bring, and the warm-up of another one', () => {
  const plainRuns = (series: number, warmUp: number) => {
    const trials = trialsOf(60, (index) => (index < series ? { series: `s${index}` } : {}));
    return (
      openAll(
        new TrialQueue(trials, { timeOf: () => 2_000, startTime: 1_000, warmUp, processors: 2 }),
      ).length - series
    );
  };
  expect(plainRuns(5, 0)).toBeLessThanOrEqual(plainRuns(0, 0) - 4);
  expect(plainRuns(0, 10_000)).toBeLessThan(plainRuns(0, 0));
});

it('starts plain trials and lone ones in turn, and then also gives a long series more runs', () => {
  const trials = trialsOf(400, (index) => {
    if (index < 200) return {};
    return index < 390 ? { series: 'long' } : { isAlone: true };
  });
  const firsts = openAll(queueOf(trials)).map(
    ({ taken: [first] }) => first?.series ?? (first?.isAlone ? 'alone' : 'plain'),
  );
  expect(firsts.slice(0, 4)).toEqual(['plain', 'long', 'plain', 'alone']);
  expect(firsts.slice(8, 14)).toEqual(['plain', 'alone', 'long', 'alone', 'long', 'alone']);
});

it('uses the runs that are still up, however long they took to start', () => {
  let idleRuns = 3;
  const hasIdleRun = () => idleRuns > 0;
  const queue = new TrialQueue(trialsOf(9), { timeOf: () => 2_000, startTime: 60_000, hasIdleRun });
  for (; queue.needsRun; idleRuns -= 1) open(queue);
  expect(idleRuns).toBe(0);
});

it('puts discovered trials behind the waiting ones, even one that has had its turn', () => {
  const trials = trialsOf(3);
  const queue = queueOf(trials.slice(0, 2));
  open(queue).end();
  queue.addLast(trials.filter(({ name }) => name !== 't1'));
  expect(names(open(queue).planned)).toEqual(['t1', 't0', 't2']);
});
