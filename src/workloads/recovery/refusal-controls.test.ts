import { expect, it, vi } from 'vitest';
import type { ControlResult } from '../../model/stored/recovery-lines.ts';
import { RefusalControls } from './refusal-controls.ts';

const after = (requests: number, reply = '429') => ({
  request: 'POST /orders',
  reply,
  streak: 10,
  requests,
  time: 100 * requests,
});

it.each([
  ['same', after(500), 1],
  ['same', after(100, '423'), 2],
  ['absent', after(120), 1],
  ['absent', after(500), 2],
  [undefined, after(100), 2],
] as const)('after the result %s, %j needs %i controls in all', async (result, next, count) => {
  const controls = new RefusalControls();
  const play = vi.fn(async (): Promise<ControlResult | undefined> => result && { result });
  await Promise.all([after(100), next].map((one) => controls.answer(one, undefined, play)));
  expect(play).toHaveBeenCalledTimes(count);
});
