/** MONITOR shows no replies, so who has a key is inferred, and later lines may refute it. */
import { expect, it } from 'vitest';
import { answerOn, START_TIME } from './logs.fixture.ts';

/** `2 a SET k v; get k`: the second, the client, its command, and what its script ran. */
const monitor = (row: string): string[] => {
  const [second, client, ...words] = row.split(' ');
  const time = (START_TIME / 1_000 + Number(second)).toFixed(6);
  return words
    .join(' ')
    .split('; ')
    .map(
      (command, index) =>
        `${time} [0 ${index === 0 ? client : 'lua'}] ${command.replaceAll(/\S+/g, '"$&"')}`,
    );
};
const take = (token: string): string => `SET k ${token} NX PX 2000`;
const takeHash = (token: string): string =>
  `EVAL s 1 k 2000 ${token}; exists k; hincrby k ${token} 1; pexpire k 2000`;
const lateRelease = (token: string): string => `EVAL s 1 k ${token}; get k`;
const release = (token: string): string => `${lateRelease(token)}; del k`;

it.each([
  [
    'keys that are left to expire',
    [`0 a ${take('x')}`, `5 b ${take('y')}`, `10 a ${take('z')}`],
    /^3/,
  ],
  [
    'a DEL on another connection of a pool',
    [`0 a ${take('x')}`, '1 a2 DEL k', `2 b ${take('y')}`, '3 b DEL k', `4 a ${take('z')}`],
    /^3/,
  ],
  [
    'a refused attempt, while a holder from before the first line has the key',
    [
      `0 b ${take('y')}`,
      `1 a ${release('x')}`,
      `2 c ${take('z')}`,
      `2.5 b ${lateRelease('y')}`,
      `3 c ${release('z')}`,
    ],
    /^[03]/,
  ],
  [
    'a hash that expired under its holder',
    [
      `0 a ${takeHash('x')}`,
      `3 b ${takeHash('y')}`,
      '4 a EVAL s 1 k x; hexists k x',
      '4.5 b EVAL s 1 k y; hexists k y; del k',
    ],
    /^1: x and y .* worked on/,
  ],
  [
    'a PEXPIRE that comes after the key has expired',
    [
      `0 a ${take('x')}`,
      '2.5 a PEXPIRE k 9000',
      `3 b ${take('y')}`,
      `4 a ${lateRelease('x')}`,
      `4.5 b ${release('y')}`,
    ],
    /^1: a and b /,
  ],
  [
    'a lease that a script renews with SET',
    [
      `0 a ${take('x')}`,
      '1 a EVAL s 1 k x; get k; set k x PX 9000',
      `3 b ${take('y')}`,
      `4 a ${release('x')}`,
      `5 b ${take('z')}`,
    ],
    /^0/,
  ],
  [
    'a renewal by SET IFEQ',
    [
      `0 a ${take('x')}`,
      '1 a SET k x IFEQ x PX 9000',
      `3 b ${take('y')}`,
      `4 a ${release('x')}`,
      `5 b ${take('z')}`,
    ],
    /^0/,
  ],
  [
    'a renewal by SET XX',
    [
      `0 a ${take('x')}`,
      '1 a SET k x XX PX 9000',
      `3 b ${take('y')}`,
      '4 a DEL k',
      `5 b ${take('z')}`,
    ],
    /^0/,
  ],
  [
    'a renewal that comes too late',
    [`0 a ${take('x')}`, '2.5 a SET k x IFEQ x PX 9000', `3 b ${take('y')}`, '4 a DELIFEQ k x'],
    /^1/,
  ],
  [
    'turns that end in DELEX',
    [`0 a ${take('x')}`, '1 a2 DELEX k IFEQ x', `1.5 b ${take('y')}`, '2 b DELEX k IFEQ y'],
    /^0: 2 holds/,
  ],
  [
    'an overlap that ends in DELIFEQ',
    [`0 a ${take('x')}`, `3 b ${take('y')}`, '4 a DELIFEQ k x', '4.5 b DELIFEQ k y'],
    /^1: a and b/,
  ],
  [
    'an unknown command on the key',
    [`0 a ${take('x')}`, '1 a PERSIST k', `3 b ${take('y')}`, '4 a DELIFEQ k x'],
    /^3: Line 2 does/,
  ],
  [
    'an unknown command in a script',
    [
      `0 a ${take('x')}`,
      '1 a EVAL s 1 k x; pexpireat k 9',
      `3 b ${take('y')}`,
      `4 a ${release('x')}`,
    ],
    /^3/,
  ],
  [
    'an unknown command on another key',
    [`0 a ${take('x')}`, '1 a INCR n', `3 b ${take('y')}`, '4 a DELIFEQ k x'],
    /^1/,
  ],
  [
    'clients on IPv6',
    [`0 [::1]:1 ${take('x')}`, `3 b ${take('y')}`, `4 [::1]:1 ${lateRelease('x')}`],
    /^1: \[::1\]:1 and b/,
  ],
])('judges %s', async (_, rows, answer) => {
  expect(await answerOn([rows.flatMap(monitor)])).toMatch(answer);
});
