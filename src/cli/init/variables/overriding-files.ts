/**
 * Finds the variables of the test that a command would replace from a file. Most loaders of `.env`
 * keep a variable that is already set, but env-cmd does not, and others have an option for that.
 */
import { posix } from 'node:path';
import { list } from '../../../model/phrases.ts';
import { filesInFolder } from '../../../testbed/project-files.ts';
import { type Invocation, invocationsOf, optionValues } from '../invocations.ts';
import { isEnvFile } from './project-variables.ts';

const overrides = ({ program, words }: Invocation): boolean =>
  program === 'env-cmd'
    ? !words.includes('--no-override')
    : /^dotenvx?$/.test(program) && words.some((word) => /^(-o|--over(ride|load))$/.test(word));

const adviceOn = ({ program, words, folder }: Invocation, names: readonly string[]): string[] => {
  const files = filesInFolder(folder);
  const named = optionValues(words, '-f', '--file', '-e', '--environments');
  return (named.length > 0 ? named : ['.env']).flatMap((file) => {
    // A missing file will be made from one of the examples.
    const sources = files.has(file) ? [file] : files.list(0).filter(isEnvFile);
    const text = sources.map(files.read).join('\n');
    const replaced = names.filter(
      (name) =>
        sources.length === 0 || new RegExp(`^[^#\\n]*\\b${name}["']?\\s*[=:]`, 'm').test(text),
    );
    return replaced.length > 0
      ? `Leave ${list(replaced)} out of ${posix.join(folder, file)}, since ${program} lets that file replace the values of the test.`
      : [];
  });
};

/** What the user must change so that these variables keep their values in these commands. */
export const overrideChanges = (
  commands: readonly string[],
  names: readonly string[],
): string[] => [
  ...new Set(
    commands
      .flatMap((command) => invocationsOf(command, { folder: '.', variables: {} }))
      .filter(overrides)
      .flatMap((invocation) => adviceOn(invocation, [...new Set(names)])),
  ),
];
