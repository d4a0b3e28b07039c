/** Writes the user's command again, with the options that answer a question. */
import type { SuggestedOptions } from '../../logs/questions/answers.ts';
import { shellWords } from '../../model/shell-words.ts';

export const logFlagOf = (option: string): string =>
  `--${option.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;

/** `words`: those of the command line, from `check` on. */
export const commandWith = (words: readonly string[], answer: SuggestedOptions): string => {
  const flags = Object.keys(answer).map(logFlagOf);
  const unchanged = words.filter(
    (word, at) => !flags.includes(word.split('=')[0] ?? '') && !flags.includes(words[at - 1] ?? ''),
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
