/** Refuses a server program that is too old, before anything starts. */

import { isOlder } from '../model/clients/versions.ts';
import { InfrastructureError } from '../model/errors.ts';
import type { Program } from './runtime/programs.ts';

interface Requirement {
  /** The product's name for the error message, such as `Redis`. */
  readonly server: string;
  /** The oldest version that works, such as `6.2`. */
  readonly least: string;
  /** What needs this version, such as `a run with Sentinel`. Default: `this run`. */
  readonly purpose?: string;
  /** A sentence for the hint, which says what still works with the older version. */
  readonly alternative?: string;
}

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
