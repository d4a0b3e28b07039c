/**
 * Names the cause of a failure whose own message would mislead. For example, a setup fails with a
 * connection error when a full disk has killed its database. The original message always stays.
 */

import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import {
  BypassError,
  InfrastructureError,
  messageOf,
  RedlockChaosError,
  UsageError,
} from '../model/errors.ts';

const MEGABYTE = 2 ** 20;
/** A database that fails to allocate its next log file, of up to 16 MB, leaves that much free. */
const LEAST_ROOM = 20 * MEGABYTE;

/** The bytes that new files can take in this folder. Undefined if its file system does not tell. */
const roomIn = (folder: string): number | undefined => {
  try {
    const { blocks, bavail, bsize, files, ffree } = statfsSync(folder);
    if (blocks === 0) return undefined;
    const hasNoInodes = files > 0 && ffree === 0;
    return hasNoInodes ? 0 : bavail * bsize;
  } catch {
    return undefined;
  }
};

/** The logs of the servers are in that folder too, so they usually cannot tell that it is full. */
const fullFolderError = (error: unknown): InfrastructureError | undefined => {
  const folder = tmpdir();
  const room = roomIn(folder);
  if (room === undefined || room >= LEAST_ROOM) return undefined;
  const free = `${Math.floor(room / MEGABYTE)} MB`;
  return new InfrastructureError(`the temporary folder ${folder} is full, with ${free} free`, {
    hint: `Make room there, or set TMPDIR to a folder on a larger disk. The result was: ${messageOf(error).replace(/\s+/g, ' ')}`,
    cause: error,
  });
};

/** How drivers quote the option at the end of our URL when something was appended to its value. */
const SPOILED_MONGO_OPTION =
  /directConnection must be|(?:invalid|value of) .{0,12}directConnection/i;

const MONGO_URL_HINT =
  "The test's MONGODB_URL and MONGODB_URI end in /app?directConnection=true, so nothing can be appended to them. If your application appends the name of its database, pass a bare address, as in --env 'MONGODB_URI=mongodb://{server}', with {data} in place of {server} if you use --data.";

/** Call it before the servers are removed, since that frees their space. */
export const withEvidentCause = (error: unknown): unknown => {
  const mayHaveCause =
    error instanceof RedlockChaosError
      ? error instanceof InfrastructureError ||
        (error instanceof UsageError && !(error instanceof BypassError))
      : (error as NodeJS.ErrnoException | undefined)?.code === 'ENOSPC';
  if (!mayHaveCause) return error;
  // The `choices` of a crash are the last lines that the program printed.
  const hasSpoiledUrl =
    error instanceof RedlockChaosError &&
    [error.message, ...error.choices].some((line) => SPOILED_MONGO_OPTION.test(line));
  return hasSpoiledUrl ? error.withHint(MONGO_URL_HINT) : (fullFolderError(error) ?? error);
};
