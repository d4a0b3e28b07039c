import { expect, it } from 'vitest';
import { mergeHunts } from './merge-hunts.ts';

const THEFT = {
  cause: 'stolen-key',
  breach: { name: 'release:foreign-delete' },
  sentence: 'It deletes.',
  file: 'a.yaml',
  command: 'run a.yaml',
};

const part = (
  index: number,
  { exitCode = 0, finds = [] as object[], lock = 'mine', options = {} } = {},
) => ({
  huntPart: { index, total: 2, lock, topology: 'single', options, exitCode },
  runs: 3,
  sweep: { requests: 4, trials: 20, tried: 20, further: { trials: 10, tried: 5 } },
  finds,
});

const merged = (...parts: readonly object[]) =>
  mergeHunts(new Map(parts.map((one, index) => [`${index}.json`, one])), {
    width: 200,
    color: false,
    unicode: true,
  });

it('adds up what the parts have tried', () => {
  const { text, exitCode } = merged(part(2), part(1));
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(
    /^ Unfinished, and nothing found so far in 2 parts\. The hunt tried all 40 single faults at all 4 requests, and 10 of 20 pairs .* 10 faults are left\./,
  );
  expect(exitCode).toBe(0);
});

it('tells a bug once, although two parts have found it', () => {
  const { text, exitCode } = merged(
    part(1, { exitCode: 1, finds: [THEFT] }),
    part(2, { exitCode: 1, finds: [THEFT] }),
  );
  expect(text.match(/release:foreign-delete/g)).toHaveLength(1);
  expect(exitCode).toBe(1);
});

it('refuses a part that had other options', () => {
  expect(() => merged(part(1), part(2, { options: { anyFailure: 'true' } }))).toThrow(
    '1.json: a part of another hunt: its --any-failure is true',
  );
});

it('has no answer while a part is missing', () => {
  expect(merged(part(1))).toMatchObject({
    text: expect.stringContaining('No answer in 1 part. Missing: part 2 of 2.'),
    exitCode: 4,
  });
});

it.each([
  [[part(1), part(2, { lock: 'other' })], '1.json: a part of another hunt'],
  [[part(1), part(1)], '1.json: part 1 is there twice'],
  [[{ huntPart: 1 }], '0.json: huntPart'],
])('refuses %j', (parts, message) => {
  expect(() => merged(...parts)).toThrow(message);
});
