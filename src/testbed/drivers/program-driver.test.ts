import { expect, it, onTestFinished } from 'vitest';
import { ProgramDriver } from './program-driver.ts';
import { ProgramProcess } from './program-process.ts';

const NEVER = new AbortController().signal;

/**
 * Starts a program that prints `first`, and then answers each line that it reads. It ends at a line
 * without an answer.
 */
const start = (first: string, answers: Readonly<Record<string, string>>): ProgramDriver => {
  const cases = Object.entries(answers).map(([line, answer]) => `'${line}') printf '${answer}';;`);
  const script = `printf '${first}'; while read -r line; do case $line in ${cases.join(' ')} *) echo "unexpected: $line"; exit;; esac; done`;
  const program = new ProgramProcess(
    { command: ['/bin/sh', '-c', script], environment: {}, output: 'pipe' },
    'test',
  );
  const driver = new ProgramDriver(program, { messageKey: 'k', lockName: 'k', log: () => {} });
  onTestFinished(() => driver[Symbol.asyncDispose]());
  return driver;
};

const enter = async (driver: ProgramDriver, number = 1) => {
  await driver.asker(number).wantsLock(NEVER);
  const grant = await driver.asker(number).acquire();
  if ('refused' in grant) throw new Error(grant.refused);
  return grant;
};

it('sends bare words to a program that names no asker', async () => {
  const driver = start('try k\n', { go: 'enter k\n', leave: 'try k\n' });
  await enter(driver);
  await driver.asker(1).release();
  expect(driver.traits).toEqual({ word: 'k', asks: true });
});

it("keeps one asker's hold while another is refused", async () => {
  const driver = start('try k as=2\ntry k as=1\n', {
    'go 2': 'enter k as=2\n',
    'go 1': 'refused k as=1 taken\ntry k as=1\n',
  });
  const { holder } = await enter(driver, 2);
  await expect(enter(driver, 1)).rejects.toThrow(/^taken$/);
  expect(await holder?.hasLeft()).toBe(false);
  expect(driver.traits.askers).toBe(2);
});

it('lets a program time itself only if it has offered that', async () => {
  const report = 'waited k 0.25\nwaited k 1.0E-1\ntimed k 20.5\ntry k timeable\n';
  const timeable = start('try k timeable\n', { 'time 20': report, go: 'enter k\n' });
  expect(await timeable.asker(1).timeItself(20, NEVER)).toEqual({
    waits: [0.25, 0.1],
    length: 20.5,
  });
  await enter(timeable);

  const plain = start('try k\n', { go: 'enter k\n' });
  expect(await plain.asker(1).timeItself(20, NEVER)).toBeUndefined();
  await enter(plain);
});

it('cancels a pending acquire', async () => {
  const driver = start('try k cancellable\n', { go: '', cancel: 'refused k interrupted\n' });
  await driver.asker(1).wantsLock(NEVER);
  const cancel = new AbortController();
  const outcome = driver.asker(1).acquire(cancel.signal);
  cancel.abort();
  expect(await outcome).toEqual({ refused: 'interrupted' });
  expect(driver.traits.cancels).toBe(true);
});

it('lets a program repeat a release that was cancelled from its start', async () => {
  const answers = {
    'go 1': 'enter k as=1\n',
    'leave 1 cancel': 'unreleased k as=1\n',
    'leave 1': 'try k as=1\n',
  };
  const driver = start('try k as=1 cancellable\n', answers);
  await enter(driver);
  await expect(driver.asker(1).release(AbortSignal.abort())).resolves.toBe('released');
});

it('does not confirm a cancelled release that the program has not repeated', async () => {
  const driver = start('try k cancellable\n', { go: 'enter k\n', 'leave cancel': 'try k\n' });
  await enter(driver);
  await expect(driver.asker(1).release(AbortSignal.abort())).resolves.toBe('cancelled');
});

it('reports a renewal without a name to the holder, and keeps its hold', async () => {
  const driver = start('try k as=1\ntry k as=2\n', {
    'go 2': 'enter k as=2\n',
    'go 1': 'renewed k\nrefused k as=1\n',
  });
  const { holder } = await enter(driver, 2);
  let renewals = 0;
  holder?.onRenewal?.(() => {
    renewals += 1;
  });
  await expect(enter(driver, 1)).rejects.toThrow('it gave no reason');
  expect([renewals, holder?.leaveSignal.aborted]).toEqual([1, false]);
});

it.each([
  ['try k as=main\n', 'its askers must have numbers: as=1, as=2, …; its last line: try k as=main'],
  ['try k as=1\n', 'its `enter` must name the asker, as its `try` does; its last line: enter k'],
])('names the mistake of a program that begins with %j', async (first, message) => {
  await expect(enter(start(first, { 'go 1': 'enter k\n' }))).rejects.toThrow(message);
});
