/** Describes where the requests of one runner, such as Playwright, would go. */
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { collectionPaths } from '../init/clients/client-files.ts';
import { type Invocation, pathFrom } from './invocations.ts';

export interface Destination {
  readonly url: string;
  /** The file that names the address, or `IN_COMMAND`. */
  readonly path: string;
}

export const IN_COMMAND = 'the command or its variables';

export interface Destinations {
  /** Fits into a sentence, such as `the Playwright suite`. */
  readonly name: string;
  readonly fixed: readonly Destination[];
  /** Also true if the files leave that open. */
  readonly mayReachTest: boolean;
  /** The suite starts a server at its fixed address, which may pass requests on to the test. */
  readonly mayStartFrontEnd?: boolean;
  readonly remedy: string;
}

export type Reader = (invocation: Invocation) => Destinations | undefined;

/** Whether this is a URL whose host and port are written out. */
export const isFixed = (url: string): boolean =>
  /^https?:\/\/([^/@]*@)?([\w.-]+|\[[\da-f:]+\])(:\d+)?($|[/?#])/.test(url);

const filesAt = (path: string): string[] => {
  if (path.includes('*')) {
    const source = path
      .replace(/[^\w*/]/g, '\\$&')
      .replace(/\*\*\/|\*/g, (stars) => (stars === '*' ? '[^/]*' : '(.*/)?'));
    const folder = posix.dirname(path.replace(/\*.*/, '*'));
    return collectionPaths(folder).filter((file) => new RegExp(`^${source}$`).test(file));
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
