/**
 * Recognises the headings that people put above each worker's log when they paste several logs into
 * one file, such as `==> worker-1.log <==`. If the lines below do not name their worker, the name
 * in the heading can stand for it.
 */
import { wordSet } from '../wording/tokens.ts';

const LONGEST_HEADING = 160;
/** Headings that are recognised by their punctuation. The first group is the title. */
const MARKED_HEADINGS = [
  // ==> worker-1.log <== · --- node 1 --- · **pod-a** · ## Node 1
  /^(?:==>|[-=*#]{2,}|# |\/\/ |`(?!`))(.*)$/,
  // [node-1]
  /^\[([\w .-]+)\]:?$/,
  // $ kubectl logs -n shop pod-a
  /^(?:\S*[$#>] )?(?:kubectl|oc|docker|podman) .*\blogs (.*)$/,
  // This is worker-1:
  /^([^\s{[].{0,100}):$/,
];
/** After an empty line, a few words without any marks count as a heading. */
const BARE_HEADING = /^[A-Za-z][\w.()#-]*(?: [\w.()#-]+){0,4}$/;
/** These lines often look like headings, as `Traceback (most recent call last):` does. */
const TIME_OR_STACK_TRACE =
  /\d:\d\d|call last|exception|caused by|stack ?trace|^goroutine |\.\w+:\d/i;
/** In a log without times, a short line after an empty one may be a message. */
const LOOKS_LIKE_MESSAGE = /lock|lead(?:er|ing)\b.* |start|finish|done|acquir|releas/i;
/** Words of a title that are no part of the name. */
const FILLERS = wordSet('this is here are and the log logs output from of on for in');

/**
 * Returns the name in a heading, or undefined if the line is no heading.
 * @param isApart Whether the line is the first one, or follows an empty line.
 */
export const headingIn = (line: string, isApart: boolean): string | undefined => {
  if (line.length > LONGEST_HEADING) return undefined;
  const text = line.trimEnd();
  const title =
    MARKED_HEADINGS.find((form) => form.test(text))?.exec(text)?.[1] ??
    (isApart && BARE_HEADING.test(text) && !LOOKS_LIKE_MESSAGE.test(text) ? text : undefined);
  if (title === undefined || TIME_OR_STACK_TRACE.test(text)) return undefined;
  // Drop a shell pipe and the options of kubectl, and then every word that cannot be a name.
  const words = title
    .replace(/\|.*|(?:-n|--namespace|-c) \S+/g, '')
    .split(/[\s*`]+/)
    .map((word) => word.replace(/:$/, ''))
    .filter(
      // A name is no option (`-f`), and has a letter or a digit.
      (word) =>
        /^[^-].*$/.test(word) && /[\p{L}\d]/u.test(word) && !FILLERS.has(word.toLowerCase()),
    );
  return words.length === 0 ? undefined : words.join(' ');
};
