/** The sentences that take the place of a line of code. None quotes the application's output. */

import type { Stack } from './stacks.ts';

export const NOT_TRIED = 'The test could not finish the experiment that finds the line of code.';
export const NOT_FAILED =
  'The test could not make this query fail, which is how it finds the line of code.';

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
}

export const hintFor = ({ stacks, hasMessage, isSwallowed }: Symptoms): string => {
  if (stacks.length > 0) {
    const [, remedy = 'log the original error with all its frames'] =
      CLIENT_OPTIONS.find(([client]) => stacks.some(([first]) => client.test(first?.path ?? ''))) ??
      [];
    return `The stack trace of this query does not lead to your code, so ${remedy}.`;
  }
  if (hasMessage) {
    return 'Your application reported the error of this query without a stack trace that the test can read, so log the whole exception to see the line of code.';
  }
  return isSwallowed
    ? 'Your application ignored an error of this query, so log that exception to stderr to see the line of code.'
    : 'Your application did not print the error when this query failed, so let it log exceptions to stdout or stderr to see the line of code.';
};
