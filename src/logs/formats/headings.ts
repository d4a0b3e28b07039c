/**
 * Recognises the lines that people put above each worker's log when they paste several into one
 * file.
 */
import { wordSet } from '../wording/tokens.ts';

const LONGEST = 160;
const MARKED = [
  // ==> worker-1.log <== · --- node 1 --- · **pod-a** · ## Node 1
  /^(?:==>|[-=*#]{2,}|# |\/\/ |`(?!`))(.*)$/,
  // [node-1]
  /^\[([\w .-]+)\]:?$/,
  // $ kubectl logs -n shop pod-a
  /^(?:\S*[$#>] )?(?:kubectl|oc|docker|podman) .*\blogs (.*)$/,
  // This is worker-1:
  /^([^\s{[].{0,100}):$/,
];
/** After an empty line, a few words are enough. */
const BARE = /^[A-Za-z][\w.()#-]*(?: [\w.()#-]+){0,4}$/;
const NO_HEADING = /\d:\d\d|call last|exception|caused by|stack ?trace|^goroutine |\.\w+:\d/i;
/** In a log without times, a short line after an empty one may be a message. */
const MESSAGE = /lock|lead(?:er|ing)\b.* |start|finish|done|acquir|releas/i;
const FILLERS = wordSet('this is here are and the log logs output from of on for in');

/** The name in a heading. `isApart`: the line is the first, or follows an empty one. */
export const headingIn = (line: string, isApart: boolean): string | undefined => {
  if (line.length > LONGEST) return undefined;
  const text = line.trimEnd();
  const title =
    MARKED.find((form) => form.test(text))?.exec(text)?.[1] ??
    (isApart && BARE.test(text) && !MESSAGE.test(text) ? text : undefined);
  if (title === undefined || NO_HEADING.test(text)) return undefined;
  const words = title
    .replace(/\|.*|(?:-n|--namespace|-c) \S+/g, '')
    .split(/[\s*`]+/)
    .map((word) => word.replace(/:$/, ''))
    .filter(
      (word) =>
        /^[^-].*$/.test(word) && /[\p{L}\d]/u.test(word) && !FILLERS.has(word.toLowerCase()),
    );
  return words.length === 0 ? undefined : words.join(' ');
};
