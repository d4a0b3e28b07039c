/** The README, the change log and the pages under docs/, with the examples that stand in them. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

export const ROOT = new URL('../..', import.meta.url).pathname;

export interface Page {
  /** From the root of the project. */
  readonly path: string;
  readonly text: string;
}

export const PAGES: readonly Page[] = [
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'ARCHITECTURE.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).flatMap((name) =>
    name.endsWith('.md') ? `docs/${name}` : [],
  ),
].map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }));

/** The source files of the product, in which its messages stand. */
export const productFiles = (): Page[] =>
  ['src', 'chaos', 'starters']
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) =>
        join(folder, name),
      ),
    )
    .filter(
      (path) =>
        /(?<!\.test|\.fixture)\.ts$|^starters\//.test(path) && statSync(join(ROOT, path)).isFile(),
    )
    .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }));

export const textOf = (path: string): string => {
  const page = PAGES.find((one) => one.path === path);
  if (!page) throw new Error(`there is no ${path}`);
  return page.text;
};

export interface CodeBlock {
  /** The last line of the text before it. */
  readonly introduction: string;
  readonly language: string;
  readonly content: string;
}

export const codeBlocksOf = (text: string): CodeBlock[] =>
  [...text.matchAll(/^```(\w*)\n(.*?)^```/gms)].map(({ index, 1: language, 2: content }) => ({
    introduction: text.slice(0, index).trimEnd().split('\n').at(-1) ?? '',
    language: language ?? '',
    content: content ?? '',
  }));

/**
 * The examples of a page in one language, in their order. Commands are in `sh` or have no language,
 * like output.
 */
export const examplesIn = (path: string, language: string): string[] =>
  codeBlocksOf(textOf(path)).flatMap((block) => (block.language === language ? block.content : []));

const stringsIn = (value: unknown): string[] => {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
};

/**
 * Wherever a page tells somebody to type it: in its examples, in the jobs that are there to copy,
 * and in sentences. Without comments.
 */
export const commandsIn = ({ path, text }: Page): string[] => {
  const typed = [...examplesIn(path, ''), ...examplesIn(path, 'sh')].flatMap((example) =>
    example.replaceAll('\\\n', '').split('\n'),
  );
  const jobs = examplesIn(path, 'yaml').flatMap((example) => stringsIn(parse(example)));
  const inSentences = [...text.matchAll(/`(npx redlock-chaos [^`]+)`/g)].map(
    ([, command = '']) => command,
  );
  return [...typed, ...jobs, ...inSentences].flatMap(
    (line) => /^(?:\S+=\S+ )?npx redlock-chaos [^#]+/.exec(line)?.[0].trim() ?? [],
  );
};
