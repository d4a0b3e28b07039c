/** Refuses servers that are too old, before anything starts. */

import { InfrastructureError } from '../model/errors.ts';
import type { Program } from './runtime/programs.ts';

interface Requirement {
  /** The server's name. */
  readonly server: string;
  readonly least: string;
  /** What needs it. */
  readonly purpose?: string;
  /** What works with an older version. */
  readonly alternative?: string;
}

/** False if a part is no number. */
const isOlder = (version: string, least: string): boolean => {
  const parts = version.split('.').map(Number);
  for (const [index, wanted] of least.split('.').map(Number).entries()) {
    const part = parts[index] ?? 0;
    if (part !== wanted) return part < wanted;
  }
  return false;
};

/** @throws InfrastructureError if the program's version is known, and too old */
export const checkVersion = (
  { where, version, remedy }: Program,
  { server, least, purpose = 'this run', alternative }: Requirement,
): void => {
  if (version === undefined || !isOlder(version, least)) return;
  throw new InfrastructureError(
    `${where} is ${server} ${version}, and ${purpose} needs ${least} or newer`,
    {
      hint: alternative === undefined ? remedy : `${remedy} ${alternative}`,
    },
  );
};
