/**
 * The name of a lock for display. A program's name is its whole command, which may be a shell
 * script.
 */
import { cutTo, widthOf } from './columns.ts';

const LONGEST = 40;

const SHELL = /^(?:\S*\/)?(?:ba|da|z)?sh -\w*c /;
/** Words that stand before a command's program. */
const PRELUDE = /^(?:(?:exec|env|do|then|else|while|until|if|\w+=\S*) )+/;
/** Commands that only prepare or pace the one that matters. */
const SCAFFOLD = /^(?::|true|done|fi|for|cd|sleep|wait|export|set|echo|exit|\.|source)(?: |$)/;

/** The last command of a script that does some work. */
const mainCommandOf = (script: string): string =>
  script
    .split(/;|&&|\|\||\n/)
    .map((command) => command.trim().replace(PRELUDE, ''))
    .findLast((command) => command !== '' && !SCAFFOLD.test(command)) ?? script;

/**
 * `etcdctl --endpoints ...` for `sh -c while :; do etcdctl --endpoints … ; done`. The path of a
 * module stays whole.
 */
export const shortLockName = (lock: string): string => {
  if (widthOf(lock) <= LONGEST || !lock.includes(' ')) return lock;
  const command = SHELL.test(lock) ? mainCommandOf(lock.replace(SHELL, '')) : lock;
  const words = command.split(/\s+/).map((word) => word.replace(/^\/\S*\/(?=.)/, ''));
  const fitting = words.filter(
    (_, index) => index === 0 || widthOf(words.slice(0, index + 1).join(' ')) <= LONGEST,
  );
  return `${cutTo(fitting.join(' '), LONGEST)}${fitting.length < words.length ? ' ...' : ''}`;
};
