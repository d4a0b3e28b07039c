/**
 * Explains a word on the command line of `test` that belongs to no option. Usually the shell has
 * split a request or a header that lacked its quotes, or the `--` before the program is missing.
 */

import { METHODS } from 'node:http';
import { shellWords } from '../../model/shell-words.ts';

/** The values of the repeatable options, as they were typed. */
interface Typed {
  readonly request?: unknown;
  readonly header?: unknown;
}

const BODY = /^[[{@]|^[\w[\]]+=.*&/;

const textsOf = (values: unknown): string[] => [values ?? []].flat().map(String);

/**
 * The hint never quotes a body, from which the shell has removed the quotes, or the value of a
 * header, which may be secret.
 */
export const strayWordHint = (word: string, { request, header }: Typed): string => {
  const bareMethod = textsOf(request).find((text) => METHODS.includes(text.toUpperCase()));
  if (bareMethod !== undefined) {
    const example = shellWords([`${bareMethod} ${word.startsWith('/') ? word : '/orders'}`]);
    return `Put the whole request in quotes, together with any body: --request ${example}.`;
  }
  const bareHeaderName = textsOf(header).find((text) => /^[\w-]+:$/.test(text));
  if (bareHeaderName !== undefined)
    return `Put the whole header in quotes: --header '${bareHeaderName} …'.`;
  if (request !== undefined && BODY.test(word)) {
    return `Put the body inside the quotes of its request, as in --request 'POST /orders {"item": 7}'.`;
  }
  return 'If it is a part of the value of an option, put that whole value in quotes. Put -- before the command that starts your program. To run a single scenario, use `run` in place of `test`.';
};
