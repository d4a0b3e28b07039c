/**
 * Reads a shell command as a list of the programs that it runs. It follows `cd`, assignments,
 * launchers such as `npx`, and the scripts of package.json. It runs nothing.
 */
import { posix } from 'node:path';
import { parse, type SyntaxNode } from 'unbash';
import { childNodesOf, wordsOfCommand } from '../../model/shell-script.ts';
import { shellWords } from '../../model/shell-words.ts';
import { filesInFolder, packageSectionIn } from '../../testbed/project-files.ts';

interface Scope {
  readonly folder: string;
  readonly variables: Readonly<Record<string, string>>;
}

export interface Invocation extends Scope {
  /** Without its path and its version. */
  readonly program: string;
  readonly words: readonly string[];
}

export const LAUNCHER =
  /^(?:npx|bunx|env|cross-env|exec|xvfb-run|(?:npm|pnpm|yarn|bundle) (?:exec|dlx)|(?:uv|poetry|pipenv|pdm) run|python[\d.]* -m)(?: (?:--|-[yqa]|--yes|--no[\w-]*))*(?= )/;
const PACKAGE_MANAGER = /^(npm|pnpm|yarn|bun)$/;
const FOLDER_OPTIONS = ['--prefix', '--cwd', '--dir', '-C'];
/** Ends the reading of scripts that call each other. */
export const DEEPEST_SCRIPT = 5;

/** Whether the test or the shell fills something into this text, which may be the test's address. */
export const isComputed = (text: string): boolean => /[$`]|\{(url|listen)\}/.test(text);

export const pathFrom = (folder: string, path: string): string =>
  posix.relative('.', posix.resolve(folder, path)) || '.';

/** The values of an option, whether it is written `--name value` or `--name=value`. */
export const optionValues = (words: readonly string[], ...names: string[]): string[] =>
  words.flatMap((word, index) => {
    if (names.includes(word)) return words[index + 1] ?? [];
    const name = names.find((one) => word.startsWith(`${one}=`));
    return name ? word.slice(name.length + 1) : [];
  });

export const assignmentsIn = (words: readonly string[]): [string, string][] =>
  words.flatMap((word) => {
    const [, name, value = ''] = /^(\w[\w.-]*)=(.*)/s.exec(word) ?? [];
    return name ? [[name, value]] : [];
  });

const withAssigned = ({ folder, variables }: Scope, words: readonly string[]): Scope => ({
  folder,
  variables: { ...variables, ...Object.fromEntries(assignmentsIn(words)) },
});

const ofPackageManager = (invocation: Invocation, depth: number): Invocation[] => {
  const { program, words, variables } = invocation;
  const folder = pathFrom(invocation.folder, optionValues(words, ...FOLDER_OPTIONS)[0] ?? '.');
  const rest = words.filter(
    (word, index) =>
      !/^(-s|--silent)$/.test(word) &&
      !FOLDER_OPTIONS.some((option) => [word.split('=')[0], words[index - 1]].includes(option)),
  );
  const [name = '', ...extra] = /^run(-script)?$/.test(rest[0] ?? '') ? rest.slice(1) : rest;
  const scripts = packageSectionIn(filesInFolder(folder), 'scripts');
  const script = scripts.get(name);
  // npm keeps options such as --workspace for itself, and may then run another script.
  const hasNpmOption = extra[0] !== '--' && extra.some((word) => word.startsWith('-'));
  if (program === 'npm' && (script === undefined || hasNpmOption)) return [invocation];
  if (script === undefined) return ofWords([name, ...extra], { folder, variables }, depth);
  const main = `${script} ${shellWords(extra.filter((word) => word !== '--'))}`;
  return [scripts.get(`pre${name}`), main, scripts.get(`post${name}`)].flatMap((one = '') =>
    invocationsOf(one, { folder, variables }, depth + 1),
  );
};

const ofWords = (
  [first = '', ...words]: readonly string[],
  scope: Scope,
  depth: number,
): Invocation[] => {
  if (/^\w+=/.test(first)) return ofWords(words, withAssigned(scope, [first]), depth);
  const program = first.replace(/^@usebruno\/cli/, 'bru').replace(/^.*\/|@[^/]*$/g, '');
  const [launcher] = LAUNCHER.exec([program, ...words].join(' ')) ?? [];
  if (launcher) return ofWords(words.slice(launcher.split(' ').length - 1), scope, depth);
  const invocation = { ...scope, program, words };
  return PACKAGE_MANAGER.test(program) && depth < DEEPEST_SCRIPT
    ? ofPackageManager(invocation, depth)
    : [invocation];
};

export const invocationsOf = (script: string, start: Scope, depth = 0): Invocation[] => {
  let scope = start;
  const ofCommand = (words: readonly string[]): Invocation[] => {
    const [first, path = '~'] = words;
    if (first === 'cd') scope = { ...scope, folder: pathFrom(scope.folder, path) };
    else if (first === 'export') scope = withAssigned(scope, words);
    else if (first !== undefined) return ofWords(words, scope, depth);
    return [];
  };
  const ofNode = (node: SyntaxNode): Invocation[] => {
    if (node.type === 'Command') return ofCommand(wordsOfCommand(node));
    const outerScope = scope;
    const invocations = childNodesOf(node).flatMap(ofNode);
    // A `cd` within parentheses or in the background does not affect the commands after it.
    const hasOwnShell = node.type === 'Subshell' || (node.type === 'Statement' && node.background);
    if (hasOwnShell) scope = outerScope;
    return invocations;
  };
  return ofNode(parse(script));
};
