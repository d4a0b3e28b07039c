/**
 * Where logs allow two readings, the report names the cause, and proposes only commands that move
 * on.
 */
import { describe, expect, it } from 'vitest';
import { parsePeriod } from '../../model/period.ts';
import { isoDate } from '../../model/time.ts';
import { answerOn, examined, logFile, START_TIME } from '../logs.fixture.ts';
import type { JudgeLogsOptions } from '../overlaps/judge-logs.ts';
import { withAnswer } from './answers.ts';

const timed = (...lines: readonly string[]): string[] =>
  lines.map((line, step) => `${isoDate(START_TIME + 3_000 * step)} ${line}`);
const suggestionsFor = async (logs: readonly string[][], options: JudgeLogsOptions = {}) => {
  const files = logs.map((log, index) => logFile(`${index}.log`, log.join('\n')));
  return (await examined(files, options)).question.suggestions;
};

describe('two names that begin and end the same work', () => {
  const options = { enter: 'starting', exit: 'finished' };
  const sideBySide = (one: string, other: string): string[] =>
    timed(`${one} starting`, `${other} starting`, `${one} finished`, `${other} finished`);

  it.each([
    ['Service [backup:1]', 'Service [mailer:2]'],
    ['mail-worker.1', 'search-worker.1'],
    ['backup1 INFO step', 'mailer1 INFO step'],
  ])('are not taken for workers of one lock: %s', async (one, other) => {
    const log = sideBySide(one, other);
    expect(await answerOn([log], options)).toMatch(/^3: Nothing says which lock/);
    const [first] = await suggestionsFor([log]);
    expect(await answerOn([log], withAnswer({}, first?.answer ?? {}))).toMatch(/^[03]/);
    expect(await answerOn([log], { ...options, key: '' })).toMatch(/^1/);
  });

  it.each([
    ['Service [backup:1]', 'Service [backup:2]'],
    ['web-7d4b9-x2k8p', 'web-5fc6d-q9z7w'],
    ['[main]', '[pool-1-thread-2]'],
    ['alpha1 leader', 'beta2 leader'],
  ])('are workers if they are instances, threads or leaders: %s', async (one, other) => {
    expect(await answerOn([sideBySide(one, other)], options)).toMatch(/^1/);
  });
});

it.each<[string, string[], JudgeLogsOptions]>([
  ['starts', timed('Running digest'), { enter: 'Running {key}', oncePer: parsePeriod('1m') }],
  ['holds', timed('acquired lock tax', 'released lock tax'), {}],
])('says that two logs have the same %s, and how to count both', async (_, log, options) => {
  expect(await answerOn([log, log], options)).toMatch(/^3: The same lines stand in several logs/);
  const [first] = await suggestionsFor([log, log], options);
  expect(await answerOn([log, log], withAnswer(options, first?.answer ?? {}))).toMatch(
    /^1: .*a\.log.* b\.log/,
  );
});

describe('an exit that every worker also logs at its start', () => {
  const logOf = (enter: string, exit: string): string[] =>
    timed(`n1 ${exit}`, `n2 ${exit}`, `n2 ${enter}`, `n2 ${exit}`, `n1 ${enter}`);

  it.each([
    ['election succeeded', 'following'],
    ['work begins', 'idle'],
  ])('is named as the cause, and the same command is not proposed: %s', async (enter, exit) => {
    const options = { enter, exit };
    expect(await answerOn([logOf(enter, exit)], options)).toMatch(
      /^3: .*without the lock, as at their start/,
    );
    expect(
      (await suggestionsFor([logOf(enter, exit)], options)).map(({ answer }) => answer),
    ).not.toContainEqual({});
  });

  it('does not make a periodic job of an election', async () => {
    expect(await suggestionsFor([logOf('election over', 'follower up')])).toEqual([]);
  });
});
