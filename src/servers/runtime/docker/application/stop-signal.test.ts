import { expect, it } from 'vitest';
import { mayHaveDummyHandler, whyDeafIn } from './stop-signal.ts';

const statusOf = (name: string, caught: string, blocked = '0'): string =>
  `Name:\t${name}\nSigBlk:\t${blocked.padStart(16, '0')}\nSigCgt:\t${caught.padStart(16, '0')}\n`;

it('names a first process without a handler', () => {
  expect(whyDeafIn(statusOf('sh', '10002'), 'SIGTERM')).toBe(
    'sh is the first process of its container, and has no handler for SIGTERM',
  );
});

it.each([
  ['a handler', statusOf('gunicorn', '4000'), 'SIGTERM'],
  ['a handler for the stop signal of its image', statusOf('php-fpm', '4'), '3'],
  ['a signal that it reads from a descriptor', statusOf('s6-svscan', '0', '4000'), 'TERM'],
  ['an init', statusOf('docker-init', '0'), 'SIGTERM'],
  ['no status', '', 'SIGTERM'],
])('accuses no process with %s', (_, status, stopSignal) => {
  expect(whyDeafIn(status, stopSignal)).toBeUndefined();
});

it.each(['node', 'MainThread', 'node-MainThread'])('knows Node.js by the name %s', (name) => {
  expect(mayHaveDummyHandler(statusOf(name, '4000'))).toBe(true);
  expect(whyDeafIn(statusOf(name, '0'), 'SIGTERM')).toMatch(/^node is the first process/);
});
