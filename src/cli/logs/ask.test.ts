import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { examined, logFile } from '../../logs/logs.fixture.ts';
import { askPeriod } from './ask-period.ts';
import { commandWith } from './command-with.ts';
import { pickMessages } from './pick-messages.ts';

it('writes the command again, with the answer in place of earlier options of its names', () => {
  const words = ['check', 'my logs', '--enter', 'old', '--key=id', '--verbose'];
  expect(commandWith(words, { enter: ["it's {key}", '$(go)'], key: '' })).toBe(
    `npx redlock-chaos check 'my logs' --verbose --enter 'it'\\''s {key}' --enter '$(go)' --key ''`,
  );
});

it.each([
  ['takes the proposal on Enter', '\n\n\n', { enter: ['Job started'], exit: ['Job finished'] }],
  [
    'asks again after a wrong number',
    '9\n1\n1\n0\n3\n',
    { enter: ['Job started'], holds: ['tick tock'] },
  ],
  ['gives up when the input ends', '1\n', undefined],
])('the picker %s', async (_, typed, answer) => {
  const { question } = await examined([
    logFile('a.log', 'w1 Job started\nw1 tick tock\nw1 Job finished\n'),
  ]);
  expect(
    await pickMessages(question, { input: Readable.from([typed]), output: new PassThrough() }),
  ).toEqual(answer);
});

it.each([
  ['asks again after a wrong one', 'often\n1d\n', { oncePer: '1d' }],
  ['has no default', '\n', undefined],
])('the question for the period %s', async (_, typed, answer) => {
  const logs = [0, 4].map((minute) =>
    logFile(`${minute}.log`, `2026-03-04T10:0${minute}:00Z Calling execute on job DEFAULT.mail\n`),
  );
  expect(
    await askPeriod(await examined(logs), {
      input: Readable.from([typed]),
      output: new PassThrough(),
    }),
  ).toEqual(answer);
});
