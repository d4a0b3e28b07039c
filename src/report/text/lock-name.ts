/**
 * Shortens the name of a lock for display. A user's program is named by its whole command line,
 * which may be a long shell script.
 */
import { cutTo, widthOf } from './columns.ts';

const MAX_WIDTH = 40;
const FOLDER_OF_ABSOLUTE_PATH = /^\/\S*\/(?=.)/;

/** Matches the start of an inline script, such as `/bin/bash -c `. */
const SHELL = /^(?:\S*\/)?(?:ba|da|z)?sh -\w*c /;
/** Shell keywords and variable assignments that may precede a command's program. */
const PRELUDE = /^(?:(?:exec|env|do|then|else|while|until|if|\w+=\S*) )+/;
/** Commands that only set up or delay the real one. */
const SCAFFOLD = /^(?::|true|done|fi|for|cd|sleep|wait|export|set|echo|exit|\.|source)(?: |$)/;

/** The last command of a script that does some work. */
const mainCommandOf = (script: string): string =>
  script
    .split(/;|&&|\|\||\n/)
    .map((command) => command.trim().replace(PRELUDE, ''))
    .findLast((command) => command !== '' && !SCAFFOLD.test(command)) ?? script;

/**
 * For example, `sh -c while :; do etcdctl --endpoints … ; done` becomes `etcdctl --endpoints ...`.
 * The path of a module stays whole.
 */
export const shortLockName = (lock: string): string => {
  if (widthOf(lock) <= MAX_WIDTH || !lock.includes(' ')) return lock;
  const command = SHELL.test(lock) ? mainCommandOf(lock.replace(SHELL, '')) : lock;
  const words = command.split(/\s+/).map((word) => word.replace(FOLDER_OF_ABSOLUTE_PATH, ''));
  const fitting = words.filter(
    (_, index) => index === 0 || widthOf(words.slice(0, index + 1).join(' ')) <= MAX_WIDTH,
  );
  return `${cutTo(fitting.join(' '), MAX_WIDTH)}${fitting.length < words.length ? ' ...' : ''}`;
};
