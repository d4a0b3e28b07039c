/**
 * Reads a shell command as a list of the programs that it runs. It follows `cd`, assignments,
 * launchers such as `npx`, and the scripts of package.json. It runs nothing.
 */
import { posix } from 'node:path';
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

/** A redirection, an operator, or a word with its quotes. */
export const TOKEN =
  /\d?[<>]+&? *[^\s;&|]+|[;&|\n]+|(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s;&|<>])+/g;
const QUOTED = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/g;
const LAUNCHER =
  /^(?:npx|bunx|env|cross-env|exec|xvfb-run|(?:npm|pnpm|yarn) (?:exec|dlx)|(?:uv|poetry|pipenv|pdm) run|python[\d.]* -m)(?: (?:--|-[yqa]|--yes|--no[\w-]*))*(?= )/;
const PACKAGE_MANAGER = /^(npm|pnpm|yarn|bun)$/;
const FOLDER_OPTIONS = ['--prefix', '--cwd', '--dir', '-C'];
/** Ends the reading of scripts that call each other. */
export const DEEPEST_SCRIPT = 5;

export const unquoted = (word: string): string =>
  word.replace(
    QUOTED,
    (_, single, double, escaped) => single ?? double?.replace(/\\(["\\])/g, '$1') ?? escaped,
  );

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

const simpleCommandsOf = (script: string): string[][] => {
  const commands: string[][] = [[]];
  for (const [token] of script.replaceAll('\\\n', '').matchAll(TOKEN)) {
    if (/^[;&|\n]/.test(token)) commands.push([]);
    else if (!/^\d?[<>]/.test(token)) commands.at(-1)?.push(unquoted(token));
  }
  return commands.filter((words) => words.length > 0);
};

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
  return simpleCommandsOf(script).flatMap((words) => {
    const [first, path = '~'] = words;
    if (first === 'cd') scope = { ...scope, folder: pathFrom(scope.folder, path) };
    else if (first === 'export') scope = withAssigned(scope, words);
    else return ofWords(words, scope, depth);
    return [];
  });
};
