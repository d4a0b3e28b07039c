/** Recognises an example that `init` has written, which is known to touch nothing of the user's. */

import { starterFile } from '../../servers/runtime/package-root.ts';
import { textsOf } from '../../testbed/env-files.ts';
import { STARTERS } from '../starters.ts';

const CONFIGURATION = 'redlock-chaos.yaml';

const wordsOf = (text: string): string[] => text.split(/[\s"']+/).filter(Boolean);
const textOf = (file: string): string => textsOf(file).join('');

/** The example may lie in a real project, so the commands must be its own too. */
export const isUnchangedExample = (commands: readonly string[]): boolean =>
  Object.entries(STARTERS).some(([name, { folder = name, files, run }]) => {
    const original = (file: string): string => textOf(starterFile(folder, file));
    const programs = files.filter((file) => file !== CONFIGURATION);
    const ownWords = wordsOf(`${run} ${original(CONFIGURATION)} ${programs.join(' ')}`);
    return (
      commands.flatMap(wordsOf).every((word) => ownWords.includes(word)) &&
      programs.every((file) => textOf(file) === original(file))
    );
  });
