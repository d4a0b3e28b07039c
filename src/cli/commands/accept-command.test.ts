import { execFile } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { promisify } from 'node:util';
import { afterEach, expect, it, vi } from 'vitest';
import { DEFAULT_BASELINE } from '../../model/problem.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { breachedRun, FOREIGN_DELETE } from '../../report/breach.fixture.ts';
import { runWith, testWith } from '../../report/failover.fixture.ts';
import type { CommandRuns } from '../../report/report.ts';
import { thisOwner } from '../../servers/runtime/owner.ts';
import { openBaseline, withUpdatedBaseline } from '../baseline/use-baseline.ts';
import { createProgram } from '../program.ts';
import { withDefaults } from '../run-flags.ts';
import { writeLastAnswer } from '../stored-runs/last-answer.ts';
import { writeLastCommand } from '../stored-runs/last-command.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';

useWorkingFolder();
afterEach(() => vi.restoreAllMocks());

const stuck = await runWith('old', 'READONLY');
const stuckIn = (failover: string) =>
  ({ ...stuck, recovery: { ...stuck.recovery, failover } }) as RunResult;
const bug = { ...breachedRun('late-release', FOREIGN_DELETE), lock: stuck.lock };

const printedBy = async (...words: string[]): Promise<string> => {
  let printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text, done: unknown) => {
    printed += String(text);
    if (typeof done === 'function') done();
    return true;
  });
  await createProgram([]).parseAsync(words, { from: 'user' });
  return printed;
};

const accept = (...words: string[]): Promise<string> => printedBy('accept', ...words);

const nextAnswer = (results: CommandRuns) => answerOf({ ...results, baseline: openBaseline({}) });

it('lets a later test pass without an option, until a further failover shows the problem', async () => {
  const results = testWith([stuckIn('demoted')], { required: ['recovery'] });
  writeLastAnswer(results, expect.unreachable);
  expect(nextAnswer(results).exitCode).toBe(2);
  expect(await accept('1', '--reason', 'we restart it')).toContain('The same results now pass.');
  expect(nextAnswer(results)).toMatchObject({
    exitCode: 0,
    problems: [{ state: 'accepted', reason: 'we restart it' }],
  });
  expect(nextAnswer(testWith([stuckIn('demoted'), stuckIn('planned')])).exitCode).toBe(2);
});

it('keeps the numbers of the answer while its problems are accepted one by one', async () => {
  const results = testWith([stuckIn('demoted'), bug]);
  writeLastAnswer(results, expect.unreachable);
  expect(await accept('1', '--reason', 'first')).toContain('still not pass, because of 2.');
  expect(await accept('2', '--reason', 'second')).toContain('now pass');
  const written = readFileSync(DEFAULT_BASELINE, 'utf8');
  await accept('all', '--reason', 'again');
  expect(readFileSync(DEFAULT_BASELINE, 'utf8')).toBe(written);
  expect(nextAnswer(results).problems.map(({ reason }) => reason)).toEqual(['first', 'second']);
});

it.each([
  [['2', '--reason', 'later'], 'accept 2: a test that has ended early cannot be accepted'],
  [['1', '3', '--reason', 'later'], 'accept 3: the last answer has 2 problems'],
  [['1'], 'accept needs a reason'],
])('refuses %j, and writes nothing', async (words, message) => {
  const results = testWith([stuck], { isOutOfTime: true, unfinished: ['deploy'] });
  writeLastAnswer(results, expect.unreachable);
  await expect(accept(...words)).rejects.toMatchObject({ message, exitCode: 64 });
  expect(existsSync(DEFAULT_BASELINE)).toBe(false);
});

it('leaves a lack of time open when it accepts all', async () => {
  const results = testWith([stuck], { isOutOfTime: true, unfinished: ['deploy'] });
  writeLastAnswer(results, expect.unreachable);
  await accept('all', '--reason', 'known');
  expect(nextAnswer(results).exitCode).toBe(3);
});

const BOTH = testWith([stuckIn('demoted'), bug]);
const reasonsOf = (results: CommandRuns) =>
  nextAnswer(results).problems.map(({ reason }) => reason);

it.each([[['1,2']], [['#1', '#2']], [['#1,', '2']]])('takes the numbers %j', async (words) => {
  writeLastAnswer(BOTH, expect.unreachable);
  expect(await accept(...words, '--reason', 'known')).toContain('now pass');
});

