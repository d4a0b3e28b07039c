/**
 * `run --scenario failover` in the folder of a project. A scenario cannot send a web service its
 * requests, and knows no option of `test`. In either case, the command does what
 * `test --only failover,recovery` does.
 */

import { UsageError } from '../../model/errors.ts';
import { flagOf, ONLY_OF_TEST, optionsWhere } from '../../model/options/table.ts';
import { list } from '../../model/phrases.ts';
import { FAILOVER_SITUATIONS } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import { situationIn } from '../../model/situation-names.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { say } from '../output/output.ts';
import type { RunFlags } from '../run-flags.ts';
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

/**
 * @param isNewRun false if the command repeats or watches runs, which `test` cannot do
 * @throws UsageError for an option of `test` in any other command of `run`
 */
export const becomesTest = (
  typed: Typed,
  configuration: Configuration,
  isNewRun: boolean,
): boolean => {
  const { scenario } = { ...configuration.flags, ...typed.flags };
  const isFailover = isNewRun && scenario?.join() === 'failover';
  const ofTest = ONLY_OF_TEST.find((name) => name in typed.flags);
  if (ofTest === undefined) return isFailover && isOfWebService(typed, configuration);
  if (isFailover) return true;
  throw new UsageError(`${flagOf(ofTest)} is an option of test`, {
    hint: 'Use `test`, or `run --scenario failover`, which takes its options too.',
  });
};

/** @throws UsageError for a typed option that only a scenario can use, or for another situation */
export const testFailover = (
  { flags: { scenario: _, ...typed }, command }: Typed,
  {
    ofTest: { racesOnly, only, require: required = [], ...ofTest } = {},
    ...configuration
  }: Configuration,
  scenarios: readonly Scenario[],
): Promise<void> => {
  const unusable = optionsWhere(({ commands }) => !commands.includes('test')).find(
    (name) => name in typed,
  );
  if (unusable !== undefined) {
    throw new UsageError(`${flagOf(unusable)} does not apply to the failover of a web service`, {
      hint: 'Leave it out. Here this command does what `test --only failover,recovery` does.',
    });
  }
  const chosen = typed.only ?? FAILOVER_SITUATIONS;
  const other = chosen.find((name) => !FAILOVER_SITUATIONS.includes(situationIn(name)));
  if (other !== undefined) {
    throw new UsageError(`--only ${other}: this command plays only failovers`, {
      hint: `Use \`test --only ${other}\`, or name a kind of failover, such as --only demoted.`,
    });
  }
  if (racesOnly) say('Left out `races-only` of the configuration, since a failover is a fault.');
  if (only && !typed.only) {
    say('Left out `only` of the configuration, since this command plays all failovers.');
  }
  const require = required.filter((name) => chosen.map(situationIn).includes(situationIn(name)));
  const unrequired = required.filter((name) => !require.includes(name));
  if (unrequired.length > 0) {
    say(
      `Left out ${list(unrequired)} of \`require\` in the configuration, since this command plays only ${typed.only ? list(chosen) : 'failovers'}.`,
    );
  }
  return runTestCommand(
    { ...typed, only: chosen },
    { ...configuration, ofTest: { ...ofTest, require } },
    scenarios,
    command,
  );
};
