/**
 * Hands a command of `run` over to `test --only`. A scenario cannot send a web service its
 * requests, knows no option of `test`, and injects none of the failovers of `recovery`. So for a
 * web service, `run --scenario failover` does what `test --only failover,recovery` does.
 */

import { UsageError } from '../../model/errors.ts';
import { fullNameOf, fullNameOfScenario, isGroup, needsTest } from '../../model/name-tree.ts';
import { flagOf, ONLY_OF_TEST, optionsWhere } from '../../model/options/table.ts';
import { list } from '../../model/phrases.ts';
import { FAILOVER_SITUATIONS } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { say } from '../output/output.ts';
import { ALL, type RunFlags } from '../run-flags.ts';
import { resolveName } from '../selection/resolve-name.ts';
import { isPartlyChosen } from '../test-command/choose-situations.ts';
import { runTestCommand } from './test-command.ts';

interface Typed {
  readonly flags: Partial<RunFlags>;
  readonly command: readonly string[];
}

/** With `--load`, or with another lock or program, the scenario itself can run. */
const isOfWebService = (typed: Typed, configuration: Configuration): boolean => {
  const flags = { ...configuration.flags, ...configuration.ofTest, ...typed.flags };
  const { request, client, record, load, lock } = flags;
  const namesOtherProgram =
    typed.command.length > 0 &&
    configuration.command.length > 0 &&
    typed.command.join(' ') !== configuration.command.join(' ');
  return Boolean(request ?? client ?? record) && !load && !lock && !namesOtherProgram;
};

const scenariosIn = (typed: Typed['flags'], { flags }: Configuration): readonly string[] =>
  typed.scenario ?? flags.scenario ?? [];

/** What a value of `--scenario` is in `--only`. */
const namesInTest = (name: string): readonly string[] =>
  name === 'failover' ? FAILOVER_SITUATIONS : [fullNameOfScenario(name)];

/**
 * @param isNewRun false if the command repeats or watches runs, which `test` cannot do
 * @throws UsageError for an option of `test` in any other command of `run`
 */
export const becomesTest = (
  typed: Typed,
  configuration: Configuration,
  isNewRun: boolean,
): boolean => {
  const names = scenariosIn(typed.flags, configuration);
  const mayBeTest = isNewRun && names.length > 0 && names.every(fullNameOf);
  if (mayBeTest && names.some(needsTest)) return true;
  const areGroups = mayBeTest && names.flatMap(namesInTest).every(isGroup);
  const ofTest = ONLY_OF_TEST.find((name) => name in typed.flags);
  if (ofTest === undefined) return areGroups && isOfWebService(typed, configuration);
  if (areGroups) return true;
  throw new UsageError(`${flagOf(ofTest)} is an option of test`, {
    hint: 'Use `test`, or `run --scenario failover`, which takes its options too.',
  });
};

/** @throws UsageError for a typed option that only a scenario can use, or for another group */
export const runAsTest = (
  { flags, command }: Typed,
  {
    ofTest: { racesOnly, only, require: required = [], ...ofTest } = {},
    ...configuration
  }: Configuration,
  scenarios: readonly Scenario[],
): Promise<void> => {
  const { scenario: _, ...typed } = flags;
  const names = scenariosIn(flags, configuration).flatMap(namesInTest);
  const unusable = optionsWhere(({ commands }) => !commands.includes('test')).find(
    (name) => name in typed,
  );
  if (unusable !== undefined) {
    throw new UsageError(`${flagOf(unusable)} does not apply to a test`, {
      hint: `Leave it out. Here this command does what \`test --only ${names.join()}\` does.`,
    });
  }
  const chosen = typed.only && !typed.only.includes(ALL) ? typed.only : names;
  const other = chosen.find((name) => !isPartlyChosen(resolveName(name, scenarios), names));
  if (other !== undefined) {
    throw new UsageError(`--only ${other}: this command tests only ${list(names)}`, {
      hint: `Use \`test --only ${other}\`.`,
    });
  }
  if (racesOnly)
    say('Left out `races-only` of the configuration, since this command injects faults.');
  if (only && !typed.only) {
    say(`Left out \`only\` of the configuration, since this command tests ${list(names)}.`);
  }
  const require = required.filter((name) => isPartlyChosen(name, chosen));
  const unrequired = required.filter((name) => !require.includes(name));
  if (unrequired.length > 0) {
    say(
      `Left out ${list(unrequired)} of \`require\` in the configuration, since this command tests only ${list(chosen)}.`,
    );
  }
  return runTestCommand(
    { ...typed, only: chosen },
    { ...configuration, ofTest: { ...ofTest, require } },
    scenarios,
    command,
  );
};
