import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HAS_PROC } from '../../servers/runtime/proc-stat.ts';

/**
 * It answers each line on the descriptor 3 after its next look. Timers fire in their order, so the
 * answer comes after that look however busy the machine is.
 */
const COMMAND = `
const { followCaller } = await import(${JSON.stringify(import.meta.resolve('./follow-caller.ts'))});
const orders = new (await import('node:net')).Socket({ fd: 3 });
followCaller(() => console.log('lost'));
orders.on('data', () => setTimeout(() => setImmediate(console.log, 'looked'), 300));
console.log('ready');`;

/** Runs a script in which `$TEST` starts the command. */
const step = async (script: string) => {
  const shell = spawn('bash', ['-c', script], {
    env: { ...process.env, COMMAND, TEST: `exec '${process.execPath}' --eval "$COMMAND"` },
    stdio: ['pipe', 'pipe', 'inherit', 'pipe'],
    detached: true,
  });
  const orders = shell.stdio[3] as Writable;
  onTestFinished(() => void orders.end());
  const lines = createInterface(shell.stdout as Readable)[Symbol.asyncIterator]();
  const look = async (): Promise<unknown> => {
    orders.write('\n');
    return (await lines.next()).value;
  };
  expect((await lines.next()).value).toBe('ready');
  expect(await look()).toBe('looked');
  return { shell, look, ended: once(shell, 'exit') };
};

describe.runIf(HAS_PROC)('a command', () => {
  it.each([
    ['directly', '(eval "$TEST"); true'],
    ['through other programs', `timeout 600 sh -c '(eval "$TEST"); true'; true`],
    ['in a pipeline', '(eval "$TEST") | cat; true'],
    ['in the background, and awaits', '(eval "$TEST") & wait'],
  ])('stops with a shell that has started it %s', async (_, script) => {
    const { shell, look, ended } = await step(script);
    shell.kill('SIGTERM');
    await ended;
    expect(await look()).toBe('lost');
  });

  it('goes on if the script that has started it in the background comes to its end', async () => {
    const { shell, look, ended } = await step('(eval "$TEST") & cat; true');
    shell.stdin?.end();
    await ended;
    expect(await look()).toBe('looked');
  });

  it('goes on in a session of its own', async () => {
    const { shell, look, ended } = await step('setsid sh -c "$TEST"; true');
    shell.kill('SIGTERM');
    await ended;
    expect(await look()).toBe('looked');
  });
});
