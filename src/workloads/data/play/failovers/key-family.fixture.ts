import type { KeyFamily } from './forgotten-keys.ts';

export const MINUTE = 60_000;
export const DAY = 86_400_000;

export const familyOf = (name: string, lifetime = Number.POSITIVE_INFINITY): KeyFamily => ({
  name,
  lifetime,
  isCreated: false,
  isRemoved: false,
  isLowered: false,
  keys: [name],
  values: ['1'],
});
