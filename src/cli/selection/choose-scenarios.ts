/** The scenarios that a command line names, without those that `--skip` leaves out. */
import { UsageError } from '../../model/errors.ts';
import type { Scenario } from '../../model/scenario.ts';
import { findByName } from '../../planning/find-by-name.ts';
import { isScenarioFile, loadScenarios } from '../../planning/scenario-file/load-scenario.ts';
import { ALL, type RunFlags } from '../run-flags.ts';
import { knownNames, type NamingFlags } from './names-in-files.ts';

interface ChosenScenarios {
  readonly scenarios: readonly Scenario[];
  /** The whole catalogue was asked for. */
  readonly all: boolean;
  /** For scenarios from files with wrong names of locks or servers. */
  readonly wrongNames: ReadonlyMap<Scenario, UsageError>;
}

/** `catalogue`: our own scenarios. @throws UsageError for an unknown name, and for a scenario that is both named and skipped */
export const chooseScenarios = async (
  flags: Pick<RunFlags, 'scenario' | 'skip'> & NamingFlags,
  catalogue: readonly Scenario[],
): Promise<ChosenScenarios> => {
  const { scenario: requestedNames = [ALL], skip = [] } = flags;
  const all = requestedNames.includes(ALL);
  const { scenarios: requested, wrongNames } = await findScenarios(requestedNames, catalogue, flags);
  for (const name of skip) {
    findByName('scenario', name, [...catalogue, ...requested]);
    if (requestedNames.includes(name))
      throw new UsageError(`--skip ${name}: the same command asks for this scenario`, { hint: 'Leave out one of the two.' });
  }
  const scenarios = requested.filter(({ name }) => !skip.includes(name));
  if (scenarios.length === 0) throw new UsageError('--skip leaves no scenario to run');
  return { scenarios, all, wrongNames };
};

/** @throws one error that lists the mistakes of all names and files, if there are any */
const throwTogether = (errors: readonly unknown[]): void => {
  const mistakes = errors.filter((error) => error instanceof UsageError);
  for (const error of errors) if (errors.length === 1 || !(error instanceof UsageError)) throw error;
  if (mistakes.length === 0) return;
  throw new UsageError(`${mistakes.length} of the scenarios cannot be run:`, {
    choices: mistakes.flatMap(({ sentence, choices }) => [sentence, ...choices.map((choice) => `  ${choice}`)]),
  });
};

/** Names of the catalogue, `all` of it, and files of the user's own. */
const findScenarios = async (
  names: readonly string[],
  catalogue: readonly Scenario[],
  flags: NamingFlags,
): Promise<Omit<ChosenScenarios, 'all'>> => {
  const wrongNames = new Map<Scenario, UsageError>();
  const find = async (name: string): Promise<readonly Scenario[]> => {
    if (name === ALL) return catalogue;
    if (!isScenarioFile(name)) return [findByName('scenario', name, catalogue)];
    const file = await loadScenarios(name, knownNames(flags));
    if (file.wrongNames) for (const scenario of file.scenarios) wrongNames.set(scenario, file.wrongNames);
    return file.scenarios;
  };
  const results = await Promise.allSettled(names.map(find));
  throwTogether(results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : [])));
  const found = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  // `all,failover` runs failover once.
  return { scenarios: names.includes(ALL) ? [...new Set(found)] : found, wrongNames };
};
