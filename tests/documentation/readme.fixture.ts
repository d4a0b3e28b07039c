/** What a reader of the README types, in order, and what the README says will happen. */
import { shellWords } from '../../src/model/shell-words.ts';
import { codeBlocksIn } from './pages.fixture.ts';

export interface ReadmeStep {
  readonly command: string;
  readonly exitCode: number;
  /** Parts of its output. In the README, a line's end or `…` separates them. */
  readonly quotes: readonly string[];
}

/** Typed commands, the edit of a `diff`, or the worker that a reader has already. */
const commandsOf = (language: string, content: string): string[] => {
  const lines = content.trim().split('\n');
  switch (language) {
    case 'sh':
      // The check runs this test.
      return lines.filter((line) => !line.startsWith('./bin/check'));
    case 'diff':
      return [
        shellWords(['sed', '-i', `s/${lines.map((line) => line.slice(1)).join('/')}/`, 'shop.py']),
      ];
    case 'js':
      return ['npm install bullmq@6.9.0 ioredis@5.11.1', `cat >worker.mjs <<'END'\n${content}END`];
    default:
      return [];
  }
};

/** A block of `text` quotes the command right before it. */
export const README_STEPS: readonly ReadmeStep[] = codeBlocksIn('README.md').flatMap(
  ({ language, content }, index, blocks) => {
    const next = blocks[index + 1];
    const quotes = next?.language === 'text' ? (next.content.match(/[^\s…][^\n…]*/g) ?? []) : [];
    return commandsOf(language, content).map((command, at, { length }) => ({
      command,
      exitCode: Number(/# exits with (\d+)/.exec(command)?.[1] ?? 0),
      quotes: at === length - 1 ? quotes : [],
    }));
  },
);

const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

export const missingQuotes = ({ quotes }: ReadmeStep, output: string): string[] =>
  quotes.filter((quote) => !unwrapped(output).includes(unwrapped(quote)));
