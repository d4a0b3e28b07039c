/** Refuses a configuration in which `init` has left a value for the user to fill in. */
import { type Document, isPair, type LineCounter, visit } from 'yaml';
import { UsageError } from '../../model/errors.ts';

/** No shell accepts this as a command. */
export const BLANK = '<fill in>';

/** @throws UsageError naming the line of the first blank */
export const checkNoBlank = (document: Document, file: string, lines: LineCounter): void =>
  visit(document, {
    Scalar: (_, { value, range }, path) => {
      if (value !== BLANK) return;
      const { line } = lines.linePos(range?.[0] ?? 0);
      const name = path
        .filter(isPair)
        .map(({ key }) => String(key))
        .join('.');
      throw new UsageError(`${file}, line ${line}: ${name} is not filled in yet`, {
        hint: `Replace ${BLANK}, as the comment above it explains.`,
      });
    },
  });
