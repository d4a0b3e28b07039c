/** The names of locks and servers in scenario files. Which of them exist, and which are used, depends on the command. */
import { readComposeFile } from '../../infra/compose/file.ts';
import { composePath } from '../../infra/package-root.ts';
import { LOCKS } from '../../locks/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import type { KnownNames } from '../../planning/scenario-file/wrong-names.ts';
import type { RunFlags } from '../run-flags.ts';

export type NamingFlags = Partial<Pick<RunFlags, 'lock' | 'infra' | 'composeFile'>> & { readonly hasCustomLock?: boolean };

/** A lock on the command line replaces the file's locks, and external servers are in no compose file. */
export const knownNames = ({ lock, hasCustomLock, infra, composeFile }: NamingFlags): KnownNames => ({
  ...(!lock && !hasCustomLock && { locks: LOCKS.map(({ name }) => name) }),
  ...(infra !== 'external' && { compose: readComposeFile(composeFile ?? composePath()) }),
});

/** Checks names that the command uses. If one is wrong, the error is `wrongNames`, which lists all of the file's with their positions. */
export const checkInFile = (wrongNames: UsageError | undefined, check: () => void): void => {
  try {
    check();
  } catch (error) {
    throw error instanceof UsageError ? (wrongNames ?? error) : error;
  }
};
