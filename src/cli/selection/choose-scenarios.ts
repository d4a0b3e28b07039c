/**
 * Resolves the scenario names of a command line, and applies `--skip`. A name is a built-in
 * scenario or group, `all`, or the path of a user's file.
 */

import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import {
  covers,
  fullNameOfScenario,
  isGroup,
  needsTest,
  scenarioIn,
} from '../../model/name-tree.ts';
import type { Scenario } from '../../model/scenario.ts';
import {
  isScenarioFile,
  loadScenarios,
  type ScenarioFile,
} from '../../run/planning/scenario-file/load-scenario.ts';
import type { KnownNames } from '../../run/planning/scenario-file/wrong-names.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { ALL, type RunFlags } from '../run-flags.ts';
import { resolveName } from './resolve-name.ts';

type NamingFlags = Partial<Pick<RunFlags, 'lock' | 'infra' | 'topologyFile'>> & {
  readonly hasCustomLock?: boolean;
};

/**
 * The names of locks and servers against which a scenario file is checked. Locks are not checked if
 * the command line replaces the file's locks, and servers are not checked if they are external, and
 * so in no compose file.
 */
export const knownNames = ({
  lock,
  hasCustomLock,
  infra,
  topologyFile,
}: NamingFlags): KnownNames => ({
  ...(!lock && !hasCustomLock && { locks: LOCKS.map(({ name }) => name) }),
  ...(infra !== 'external' && { compose: readComposeFile(topologyFile ?? composePath()) }),
});

interface ChosenScenarios {
  readonly scenarios: readonly Scenario[];
  /** The scenarios that the user named, or whose file they named. The others come from `all` or a group. */
  readonly named: readonly Scenario[];
  /**
   * The error for each scenario whose file names unknown locks or servers. It is thrown later, and
   * only if the names matter.
   */
  readonly wrongNames: ReadonlyMap<Scenario, UsageError>;
}

/** Whether one of the names includes what this value of `--scenario` asks for. */
export const isAmong = (scenario: string, names: readonly string[]): boolean =>
  names.some((name) => name === scenario || covers(name, fullNameOfScenario(scenario)));

const standsForSeveral = (name: string): boolean =>
  name === ALL || isGroup(fullNameOfScenario(name));

/** @throws UsageError for an unknown name, and for one that only a test has */
const scenariosOf = (name: string, catalogue: readonly Scenario[]): readonly Scenario[] => {
  if (name === ALL) return catalogue;
  const fullName = resolveName(fullNameOfScenario(name), catalogue);
  if (needsTest(fullName)) {
    throw new UsageError(`${name} needs a test of your program, and this command runs scenarios`, {
      hint: `Run \`npx redlock-chaos test --only ${name}\`.`,
    });
  }
  return catalogue.filter((scenario) => covers(fullName, fullNameOfScenario(scenario.name)));
};

/** @throws UsageError for an unknown name, and for one that is both asked for and skipped */
export const chooseScenarios = async (
  flags: Pick<RunFlags, 'scenario' | 'skip'> & NamingFlags,
  catalogue: readonly Scenario[],
): Promise<ChosenScenarios> => {
  const { scenario: requestedNames = [ALL], skip = [] } = flags;
  if (requestedNames.length === 0) {
    throw new UsageError('--scenario names no scenario', { hint: 'Such as --scenario failover.' });
  }
  const { scenarios: requested, wrongNames } = await findScenarios(
    requestedNames,
    catalogue,
    flags,
  );
  for (const name of skip) {
    resolveName(name, [...catalogue, ...requested]);
    const asked = requestedNames.find((one) => isAmong(one, [name]));
    if (asked !== undefined) {
      throw new UsageError(`--scenario ${asked} asks for what --skip ${name} leaves out`, {
        hint: 'Leave out one of them.',
      });
    }
  }
  const scenarios = requested.filter(({ name }) => !isAmong(name, skip));
  if (scenarios.length === 0) throw new UsageError('--skip leaves no scenario to run');
  const names = requestedNames.map((name) => scenarioIn(fullNameOfScenario(name)) ?? name);
  // A scenario that is not built in comes from a file that the user named.
  const named = scenarios.filter(
    (scenario) => names.includes(scenario.name) || !catalogue.includes(scenario),
  );
  return { scenarios, named, wrongNames };
};

/**
 * `failover` alone would hide a lock's own bugs. Every lock on a primary loses its key there, and a
 * Redlock need not work again before its nodes are back.
 */
const SEQUELS = [
  'failover-renewing',
  'node-crash-minority',
  'split-vote-crash',
  'split-vote-return',
];

/**
 * The scenarios that the user's own lock gets beside `failover`. Options that describe the outcome
 * or the work are meant for the named scenario alone.
 */
export const sequelsOf = (
  chosen: readonly Scenario[],
  flags: Pick<RunFlags, 'skip' | 'expect' | 'threshold' | 'work'> & NamingFlags,
  catalogue: readonly Scenario[],
): Scenario[] => {
  const { hasCustomLock, skip = [], expect, threshold, work } = flags;
  const isChosen = (name: string): boolean =>
    chosen.some((scenario) => scenario.name === name && !scenario.isFromFile);
  if (!hasCustomLock || !isChosen('failover') || (expect ?? threshold ?? work) !== undefined)
    return [];
  return catalogue.filter(
    ({ name }) => SEQUELS.includes(name) && !isChosen(name) && !isAmong(name, skip),
  );
};

const combineErrors = (errors: readonly UsageError[]): UsageError => {
  const [first] = errors;
  if (first && errors.length === 1) return first;
  return new UsageError(`${errors.length} scenarios have mistakes:`, {
    choices: errors.flatMap(({ sentence, choices }) => [
      sentence,
      ...choices.map((choice) => `  ${choice}`),
    ]),
  });
};

/** Loads the scenarios for all names. The mistakes of all names and files are reported together. */
const findScenarios = async (
  names: readonly string[],
  catalogue: readonly Scenario[],
  flags: NamingFlags,
): Promise<Omit<ChosenScenarios, 'named'>> => {
  const find = async (name: string): Promise<ScenarioFile> => {
    if (isScenarioFile(name)) {
      const { scenarios, wrongNames } = await loadScenarios(name, knownNames(flags));
      return {
        scenarios: scenarios.map((scenario) => ({ ...scenario, isFromFile: true })),
        wrongNames,
      };
    }
    return { scenarios: scenariosOf(name, catalogue), wrongNames: undefined };
  };
  const keepUsageError = (error: unknown): UsageError => {
    if (error instanceof UsageError) return error;
    throw error;
  };
  const results = await Promise.all(names.map((name) => find(name).catch(keepUsageError)));
  const combinedError = combineErrors(
    results.flatMap((result) =>
      result instanceof UsageError ? result : (result.wrongNames ?? []),
    ),
  );
  const files = results.filter((result): result is ScenarioFile => !(result instanceof UsageError));
  // A name that could not be loaded ends the command now. A file's `wrongNames`, which is its error
  // about unknown locks or servers, is only recorded for each of its scenarios.
  if (files.length < results.length) throw combinedError;
  const found = files.flatMap(({ scenarios }) => scenarios);
  const scenariosWithWrongNames = files.flatMap(({ scenarios, wrongNames }) =>
    wrongNames ? scenarios : [],
  );
  return {
    // `all,failover` runs failover once, while `failover,failover` runs it twice.
    scenarios: names.some(standsForSeveral) ? [...new Set(found)] : found,
    wrongNames: new Map(scenariosWithWrongNames.map((scenario) => [scenario, combinedError])),
  };
};
