/** The sentences that say how to get a line of code. None quotes the application's output. */

import type { CodeFrame } from '../../../../model/stored/code-location.ts';
import { isCutOff, type Stack } from './stacks.ts';

export const NOT_TRIED = 'The test could not finish the experiment that finds the line of code.';
export const NOT_FAILED =
  'The test could not make this query fail, which is how it finds the line of code.';
export const CUT_OFF =
  'Node.js keeps only 10 frames of a stack trace, so give your application `NODE_OPTIONS=--stack-trace-limit=50` to see more of your code.';
export const WRITE_NOT_FOUND =
  'Where the test got no line for the write, it shows that of the read, which may not be the one to edit.';
const HOW_LINES_ARE_FOUND = 'To find the line of code, the test has made a marked query fail.';
const OTHER_LANGUAGE =
  "The test found no line of code. It reads only the stack traces that Python, Node.js, Ruby and the JVM print. In any language, an SQL query can name its line in a comment of the form /*file='PATH:LINE'*/.";

const BUILD_OUTPUT = /(?:^|\/)(?:dist|build|out|\.next|\.output)\/.*\.[cm]?js$/;

/** Undefined unless the frame is in the output of the project's build. */
export const hintOnBuild = ({ file, isOutside }: CodeFrame): string | undefined => {
  if (!BUILD_OUTPUT.test(file)) return undefined;
  if (!isOutside)
    return 'The test found no usable source map for your compiled code, so let your build write one, as with `"sourceMap": true` in tsconfig.json.';
  // The path of an installed package is relative. Any other may exist only in a container.
  return file.startsWith('/')
    ? 'The test could not read a source map for your compiled code, so build it with source maps, and start Node.js with `--enable-source-maps`.'
    : undefined;
};

/** These clients lose their caller's frames, unless an option tells them to keep those. */
const CLIENT_OPTIONS: readonly (readonly [RegExp, string])[] = [
  [/node_modules\/(?:ioredis|redis-parser)\//, 'set `showFriendlyErrorStack: true` in ioredis'],
  [
    /node_modules\/(?:knex|pg|pg-protocol|mysql2?)\//,
    'set `asyncStackTraces: true` if you use Knex, or else `await` the query',
  ],
];

interface Symptoms {
  readonly stacks: readonly Stack[];
  /** The output or the reply has the message of the test's error. */
  readonly hasMessage: boolean;
  /** The query was the request's own, and the request was accepted all the same. */
  readonly isSwallowed: boolean;
  readonly hasReadableTraces: boolean;
}

export const hintFor = (symptoms: Symptoms): string => {
  const { hasMessage, isSwallowed, hasReadableTraces } = symptoms;
  // A trace of .NET looks like one of the JVM that has no lines.
  const stacks = symptoms.stacks.filter((stack) => stack.some(({ line }) => line > 0));
  if (stacks.some(isCutOff)) return CUT_OFF;
  if (stacks.length > 0) {
    const [, remedy = 'log the original error with all its frames'] =
      CLIENT_OPTIONS.find(([client]) => stacks.some(([first]) => client.test(first?.path ?? ''))) ??
      [];
    return `The stack trace of this query does not lead to your code, so ${remedy}.`;
  }
  if (!hasReadableTraces) return OTHER_LANGUAGE;
  if (hasMessage) {
    return `${HOW_LINES_ARE_FOUND} Your application reported that error without a stack trace that the test can read, so log the whole exception.`;
  }
  return isSwallowed
    ? `${HOW_LINES_ARE_FOUND} Your application ignored an error there, so log that exception to stderr.`
    : `${HOW_LINES_ARE_FOUND} Your application did not print the error, so let it log exceptions to stdout or stderr.`;
};
