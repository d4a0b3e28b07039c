/**
 * Turns the example of a guide, or the README's, into the commands that its reader would type, each
 * with what the page says will happen. CONTRIBUTING.md lists what each kind of block means.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { STARTERS } from '../../src/cli/starters.ts';
import { type CodeBlock, codeBlocksOf, ROOT, textOf } from './pages.fixture.ts';

export const WALKTHROUGHS = {
  shop: 'docs/start/fail-over-a-shop.md',
  lock: 'docs/start/test-a-lock.md',
  webService: 'docs/start/test-a-web-service.md',
  worker: 'docs/start/test-a-worker.md',
  failover: 'docs/start/test-a-failover.md',
  compose: 'docs/start/test-a-compose-project.md',
} as const;

export interface Step {
  readonly command: string;
  readonly exitCode: number;
  /** Parts of its output. On the page, the end of a line or `…` separates them. */
  readonly quotes: readonly string[];
}

/** The files in the reader's folder, by their name. */
type Files = Map<string, string>;

export const saveStep = (name: string, content: string): Step => ({
  command: `cat >${name} <<'END_OF_FILE'\n${content}END_OF_FILE`,
  exitCode: 0,
  quotes: [],
});

const typedSteps = (script: string): Step[] =>
  script
    .trim()
    .split('\n')
    // The check is what runs this test.
    .filter((command) => !command.startsWith('./bin/check'))
    .map((command) => ({
      command,
      exitCode: Number(/# exits with (\d+)/.exec(command)?.[1] ?? 0),
      quotes: [],
    }));

const addStarterFiles = (script: string, files: Files): void => {
  const name = /redlock-chaos init (\w+)/.exec(script)?.[1] ?? '';
  for (const file of STARTERS[name]?.files ?? []) {
    files.set(file, readFileSync(join(ROOT, 'starters', name, file), 'utf8'));
  }
};

/** The text of a diff before the change (`-`) or after it (`+`). */
const sideOf = (diff: string, sign: '-' | '+'): string =>
  diff
    .split('\n')
    .filter((line) => line.startsWith(sign) || line.startsWith(' '))
    .map((line) => line.slice(1))
    .join('\n');

/** @throws if the block changes or quotes lines that the file does not have */
const fileSteps = ({ introduction, language, content }: CodeBlock, files: Files): Step[] => {
  const [, verb, name] = /\b(Save this as|in) `(\S+)`:$/.exec(introduction) ?? [];
  if (name === undefined) throw new Error(`no file is named before this block:\n${content}`);
  const save = (text: string): Step[] => {
    files.set(name, text);
    return [saveStep(name, text)];
  };
  if (verb === 'Save this as') return save(content);

  const file = files.get(name) ?? '';
  if (language === 'diff') {
    const parts = file.split(sideOf(content, '-'));
    if (parts.length !== 2) throw new Error(`this does not fit ${name} exactly once:\n${content}`);
    return save(parts.join(sideOf(content, '+')));
  }
  const missing = content.split('\n').find((line) => !file.includes(line));
  if (missing !== undefined) throw new Error(`${name} does not have the line: ${missing}`);
  return [];
};

/** The sections on the reader's own project, whose commands need that project. */
const OWN_PROJECT = /^## (Test|Fail over) your own.*?(?=^## |(?!.))/gms;
const BENCHMARK = /^<!-- results:.*?^<!-- end of results -->/gms;

export const stepsOf = (path: string): Step[] => {
  const example = textOf(path).replace(OWN_PROJECT, '').replaceAll(BENCHMARK, '');
  const files: Files = new Map();
  const steps: Step[] = [];
  for (const block of codeBlocksOf(example)) {
    const { language, content } = block;
    if (language === 'sh') {
      addStarterFiles(content, files);
      steps.push(...typedSteps(content));
    } else if (language === 'text') {
      const last = steps.pop();
      if (!last) throw new Error(`${path} quotes output before its first command`);
      const quotes = content.match(/[^\s…][^\n…]*/g) ?? [];
      steps.push({ ...last, quotes: [...last.quotes, ...quotes] });
    } else if (language !== '') {
      steps.push(...fileSteps(block, files));
    }
  }
  return steps;
};
