/**
 * Says how far the source of a lock function shows what its result means. A wrong guess would let
 * the program work without the lock, and the test would blame the lock for that.
 */
import type { Declaration } from './declarations.ts';

export interface ResultTraits {
  /** It says by its result whether it got the lock. Otherwise it throws if it did not. */
  readonly hasValue: boolean;
  /** It may also give nothing at all, as a context manager does with a bare `yield`. */
  readonly mayBeBare: boolean;
  /** It has several parts, as in `{ acquired, token }` or `ok, token`. */
  readonly hasParts: boolean;
  /** Its parts say whether the lock was granted, so the result is true in any case. */
  readonly isAlwaysTrue: boolean;
}

/** An object or a list, which may go on in the next line, or else a tuple. */
const PARTS = /[{[](.*[}\]]|.*)|^[^{[]*,.*/;
const NOTHING = /\b(null|undefined|None|false|False)\b/;
const FLAG = /\b(true|false|True|False)\b|[=!]=/;

/** What is left of an expression without its texts, its comment, and the arguments of its calls. */
const outlineOf = (expression: string): string => {
  const shorter = expression
    .replace(/(["'`]).*?\1|(#|\/\/).*/g, '_')
    .replace(/(?<=[\w>])(\([^()]*\)|\[[^[\]]*\]|\([^()]*$)/g, '_');
  return shorter === expression ? shorter : outlineOf(shorter);
};

export const resultOf = ({ body }: Declaration, word: 'return' | 'yield'): ResultTraits => {
  const outlines = [...body.matchAll(new RegExp(`\\b${word}\\b([^\\n;]*)`, 'g'))].map(
    ([, expression = '']) => outlineOf(expression).trim(),
  );
  const { withParts = [], plain = [] } = Object.groupBy(outlines, (outline) =>
    PARTS.test(outline) ? 'withParts' : 'plain',
  );
  const alternatives = [...plain, ...withParts.map((outline) => outline.replace(PARTS, ''))];
  const refusesPlainly =
    /\b(throw|raise)\b/.test(body) || alternatives.some((one) => NOTHING.test(one));
  const hasFlag = withParts.some((outline) => FLAG.test(PARTS.exec(outline)?.[0] ?? ''));
  return {
    hasValue: outlines.some((outline) => outline !== '' && outline !== 'None'),
    mayBeBare: outlines.includes(''),
    hasParts: withParts.length > 0,
    isAlwaysTrue: withParts.length > 0 && (hasFlag || !refusesPlainly),
  };
};
