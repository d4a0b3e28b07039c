/** The existing files that the user's commands have changed in the test's copy. */

import { list, plural } from './phrases.ts';
import type { ChangedFiles } from './stored/test-facts.ts';

export const changedFilesInAnswer = (changed: ChangedFiles | undefined): string[] => {
  if (!changed) return [];
  const { folder, count, examples } = changed;
  const others = count > examples.length ? [plural(count - examples.length, 'other file')] : [];
  return [
    `Your commands changed ${list([...examples, ...others])} only in the test's copy. What they wrote is saved in ${folder}`,
  ];
};
