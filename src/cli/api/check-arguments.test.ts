/** The test API as JavaScript calls it, without a compiler. */
import { expect, it } from 'vitest';
import { refusingExtraNames } from './check-arguments.ts';
import { startServers } from './start-servers.ts';
import { testLock } from './test-lock.ts';

const call = async (callee: unknown, ...parameters: unknown[]): Promise<unknown> =>
  await (callee as (...all: unknown[]) => unknown)(...parameters);

const LOCK = { command: ['./no-such-worker'], on: 'single' } as const;
const { survives } = testLock(LOCK);

it.each([
  [
    survives,
    ['baseline', 'pause-holder'],
    /^survives: the second argument is for options.*as a list/,
  ],
  [survives, ['baseline', ['pause-holder']], /^survives: the second argument is for options/],
  [survives, ['baseline', {}, 'pause-holder'], /^survives: too many arguments/],
  [survives, [[]], /^survives: the first argument must name a scenario/],
  [survives, [], /^survives: the first argument must name a scenario/],
  [
    survives,
    ['baseline', new AbortController().signal],
    /^survives: its options must be an object\. Its options: \{ signal, /,
  ],
  [survives, ['baseline', { retry: 0 }], /^survives has no option "retry"/],
  [survives, ['baseline', { retries: 'none' }], /^survives: retries must be a whole number/],
  [survives, ['baseline', { accept: true }], /^survives: accept must be an object with reasons/],
  [testLock, [{ ...LOCK, lease: 5_000 }], /^testLock has no option "lease"/],
  [
    testLock,
    [{ ...LOCK, module: './lock.mjs' }],
    /^testLock: name a module or a command, not both/,
  ],
  [
    testLock,
    [{ ...LOCK, command: 'python worker.py' }],
    /^testLock: command must be a list of words/,
  ],
  [testLock, [{ ...LOCK, infra: 'lokal' }], /^testLock: infra must be 'auto', 'docker' or 'local'/],
  [testLock, [{ ...LOCK, env: 'BUG=1' }], /^testLock: env must be an object/],
  [testLock, [LOCK, { ttl: 5_000 }], /^testLock: too many arguments/],
  [
    startServers,
    ['single', { infrastructure: 'local' }],
    /^startServers has no option "infrastructure"/,
  ],
  [startServers, ['single', 'local'], /^startServers: its options must be an object/],
])('refuses wrong arguments (%#)', async (callee, parameters, sentence) => {
  await expect(call(callee, ...parameters)).rejects.toMatchObject({
    exitCode: 64,
    sentence: expect.stringMatching(sentence),
  });
});

it('refuses names of servers that a method would ignore, and lets callbacks pass', async () => {
  const { kill, heal } = refusingExtraNames({
    kill: async (name: string) => name,
    heal: async () => 'healed',
  });
  await expect(call(kill, 'redis-1', 'redis-2')).rejects.toThrow('kill: too many arguments');
  await expect(call(heal, 'redis-1')).rejects.toThrow('heal: too many arguments');
  expect(await Promise.all(['redis-1', 'redis-2'].map(kill))).toEqual(['redis-1', 'redis-2']);
  expect(await call(heal, { task: 'afterEach' })).toBe('healed');
});
