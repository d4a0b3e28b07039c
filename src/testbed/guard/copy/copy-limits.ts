/**
 * Recognises the errors with which the copy refuses something that works without the test. The
 * kernel reports them to the command alone, so they are found in what that command has printed.
 */

import { existsSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { BypassError, InfrastructureError, type RedlockChaosError } from '../../../model/errors.ts';
import { tailOf } from '../../../model/file-part.ts';
import { orEmpty } from '../../../model/or-undefined.ts';
import { shellWords } from '../../../model/shell-words.ts';
import { isLog } from '../../privacy/stored-logs.ts';
import { isWithin } from './paths.ts';

/** An error, or the like in words. Its `message` lacks the hint, which would not fit the copy. */
export type Failure = Pick<RedlockChaosError, 'sentence' | 'choices'> & {
  readonly message?: string;
};

interface Limit {
  /** The name of the errno, or its text in the C library and in Go, Node.js or Rust. */
  readonly sign: RegExp;
  /** A clause about the copy. */
  readonly words: string;
  /** The path for `--allow-write`, from the one that the error names. */
  readonly pathToAllow: (named: string) => string;
}

const LIMITS: readonly Limit[] = [
  {
    sign: /\bEXDEV\b|cross-device link/i,
    words: 'cannot rename a folder that existed before the test, or move a file to another mount',
    pathToAllow: dirname,
  },
  {
    sign: /\bEOVERFLOW\b|value too large for (defined )?data type/i,
    words:
      'cannot change a file that belongs to another user, or to a group other than your primary one',
    pathToAllow: dirname,
  },
  {
    sign: /\bEROFS\b|read-only file system/i,
    words: 'cannot include that folder, and so keeps it read-only',
    pathToAllow: dirname,
  },
  {
    sign: /\bEBUSY\b|resource busy/i,
    words: 'has mounted that path, and so cannot remove or replace it',
    pathToAllow: dirname,
  },
  {
    sign: /\b(chown|chgrp)\b.*invalid argument|EINVAL.*\bl?chown\b/i,
    words: 'cannot give a file to another user or group',
    pathToAllow: () => '/',
  },
];
const END_OF_LOG = 64 * 1_024;
const LONGEST_LINE = 300;
const NO_ROOM = /\bENOSPC\b(?!.*watchers)|no space left on device/i;

/** The first word of the line that names a file, or the place for a new one. */
const pathIn = (line: string): string | undefined => {
  const quoted = [...line.matchAll(/['"‘]([^'"’]+)['"’]/g)].map(([, path = '']) => path);
  const words = line.split(/[\s:(),]+/).filter((word) => /[/.]\w/.test(word));
  const path = [...quoted, ...words.reverse()].find(
    (word) => existsSync(word) || (word.includes('/') && existsSync(dirname(word))),
  );
  return path && resolve(path);
};

const forOption = (path: string): string =>
  isWithin(process.cwd(), path) ? relative('.', path) || '.' : path;

const showsLimit = (line: string): boolean =>
  NO_ROOM.test(line) || LIMITS.some(({ sign }) => sign.test(line));

/** The last line in a folder's logs that shows a limit of the copy. */
export const limitInLogs = (folder: string): string | undefined =>
  orEmpty(() => readdirSync(folder).filter(isLog))
    .flatMap((name) => orEmpty(() => tailOf(join(folder, name), END_OF_LOG).split('\n')))
    .findLast(showsLimit)
    ?.trim()
    .slice(0, LONGEST_LINE);

const ROOM_ADVICE =
  'Make room there, or set TMPDIR to a folder on a larger disk, since the copy holds the whole of each file that your commands write to.';

const adviceOn = ({ pathToAllow }: Limit, named = resolve('file')): string => {
  const path = forOption(pathToAllow(named));
  const files = path === '/' ? 'all your real files' : 'the real files in that folder';
  return `To keep the guard, but let your commands change ${files}, add: ${shellWords(['--allow-write', path])}`;
};

/**
 * The error for work that has failed at a limit of the copy, or undefined if nothing shows one.
 * @param loggedLine from `limitInLogs`. The command may have got over that error.
 */
export const limitError = (
  { sentence, message = sentence, choices }: Failure,
  loggedLine: string | undefined,
): RedlockChaosError | undefined => {
  const ownLine = [message, ...choices].findLast(showsLimit);
  const line = ownLine ?? loggedLine;
  if (line === undefined) return undefined;
  const named = pathIn(line);
  // Without a path of this machine, the error may be that of a server.
  const cause = `The cause ${ownLine && named ? 'is' : 'may be'} the test's copy of your files`;
  const evidence = ownLine ? choices : [...choices, line];
  const limit = LIMITS.find(({ sign }) => sign.test(line));
  return limit
    ? new BypassError(message, {
        hint: `${cause}, which ${limit.words}. ${adviceOn(limit, named)}`,
        choices: evidence,
      })
    : new InfrastructureError(message, {
        hint: `${cause}, which has run out of room in ${tmpdir()}. ${ROOM_ADVICE}`,
        choices: evidence,
      });
};
