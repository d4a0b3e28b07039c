/**
 * Loads the scenarios of a user's file, as in `redlock-chaos run ./mine.yaml`. The file is YAML, or
 * a module whose default export is one scenario or a list. If it has mistakes, all are reported in
 * one error, each with its line and column where those are known.
 */

import { existsSync } from 'node:fs';
import { extname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UsageError, unreadable } from '../../../model/errors.ts';
import { groupOf } from '../../../model/name-tree.ts';
import { plural } from '../../../model/phrases.ts';
import type { Scenario } from '../../../model/scenario.ts';
import { checkReadable, readYamlFile } from '../../../model/user-file.ts';
import { docsFrom } from '../../../servers/runtime/package-root.ts';
import { completeScenario, mistakesIn } from './check-scenario.ts';
import { withInferredNeeds } from './inferred-needs.ts';
import type { FileMistake } from './mistakes.ts';
import { below, fieldOf } from './raw-scenario.ts';
import { type KnownNames, wrongNamesIn } from './wrong-names.ts';
import { type Position, readYamlSource } from './yaml-source.ts';

const YAML = ['.yaml', '.yml'];
const MODULES = ['.ts', '.mts', '.js', '.mjs'];

/** The extension in lower case, since a file from Windows may end in `.YAML`. */
const extensionOf = (path: string): string => extname(path).toLowerCase();

/** `./mine.ts` and `mine.yaml` are files; `failover` is a name. */
export const isScenarioFile = (name: string): boolean =>
  (/[/\\]/.test(name) && groupOf(name) === undefined) ||
  [...YAML, ...MODULES].includes(extensionOf(name));

interface Exports {
  readonly default?: unknown;
  readonly __esModule?: boolean;
}

const defaultExportOf = async (path: string): Promise<unknown> => {
  checkReadable(path);
  const { tsImport } = await import('tsx/esm/api'); // loaded only now, since YAML needs no compiler
  const exported = (await tsImport(pathToFileURL(resolve(path)).href, import.meta.url)) as Exports;
  // Without `"type": "module"` in package.json, the file is loaded as CommonJS, and its exports are
  // the default export.
  const inner = exported.default as Exports | undefined;
  return inner?.__esModule ? inner.default : exported.default;
};

interface LoadedFile {
  readonly value: unknown;
  /** Words a mistake for the user, with its position in the file. */
  readonly describe: (mistake: FileMistake) => string;
  /** Compares mistakes by their position. */
  readonly order: (one: FileMistake, other: FileMistake) => number;
}

/** How many mistakes are listed. More would hide the first ones, which often cause the others. */
const MOST_MISTAKES = 20;

const errorOfMistakes = (path: string, mistakes: readonly string[]): UsageError => {
  const hint = `See ${join(docsFrom(process.cwd()), 'reference/scenario-file.md')} for all fields.`;
  const [only = '', ...others] = mistakes;
  if (others.length === 0) return new UsageError(only, { hint });
  const unlisted = mistakes.length - MOST_MISTAKES;
  return new UsageError(`${path}: ${plural(mistakes.length, 'mistake')}`, {
    hint,
    choices: [
      ...mistakes.slice(0, MOST_MISTAKES),
      ...(unlisted > 0 ? [`and ${unlisted} more`] : []),
    ],
  });
};

/**
 * Names only the last key of the path, as in `type: "entered": not known`. The position in the file
 * says the rest.
 */
const withLastKey = ({ path, message }: FileMistake): string => {
  const key = fieldOf(path);
  return key === undefined ? message : `${key}: ${message}`;
};

const readYaml = (path: string, text: string): LoadedFile => {
  const { value, errors, positionOf } = readYamlSource(text);
  const withPosition = ({ line, col }: Position, message: string): string =>
    `${path}:${line}:${col}: ${message}`;
  if (errors.length > 0) {
    throw errorOfMistakes(path, [
      ...new Set(errors.map(({ position, message }) => withPosition(position, message))),
    ]);
  }
  return {
    value,
    describe: (mistake) => withPosition(positionOf(mistake.path), withLastKey(mistake)),
    order: (one, other) => {
      const a = positionOf(one.path);
      const b = positionOf(other.path);
      return a.line - b.line || a.col - b.col;
    },
  };
};

const readModule = async (path: string): Promise<LoadedFile> => ({
  value: await defaultExportOf(path).catch((cause: unknown) => {
    throw cause instanceof UsageError ? cause : unreadable(path, cause);
  }),
  describe: ({ path: keys, message }) =>
    `${path}: ${keys.length === 0 ? '' : `${keys.join('.')}: `}${message}`,
  order: () => 0,
});

export interface ScenarioFile {
  readonly scenarios: readonly Scenario[];
  /**
   * An error that lists the file's wrong names of locks, servers and faults. They do no harm in a
   * story that is not run, so the caller decides whether to throw it.
   */
  readonly wrongNames: UsageError | undefined;
}

const scenariosIn = (
  path: string,
  { value, describe, order }: LoadedFile,
  known: KnownNames,
): ScenarioFile => {
  if (value === undefined || value === null) {
    const hint = YAML.includes(extensionOf(path))
      ? 'It begins with a line such as `name: mine`.'
      : 'A module exports it: export default defineScenario({ … }).';
    throw new UsageError(`${path}: holds no scenario`, { hint });
  }
  // In a list of scenarios, the path of each mistake begins with the scenario's index.
  const findInEachScenario = (find: (scenario: unknown) => FileMistake[]): FileMistake[] =>
    Array.isArray(value)
      ? value.flatMap((scenario, index) => below([index], find(scenario)))
      : find(value);
  const errorListing = (mistakes: readonly FileMistake[]): UsageError =>
    errorOfMistakes(path, [...new Set(mistakes.toSorted(order).map(describe))]);
  const mistakes = findInEachScenario(mistakesIn);
  const nameMistakes = findInEachScenario((scenario) => wrongNamesIn(scenario, known));
  if (mistakes.length > 0) throw errorListing([...mistakes, ...nameMistakes]);
  return {
    scenarios: [value].flat().map(completeScenario).map(withInferredNeeds),
    wrongNames: nameMistakes.length > 0 ? errorListing(nameMistakes) : undefined,
  };
};

/** @throws UsageError naming the file, and every mistake in it with its position */
export const loadScenarios = async (
  path: string,
  known: KnownNames = {},
): Promise<ScenarioFile> => {
  if (!existsSync(path)) throw new UsageError(`${path}: there is no such file`);
  if (![...YAML, ...MODULES].includes(extensionOf(path))) {
    throw new UsageError(`${path}: not a scenario`, {
      hint: `A scenario is a file that ends in one of ${[...YAML, ...MODULES].join(', ')}.`,
    });
  }
  return YAML.includes(extensionOf(path))
    ? readYamlFile(path, (text) => scenariosIn(path, readYaml(path, text), known))
    : scenariosIn(path, await readModule(path), known);
};
