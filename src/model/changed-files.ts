/** The existing files that the user's commands have changed in the test's copy. */

import { list, plural } from './phrases.ts';

export interface ChangedFiles {
  /** The folder that has their changed versions. */
  readonly folder: string;
  readonly count: number;
  /** The paths of the first few, from the working folder if they are in it. */
  readonly examples: readonly string[];
}

export const changedFilesInAnswer = (changed: ChangedFiles | undefined): string[] => {
  if (!changed) return [];
  const { folder, count, examples } = changed;
  const others = count > examples.length ? [plural(count - examples.length, 'other file')] : [];
  return [
    `Your commands changed ${list([...examples, ...others])} only in the test's copy. What they wrote is saved in ${folder}`,
  ];
};
