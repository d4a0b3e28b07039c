import { expect, it } from 'vitest';
import { DEFAULTS, type RunFlags } from '../run-flags.ts';
import { serviceOptionsIn } from './service-options.ts';

const optionsOf = (flags: Partial<RunFlags>, ...command: string[]) =>
  serviceOptionsIn({ ...DEFAULTS, ...flags }, command);

it('takes a program for a service if it has a port or an option of one', () => {
  expect(optionsOf({}, 'shop')).toBeUndefined();
  expect(optionsOf({ env: { PORT: '{listen}' } }, 'shop')).toEqual({});
  expect(optionsOf({}, 'sh', '-c', 'curl {work}/backup')).toEqual({});
  expect(optionsOf({}, 'worker', '{listen2}', '{folder}')).toBeUndefined();
  expect(optionsOf({ key: 'order:*' }, 'shop')).toEqual({ key: 'order:*' });
});

it.each<[Partial<RunFlags>, string[], string]>([
  [{ load: 'true' }, [], '--load is for a service'],
  [{ load: 'curl 127.0.0.1:{listen}' }, ['shop'], 'does not get that port'],
  [{ load: ' ' }, ['shop'], 'names no command'],
  [{ key: '*:*' }, ['shop'], 'a pattern with one *'],
  [{ delivery: 'exactly-once', oncePer: '5s' }, ['shop'], 'a key recurs'],
  [{ load: 'curl -s shop/{job}' }, ['shop'], 'even if the job is rejected'],
  [{ callKey: 'body.id' }, ['shop'], '--call-key needs --call'],
])('refuses %j', (flags, command, message) => {
  expect(() => optionsOf(flags, ...command)).toThrow(message);
});