it('replaces a reason, and keeps the comments, the mode and the link of the file', async () => {
  writeLastAnswer(BOTH, expect.unreachable);
  symlinkSync('shared.yaml', DEFAULT_BASELINE);
  await accept('all', '--reason', 'old');
  writeFileSync(
    'shared.yaml',
    readFileSync('shared.yaml', 'utf8').replace('reason: old', '$& # mine'),
  );
  chmodSync('shared.yaml', 0o640);
  await accept('1', '--reason', 'new');
  expect(reasonsOf(BOTH)).toEqual(['new', 'old']);
  expect(readFileSync('shared.yaml', 'utf8')).toContain('reason: new # mine');
  expect(statSync('shared.yaml').mode & 0o777).toBe(0o640);
  expect(lstatSync(DEFAULT_BASELINE).isSymbolicLink()).toBe(true);
  expect(readdirSync('.').sort()).toEqual(['.redlock-chaos', DEFAULT_BASELINE, 'shared.yaml']);
});

it('takes the problem of the answer that has printed the command', async () => {
  const first = { ...testWith([stuckIn('demoted')]), answerId: 'first' };
  writeLastAnswer(first, expect.unreachable);
  writeLastAnswer(testWith([bug]), expect.unreachable);
  await expect(accept('1', '--reason', 'known')).rejects.toThrow('at the same time');
  await accept('1', '--answer', 'first', '--reason', 'known');
  expect(reasonsOf(BOTH)).toEqual([undefined, 'known']);
  expect(nextAnswer(first).exitCode).toBe(0);
});

it('lets `report` show what is accepted, under the same numbers', async () => {
  const flags = withDefaults({});
  writeLastAnswer(BOTH, expect.unreachable);
  writeLastCommand([], flags, { ...BOTH, seed: '1', say: expect.unreachable });
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await accept('1', '--reason', 'harmless');
  expect(await printedBy('report', '#1')).toContain('Accepted: harmless');
  expect(await printedBy('report')).toContain('accept 2 --answer a1b2c3');
  await accept('2', '--reason', 'harmless');
  expect(await printedBy('report')).not.toMatch(/fails? the test|chaos accept/);
});

it('keeps what was accepted while a test with --update-baseline ran', async () => {
  const running = { ...testWith([bug]), baseline: openBaseline({}) };
  writeLastAnswer(testWith([stuckIn('demoted')]), expect.unreachable);
  await accept('1', '--reason', 'meanwhile');
  const context = { clock: clockFrom(newOrigin()), say: () => {} };
  withUpdatedBaseline(running, { updateBaseline: true, reason: 'by the test' }, context);
  expect(reasonsOf(BOTH)).toEqual(['meanwhile', 'by the test']);
});

const USE_BASELINE = JSON.stringify(import.meta.resolve('../baseline/use-baseline.ts'));

/** Accepts the problems `NAME-1` to `NAME-20` one by one, in a process of its own. */
const acceptMany = (name: string, prelude = '') => {
  const script = `const { updateBaseline } = await import(${USE_BASELINE});
    for (let number = 1; number <= 20; number += 1) {
      const sightings = [{ where: 'baseline', harm: 'overlap' }];
      const accepted = [{ id: '${name}-' + number, title: '', sightings, remaining: sightings }];
      updateBaseline('${DEFAULT_BASELINE}', { date: () => new Date() }, () => ({ accepted, reason: 'x' }));
    }`;
  const words = ['-c', `${prelude} exec "$0" --eval "$1"`, process.execPath, script];
  return promisify(execFile)('sh', words);
};

it('loses no entry to other commands, and takes over the lock of one that was killed', async () => {
  symlinkSync(`${thisOwner()}0`, `${DEFAULT_BASELINE}.lock`);
  await acceptMany('first');
  await Promise.all(['a', 'b', 'c'].map((name) => acceptMany(name)));
  expect(openBaseline({}).entries).toHaveLength(80);
});

it('leaves the file as it was if it cannot be written to its end', async () => {
  await acceptMany('old');
  const before = readFileSync(DEFAULT_BASELINE, 'utf8');
  await expect(acceptMany('new', 'ulimit -f 1;')).rejects.toThrow('cannot be written');
  expect(readFileSync(DEFAULT_BASELINE, 'utf8')).toBe(before);
  expect(readdirSync('.')).toEqual([DEFAULT_BASELINE]);
});
