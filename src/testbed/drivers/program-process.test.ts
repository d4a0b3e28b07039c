import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { ProgramProcess } from './program-process.ts';

const run = async (
  command: readonly string[],
  variables: Readonly<Record<string, string>> = {},
) => {
  const program = new ProgramProcess(
    { command, environment: { PATH: process.env['PATH'] ?? '', ...variables }, output: 'pipe' },
    'test',
  );
  const [output, errors] = await Promise.all(
    [program.leader.stdout, program.leader.stderr].map((stream) => stream && text(stream)),
  );
  return { ...(await program.ended), output, errors };
};

it.each([
  ['exit 3', { how: 'it ended with code 3', code: 3 }],
  ['exit 137', { how: 'it ended with code 137', code: 137 }],
  ['kill -KILL $$', { how: 'it was ended by SIGKILL' }],
  ['kill -TERM 0', { how: 'it was ended by SIGTERM' }],
])('reports the end of `%s`, and adds nothing to its output', async (script, end) => {
  expect(await run(['sh', '-c', script])).toEqual({ ...end, output: '', errors: '' });
});

it('names a missing program', async () => {
  expect(await run(['no-such-program'])).toMatchObject({
    how: 'there is no program no-such-program',
  });
});

it('passes every word as it is', async () => {
  const words = ["it's", '$HOME `id`', 'two\nlines', '', '*'];
  expect((await run(['printf', '[%s]', ...words])).output).toBe(
    words.map((word) => `[${word}]`).join(''),
  );
});

it('passes a variable that a shell would drop, also to a program with = in its path', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-a=b-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync('/usr/bin/printenv', join(folder, 'printenv'));
  const { output } = await run(
    [join(folder, 'printenv'), 'spring.redis.host', 'REDLOCK_CHAOS_START'],
    { 'spring.redis.host': 'a b' },
  );
  expect(output).toBe('a b\n');
});

it.runIf(process.platform === 'linux')(
  'lets the program begin a session without a fork',
  async () => {
    expect(await run(['setsid', 'sh', '-c', 'exit 5'])).toMatchObject({ code: 5 });
  },
);
