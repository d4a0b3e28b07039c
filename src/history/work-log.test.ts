import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { clockFrom } from '../model/time.ts';
import { WorkLog } from './work-log.ts';

let folder = '';
let work: WorkLog;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  writeFileSync(join(folder, 'history'), '');
  work = new WorkLog({
    file: join(folder, 'work'),
    history: join(folder, 'history'),
    clock: clockFrom('0'),
    onLines: () => {},
  });
});

afterEach(() => {
  work[Symbol.dispose]();
  rmSync(folder, { recursive: true });
});

const says = (...lines: readonly string[]): string[] => {
  appendFileSync(join(folder, 'work'), lines.map((line) => `${line}\n`).join(''));
  work.poll();
  return readFileSync(join(folder, 'history'), 'utf8').trimEnd().split('\n');
};

const line = (who: string, type: string, key = 'a'): string => JSON.stringify({ who, type, key });

it('makes numbered lines of what programs wrote, in their order', () => {
  const written = says(
    line('c1/7', 'enter'),
    line('c2/8', 'ENTER', 'b'),
    line('c1/7', 'exit'),
    line('c1/7', 'enter'),
  ).map((text) => JSON.parse(text));
  expect(written).toMatchObject([
    { writer: 'c1/7', incarnation: 1, seq: 1, type: 'enter', op: 1, key: 'a' },
    { writer: 'c2/8', seq: 1, type: 'enter', op: 2, key: 'b' },
    { writer: 'c1/7', seq: 2, type: 'exit', op: 1 },
    { writer: 'c1/7', seq: 3, type: 'enter', op: 3 },
  ]);
  expect(work.inside.size).toBe(2);
});

it('tells two stays apart where a program takes what it is at work on once more', () => {
  const written = says(line('c1/7', 'enter'), line('c1/7', 'enter'), line('c1/7', 'exit')).map(
    (text) => JSON.parse(text),
  );
  expect(written.map(({ writer, type, op }) => [writer, type, op])).toEqual([
    ['c1/7', 'enter', 1],
    ['c1/7/2', 'enter', 2],
    ['c1/7/2', 'exit', 2],
  ]);
});

it('takes no notice of an empty line', () => {
  expect(says(line('c1/7', 'enter'), '', line('c1/7', 'exit'))).toHaveLength(2);
  expect(() => work.finish()).not.toThrow();
});

it('ends the run where a program wrote over what others had written', () => {
  says(line('c1/7', 'enter'));
  writeFileSync(join(folder, 'work'), `${line('c2/8', 'enter')}\n`);
  expect(() => work.finish()).toThrow('wrote over what others had written');
});

it('keeps its lines apart from those of its contender', () => {
  expect(JSON.parse(says(line('c1', 'enter'))[0] ?? '')).toMatchObject({ writer: 'c1/work' });
});

it.each(['not JSON', '{"who":"c1","type":"began","key":"a"}', line('c1/7', 'exit')])(
  'leaves %s as it is, for whoever judges the history',
  (text) => {
    expect(says(text)).toEqual([text]);
    expect(work.misread).toBe(text);
  },
);

it('ends what a contender was at work on when that dies, and counts its next life', () => {
  says(line('c1/7', 'enter'), line('c11/9', 'enter', 'b'));
  const death = {
    writer: 'conductor',
    incarnation: 1,
    seq: 1,
    at: 0,
    type: 'death',
    contender: 'c1',
    of: 1,
    code: null,
    signal: 'SIGKILL',
  } as const;
  expect(work.died(death)).toEqual([
    { type: 'death', contender: 'c1/7', of: 1, code: null, signal: 'SIGKILL' },
  ]);
  expect(work.died(death)).toEqual([]);
  expect(JSON.parse(says(line('c1/7', 'enter')).at(-1) ?? '')).toMatchObject({
    writer: 'c1/7',
    incarnation: 2,
    seq: 1,
  });
});

it('copies what a hold claims', () => {
  const [written = ''] = says(
    JSON.stringify({ who: 'c1/a', type: 'enter', key: 'a', permits: 3, shared: true }),
  );
  expect(JSON.parse(written)).toMatchObject({ permits: 3, shared: true });
});

it('keeps only the outer hold of a reentrant lock', () => {
  work[Symbol.dispose]();
  work = new WorkLog({
    file: join(folder, 'work'),
    history: join(folder, 'history'),
    clock: clockFrom('0'),
    onLines: () => {},
    isReentrant: true,
  });
  const types = (written: readonly string[]): unknown[] =>
    written.map((text) => JSON.parse(text).type);
  expect(types(says(line('c1/7', 'enter'), line('c1/7', 'enter'), line('c1/7', 'exit')))).toEqual([
    'enter',
  ]);
  expect(types(says(line('c1/7', 'exit')))).toEqual(['enter', 'exit']);
});
