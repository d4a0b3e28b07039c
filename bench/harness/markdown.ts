/** The parts of Markdown that both pages use. */
import { grouped } from '../../src/model/grouped.ts';
import type { Result } from './results.ts';

export const table = (headings: readonly string[], rows: readonly (readonly string[])[]): string =>
  [headings, headings.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

export const code = (texts: readonly string[]): string => [...new Set(texts)].map((text) => `\`${text}\``).join(', ');

const methodOf = ({ command, options, build, date, cores, parallel }: Result): string =>
  `\`${[command, ...options].join(' ')}\` at ${build}, on ${date.slice(0, 10)}, ${cores} cores, ${parallel} at a time`;

/** Numbers the ways in which these results were produced. */
export const methodsOf = (results: readonly Result[]): { list: string; numbersOf: (some: readonly Result[]) => string } => {
  const methods = [...grouped(results, methodOf).keys()];
  return {
    list: methods.map((method, index) => `${index + 1}. ${method}`).join('\n'),
    numbersOf: (some) => [...new Set(some.map((result) => methods.indexOf(methodOf(result)) + 1))].join(', '),
  };
};
