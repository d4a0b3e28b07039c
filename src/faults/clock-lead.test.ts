import { expect, it } from 'vitest';
import { exactReading } from '../servers/server.ts';
import { proveLead } from './clock-lead.ts';

const MINUTE = 60_000;

it.each([
  ['has followed the step', MINUTE, 0, MINUTE, { proved: true, isUnmoved: false }],
  ['has stayed', 0, 0, MINUTE, { proved: false, isUnmoved: true }],
  ['has stayed, and shows whole seconds', -400, 999, MINUTE, { proved: false, isUnmoved: true }],
  ['is off by another time', 5_000, 0, MINUTE, { proved: false, isUnmoved: false }],
  ['is too coarse for the step', -400, 999, 200, { proved: false, isUnmoved: false }],
])('measures a clock that %s', async (_, lead, width, by, proof) => {
  const clock = async () => ({ from: lead, to: lead + width });
  const reference = async () => exactReading(0);
  expect(await proveLead({ label: 'it', clock, reference, expected: by, by })).toMatchObject(proof);
});
