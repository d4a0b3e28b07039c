import { expect, it } from 'vitest';
import { isoDate } from '../../model/time.ts';
import { answerOn, examined, logFile, START_TIME } from '../logs.fixture.ts';
import { withAnswer } from './answers.ts';

const lines = (text: string, ...seconds: number[]): string[] =>
  seconds.map((second) => `${isoDate(START_TIME + 1_000 * second)} INFO ${text}`);
const examinedLines = (logs: string[][]) =>
  examined(logs.map((log, index) => logFile(`${index}.log`, log.join('\n'))));

it.each([
  [
    'two workers in step',
    [lines('Rechnungen verschickt', 0, 300), lines('Rechnungen verschickt', 0.2, 300.2)],
    '5m',
  ],
  ['one extra run in a rhythm', [lines('digest mailed', 0, 10, 20, 20.5, 30)], '10s'],
  ['two lines and no rhythm', [lines('Queueing periodic digest', 5, 35)], '1m'],
  ['two lines around a full minute', [lines('digest mailed', 59, 60)], '1h'],
  [
    'one item on two workers',
    [
      [...lines('Billing tenant 7', 0), ...lines('Billing tenant 8', 1)],
      lines('Billing tenant 8', 1.1),
    ],
    '1m',
  ],
])('proposes a command that shows the repeat, for %s', async (_, logs, period) => {
  const { result, question } = await examinedLines(logs);
  const answer = question.suggestions[0]?.answer ?? {};
  expect([result.exitCode, answer.oncePer]).toEqual([3, period]);
  expect(await answerOn(logs, withAnswer({}, answer))).toMatch(/^1/);
});

it.each([
  ['a steady pace', [lines('digest mailed', 0, 5, 10, 15)]],
  ['a steady pace with an outage', [lines('digest mailed', 0, 5, 10, 200, 205)]],
  ['workers that take turns', [lines('digest mailed', 0, 20), lines('digest mailed', 10, 30)]],
  ['different items', [lines('Billing tenant 7', 0), lines('Billing tenant 8', 0.1)]],
  [
    'items in a field',
    [lines('tenant=t7 msg="invoice mailed"', 0), lines('tenant=t8 msg="invoice mailed"', 0.1)],
  ],
  [
    'two steps of one run',
    [[...lines('digest', 0), ...lines('digest on its way', 1), ...lines('digest', 3_600)]],
  ],
  [
    'services that come up together',
    [lines('Server listening', 0), lines('Server listening', 0.1)],
  ],
  [
    'a tick before a lock',
    [lines('tick tock', 0), [...lines('tick tock', 0.1), ...lines('lock is busy', 0.2)]],
  ],
])('proposes nothing for %s', async (_, logs) => {
  expect((await examinedLines(logs)).question.suggestions).toEqual([]);
});
