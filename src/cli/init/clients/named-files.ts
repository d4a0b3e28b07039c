/** Finds the files that a runner gets as its arguments. */
import { statSync } from 'node:fs';
import picomatch from 'picomatch';
import { type Invocation, pathFrom } from '../invocations.ts';
import { collectionPaths } from './client-files.ts';

const filesAt = (path: string): string[] => {
  if (path.includes('*')) {
    const matches = picomatch(path, { dot: true, nonegate: true });
    return collectionPaths(picomatch.scan(path).base || '.').filter((file) => matches(file));
  }
  try {
    return statSync(path).isDirectory() ? collectionPaths(path) : [path];
  } catch {
    return []; // Most arguments are no paths.
  }
};

/** The files that the arguments name, by their paths, their folders or patterns with `*`. */
export const filesNamedBy = ({ folder, words }: Invocation): string[] =>
  words
    .filter((word) => /\w|^[.*]/.test(word))
    .flatMap((word) => filesAt(pathFrom(folder, word.replace(/::.*|^--glob=/, ''))));
