/**
 * `run --scenario failover` in the folder of a web service. A scenario cannot send the service its
 * requests, so the command does what `test --only failover,recovery` does.
 */

import { UsageError } from '../../model/errors.ts';
import { flagOf, optionsWhere } from '../../model/options/table.ts';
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
export const isFailoverOfWebService = (typed: Typed, configuration: Configuration): boolean => {
  const flags = { ...configuration.flags, ...configuration.ofTest, ...typed.flags };
  const { scenario, request, client, record, load, lock } = flags;
  const namesOtherProgram =
    typed.command.length > 0 &&
    configuration.command.length > 0 &&
    typed.command.join(' ') !== configuration.command.join(' ');
  const hasRequests = Boolean(request ?? client ?? record);
  return scenario?.join() === 'failover' && hasRequests && !load && !lock && !namesOtherProgram;
};

/** @throws UsageError for a typed option that only a scenario can use */
export const testFailoverOfWebService = (
  { flags: { scenario: _, ...typed }, command }: Typed,
  {
    ofTest: { racesOnly, only, require: required = [], ...ofTest } = {},
    ...configuration
  }: Configuration,
  scenarios: readonly Scenario[],
): Promise<void> => {
  const unusable = optionsWhere(({ groups }) => !groups.test).find((name) => name in typed);
  if (unusable !== undefined) {
    throw new UsageError(`${flagOf(unusable)} does not apply to the failover of a web service`, {
      hint: 'Leave it out. Here this command does what `test --only failover,recovery` does.',
    });
  }
  if (racesOnly) say('Left out `races-only` of the configuration, since a failover is a fault.');
  if (only) say('Left out `only` of the configuration, since this command plays all failovers.');
  const require = required.filter((name) => FAILOVER_SITUATIONS.includes(situationIn(name)));
  const unrequired = required.filter((name) => !require.includes(name));
  if (unrequired.length > 0) {
    say(
      `Left out ${list(unrequired)} of \`require\` in the configuration, since this command plays only failovers.`,
    );
  }
  return runTestCommand(
    { ...typed, only: FAILOVER_SITUATIONS },
    { ...configuration, ofTest: { ...ofTest, require } },
    scenarios,
    command,
  );
};
