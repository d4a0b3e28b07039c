/**
 * Reads a line that a program with work of its own has written:
 * `{"who":"c1/job-7","type":"enter","key":"orders"}`.
 */

import { type StatedClaim, statedClaim } from '../model/contract.ts';
import type { Safeguards } from '../model/delivery.ts';
import { parseObject } from './parse-object.ts';

export interface ProgramLine extends StatedClaim, Safeguards {
  readonly who: string;
  readonly type: 'enter' | 'exit';
  readonly key: string;
}

/** @returns undefined if the line is anything else */
export const readProgramLine = (line: string): ProgramLine | undefined => {
  const fields: Readonly<Record<string, unknown>> = { ...parseObject(line) };
  const claim = statedClaim(fields);
  if (typeof claim === 'string') return undefined;
  const { who, type, key } = fields;
  const worker = nameIn(who);
  const change = String(type).trim().toLowerCase();
  const name = nameIn(key);
  if (worker === undefined || name === undefined || (change !== 'enter' && change !== 'exit')) {
    return undefined;
  }
  return { who: worker, type: change, key: name, ...(change === 'enter' && claim) };
};

/** Names may be numbers. */
const nameIn = (value: unknown): string | undefined => {
  if (typeof value === 'string') return value.trim();
  return typeof value === 'number' ? String(value) : undefined;
};
