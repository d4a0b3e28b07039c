/**
 * Parses a line of the events file. A program that takes its locks by itself appends such a line
 * when it enters or leaves the critical section:
 * `{"who":"c1/job-7","type":"enter","key":"orders"}`. An `enter` may also say that the key is a
 * semaphore (`permits`), or that the holder is a reader (`shared`).
 */

import { type StatedClaim, statedClaim } from '../model/contract.ts';
import type { Safeguards } from '../model/stored/contender-lines.ts';
import { parseObject } from './parse-object.ts';

export interface ProgramLine extends StatedClaim, Safeguards {
  /** The worker: its process, optionally followed by a slash and the name of a thread or job. */
  readonly who: string;
  readonly type: 'enter' | 'exit';
  readonly key: string;
}

/** @returns undefined if the line is not a valid `enter` or `exit` */
export const readProgramLine = (line: string): ProgramLine | undefined => {
  const fields: Readonly<Record<string, unknown>> = { ...parseObject(line) };
  // A string is an error text, which means that `permits` is invalid.
  const claim = statedClaim(fields);
  if (typeof claim === 'string') return undefined;
  const { who, type, key } = fields;
  const worker = nameIn(who);
  const lineType = String(type).trim().toLowerCase();
  const keyName = nameIn(key);
  if (
    worker === undefined ||
    keyName === undefined ||
    (lineType !== 'enter' && lineType !== 'exit')
  ) {
    return undefined;
  }
  return { who: worker, type: lineType, key: keyName, ...(lineType === 'enter' && claim) };
};

const nameIn = (value: unknown): string | undefined => {
  if (typeof value === 'string') return value.trim();
  return typeof value === 'number' ? String(value) : undefined;
};
