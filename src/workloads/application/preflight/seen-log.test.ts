import { expect, it } from 'vitest';
import { seenLogOf } from './seen-log.ts';

const START = Date.UTC(2026, 2, 4, 10, 15);

/** Three holds of 200 ms. `delay`: how late each line is read. */
const seen = (format: (time: string, message: string) => string, delay = 0, options = {}) => {
  const lines = Array.from({ length: 6 }, (_, index) => {
    const loggedAt = START + 201 * index + 7;
    const message = `${index % 2 === 0 ? 'acquired' : 'releasing'} lock order:7`;
    return { text: format(new Date(loggedAt).toISOString(), message), wall: loggedAt + delay };
  });
  return seenLogOf([{ text: 'listening', wall: START }, ...lines], options);
};

const HOLDS = ['order:7', 'order:7', 'order:7'];

it('reads text and JSON, in any time zone', async () => {
  expect(await seen((time, message) => `${time} INFO ${message}`)).toMatchObject({
    holds: HOLDS,
    flaw: undefined,
    firstLine: 1,
  });
  expect(await seen((time, msg) => JSON.stringify({ time, msg }))).toMatchObject({
    holds: HOLDS,
    flaw: undefined,
  });
  expect(
    await seen((time, message) => `${time.replace('T10:15', ' 15:45').slice(0, -1)} ${message}`),
  ).toMatchObject({ flaw: undefined });
});

it('reads the messages that the options name', async () => {
  const format = (time: string, message: string): string =>
    `${time} ${message.replace('acquired lock', 'BEGIN').replace('releasing lock', 'END')}`;
  expect(await seen(format)).toBeUndefined();
  expect(await seen(format, 0, { enter: ['BEGIN {key}'], exit: ['END {key}'] })).toMatchObject({
    holds: HOLDS,
  });
});

it('is no witness if it is buffered', async () => {
  expect((await seen((time, message) => `${time} ${message}`, 1_000))?.flaw).toContain('buffer');
  const inOneBurst = ['acquired', 'releasing'].map((verb) => ({
    text: `${verb} lock order:7`,
    wall: START,
  }));
  expect((await seenLogOf(inOneBurst, {}))?.flaw).toContain('buffer');
});

it('dates lines without exact times by when they were read', async () => {
  for (const format of [
    (_: string, message: string) => message,
    (time: string, message: string) => `${time.slice(0, 19)} ${message}`,
  ]) {
    expect(await seen(format)).toMatchObject({
      holds: HOLDS,
      usualHold: 201,
      hasTimes: false,
      flaw: undefined,
    });
  }
});
