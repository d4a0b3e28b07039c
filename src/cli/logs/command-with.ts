/**
 * Rebuilds the user's `check` command with extra options, so that we can print a command to copy.
 * For example, `check app.log` and `{ oncePer: '1h' }` give
 * `npx redlock-chaos check app.log --once-per 1h`.
 */
import type { SuggestedOptions } from '../../logs/questions/answers.ts';
import { shellWords } from '../../model/shell-words.ts';

/** Turns `oncePer` into `--once-per`. */
export const logFlagOf = (option: string): string =>
  `--${option.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;

/**
 * `words` are the command's arguments, from `check` on. The options of `answer` replace those of
 * the same name.
 */
export const commandWith = (words: readonly string[], answer: SuggestedOptions): string => {
  const flags = Object.keys(answer).map(logFlagOf);
  // Drop each replaced option with its value, whether written as `--key=a` or as `--key a`.
  const unchanged = words.filter(
    (word, index) =>
      !flags.includes(word.split('=')[0] ?? '') && !flags.includes(words[index - 1] ?? ''),
  );
  const added = Object.entries(answer).flatMap(([option, values]) =>
    [values].flat().flatMap((value: string) => [logFlagOf(option), value]),
  );
  const end = unchanged.includes('--') ? unchanged.indexOf('--') : unchanged.length;
  return shellWords([
    'npx',
    'redlock-chaos',
    ...unchanged.slice(0, end),
    ...added,
    ...unchanged.slice(end),
  ]);
};
