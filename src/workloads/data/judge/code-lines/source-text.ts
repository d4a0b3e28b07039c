/**
 * Answers from the source what a stack trace leaves open. It goes by indentation and by common
 * names, so it only ever chooses among frames that a trace has shown.
 */

import type { CodeFrame } from '../../../../model/stored/code-location.ts';

/** A frame with what is needed to choose it. Only the fields of `CodeFrame` are stored. */
export interface SourceFrame extends CodeFrame {
  /** The lines of its file. Empty if that cannot be read. */
  readonly source: readonly string[];
}

const ANONYMOUS_FUNCTION = /=>|\b(?:function|lambda|do)\b/;
/** Such a line belongs to the one that has opened its bracket, or is no code. */
const OPENS_NOTHING = /^\s*(?:[)\]{}#*]|\/[/*]|$)/;
/** For example, `handle(req, res)`, `routes[path](user)`, `next()` or Ruby's `yield`. */
const PASSES_REQUEST_ON =
  /\((?:req|request|env)\s*[,)]|\](?:\?\.)?\(|\b(?:next|handler|proceed)\(|\byield\s*$/;
const STORES_ANYTHING = /^_?(?:save|update|create|insert|persist|query|sql|exec|execute)$/;

const textOf = ({ source, line }: SourceFrame): string => source[line - 1] ?? '';
const indentOf = (text: string): number => text.search(/\S/);

/** `Shop.pay` gives `pay`. Undefined for a function without a name. */
export const shortNameOf = (frame: {
  readonly function?: string | undefined;
}): string | undefined => /([\w$]+)[!?]?$/.exec(frame.function ?? '')?.[1];

export const hasWord = (text: string, word: string | undefined): boolean =>
  word !== undefined && text.split(/[^\w$]+/).includes(word);

/** The index of the line on which the frame's function begins. */
const headerOf = (frame: SourceFrame): number | undefined => {
  const name = shortNameOf(frame);
  let indent = indentOf(textOf(frame));
  for (let index = frame.line - 2; index >= 0 && indent > 0; index -= 1) {
    const text = frame.source[index] ?? '';
    if (OPENS_NOTHING.test(text) || indentOf(text) >= indent) continue;
    if (name ? hasWord(text, name) : ANONYMOUS_FUNCTION.test(text)) return index;
    indent = indentOf(text);
  }
  return undefined;
};

export const isSameLine = (one: CodeFrame, other: CodeFrame | undefined): boolean =>
  one.file === other?.file && one.line === other.line;

/** Names are not enough, since a file may have many handlers without one, or many called `post`. */
export const isSameFunction = (one: SourceFrame, other: SourceFrame): boolean => {
  if (isSameLine(one, other)) return true;
  if (one.file !== other.file || shortNameOf(one) !== shortNameOf(other)) return false;
  const headers = [one, other].map(headerOf);
  return headers.includes(undefined) ? shortNameOf(one) !== undefined : headers[0] === headers[1];
};

export const namesCallee = (caller: SourceFrame, callee: SourceFrame): boolean =>
  hasWord(textOf(caller), shortNameOf(callee));

export const passesRequestOn = (frame: SourceFrame): boolean =>
  PASSES_REQUEST_ON.test(textOf(frame));

/** Whether it is a method such as `save`, which stores whatever its caller has decided. */
export const storesAnything = (frame: SourceFrame): boolean =>
  STORES_ANYTHING.test(shortNameOf(frame) ?? '');

/** Whether a later line of the caller's function is `return callee(…)`, without `await`. */
export const returnsPromiseOf = (caller: SourceFrame, callee: SourceFrame): boolean => {
  const header = caller.source[headerOf(caller) ?? -1];
  const name = shortNameOf(callee);
  if (header === undefined || !name || !/\.[cm]?[jt]sx?$/.test(caller.file)) return false;
  const later = caller.source.slice(caller.line);
  const end = later.findIndex((text) => /^\s*\}/.test(text) && indentOf(text) <= indentOf(header));
  return later
    .slice(0, Math.max(end, 0))
    .some((text) => /\breturn (?:[\w$#]+\.)*#?([\w$]+)\(/.exec(text)?.[1] === name);
};
