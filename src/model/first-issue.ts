/**
 * Turns the error of a zod schema into one line for the user, such as
 * `services.redis-1.restart: Unrecognized key`. It names only the first issue.
 */

import type { z } from 'zod';

/** `inputName` stands in for the path if the issue concerns the whole input. */
export const firstIssue = (error: z.ZodError, inputName: string): string => {
  // A misspelt key causes two issues: the unrecognized key explains the missing one.
  const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? error.issues[0];
  return issue === undefined
    ? 'not valid'
    : `${issue.path.join('.') || inputName}: ${issue.message}`;
};
