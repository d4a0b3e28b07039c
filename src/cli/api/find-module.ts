/**
 * Finds a lock's module from its test: beside the test's file, as an import would, or in the
 * working folder.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../model/errors.ts';

/** The file that called `callee`; undefined if the stack does not say. */
export const callerOf = (callee: (...words: never[]) => unknown): string | undefined => {
  const before = Error.prepareStackTrace;
  try {
    Error.prepareStackTrace = (_, frames) => frames[0]?.getFileName() ?? undefined;
    const target: { stack?: string | undefined } = {};
    Error.captureStackTrace(target, callee);
    return target.stack?.startsWith('file:') ? fileURLToPath(target.stack) : target.stack;
  } finally {
    Error.prepareStackTrace = before;
  }
};

/** @throws UsageError that names the places where it is not */
export const findModule = (module: string | URL, testFile: string | undefined): string => {
  if (module instanceof URL || module.startsWith('file:')) return fileURLToPath(module);
  const places = [
    ...new Set([
      ...(testFile === undefined ? [] : [resolve(dirname(testFile), module)]),
      resolve(module),
    ]),
  ];
  const found = places.find((place) => existsSync(place));
  if (found !== undefined) return found;
  throw new UsageError(`there is no lock at ${places.join(', nor at ')}`);
};
