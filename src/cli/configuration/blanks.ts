/** Finds the values that `init` has left for the user to fill in. */
import { type Document, isPair, type LineCounter, visit } from 'yaml';
import { UsageError } from '../../model/errors.ts';

/** No shell accepts this as a command. */
export const BLANK = '<fill in>';

/** For each top-level key that has a blank, the error that names the line of its first. */
export const blanksIn = (document: Document, file: string, lines: LineCounter) => {
  const errors = new Map<string, UsageError>();
  visit(document, {
    Scalar: (_, { value, range }, path) => {
      const keys = path.filter(isPair).map(({ key }) => String(key));
      const [topKey = ''] = keys;
      if (value !== BLANK || errors.has(topKey)) return;
      const { line } = lines.linePos(range?.[0] ?? 0);
      const message = `${file}, line ${line}: ${keys.join('.')} is not filled in yet`;
      const hint = `Replace ${BLANK}, as the comment above it explains.`;
      errors.set(topKey, new UsageError(message, { hint }));
    },
  });
  return errors;
};
