/**
 * Resolves the path in `testLock({ module: './lock.mjs' })`. The module is looked for relative to
 * the test's own file, as an import would be, and then in the working folder.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../model/errors.ts';

/** The file that called `callee`; undefined if the stack does not say. */
export const callerOf = (callee: (...parameters: never[]) => unknown): string | undefined => {
  const originalFormatter = Error.prepareStackTrace;
  try {
    Error.prepareStackTrace = (_, frames) => frames[0]?.getFileName() ?? undefined;
    const target: { stack?: string | undefined } = {};
    Error.captureStackTrace(target, callee);
    return target.stack?.startsWith('file:') ? fileURLToPath(target.stack) : target.stack;
  } finally {
    Error.prepareStackTrace = originalFormatter;
  }
};

/** @throws UsageError that lists the paths that were tried */
export const findModule = (module: string | URL, testFile: string | undefined): string => {
  if (module instanceof URL || module.startsWith('file:')) return fileURLToPath(module);
  const candidates = [
    ...new Set([
      ...(testFile === undefined ? [] : [resolve(dirname(testFile), module)]),
      resolve(module),
    ]),
  ];
  const found = candidates.find((place) => existsSync(place));
  if (found !== undefined) return found;
  throw new UsageError(`there is no lock at ${candidates.join(', nor at ')}`);
};
