/**
 * The hidden command `configured-command`, which prints `test` or `run`. The GitHub action starts
 * that command if the workflow gives it no input. Earlier releases always started `run` in that
 * case, so a configuration that was written for `run` must still get it.
 */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { isModule } from '../../model/options/parsers.ts';
import { optionsWhere } from '../../model/options/table.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { readBaseline, readFindings } from '../baseline/baseline-file.ts';
import { type Configuration, readConfiguration } from '../configuration/read-configuration.ts';
import { say } from '../output/output.ts';
import { sendsRequests } from '../requests/service-flags.ts';

/**
 * Both commands read a baseline, so its entries say for which it was written. A missing or empty
 * file is taken to be for `run`, unless the configuration has requests, which only `test` sends.
 */
const isBaselineForRun = ({ flags: { baseline }, ofTest }: Configuration): boolean => {
  if (baseline === undefined) return false;
  if (!existsSync(baseline)) return !sendsRequests(ofTest);
  const { entries, knownScenarios } = readBaseline(baseline);
  return (
    entries.length > 0 ||
    knownScenarios !== undefined ||
    (!sendsRequests(ofTest) && readFindings(baseline).length === 0)
  );
};

/**
 * Chooses `run` if `test` would ignore a part of the configuration, or would refuse it. `ofTest`
 * holds the configured options that only `test` reads, and `flags` holds the rest.
 */
export const commandFor = (configuration: Configuration): 'test' | 'run' => {
  const { flags, ofTest, command } = configuration;
  const { lock = [], scenario = [] } = flags;
  // `test` runs the user's own scenario files too, and only it can send their requests.
  const areScenariosForTest = sendsRequests(ofTest) && scenario.every(isScenarioFile);
  const hasRunOnlyOption = optionsWhere(({ groups }) => !groups.test).some(
    (name) => flags[name] !== undefined && !(name === 'scenario' && areScenariosForTest),
  );
  const hasProgram = command.length > 0 || (flags.process ?? flags.servers) !== undefined;
  const hasOneModule = lock.length === 1 && lock.every(isModule);
  const isForBuiltInLocks =
    !hasProgram && !hasOneModule && !ofTest && Object.keys(flags).length > 0;
  const hasOtherLocks = lock.length > 0 && !hasOneModule;
  return hasRunOnlyOption || isBaselineForRun(configuration) || isForBuiltInLocks || hasOtherLocks
    ? 'run'
    : 'test';
};

export const addConfiguredCommand = (program: Command, scenarios: readonly Scenario[]): Command => {
  program.command('configured-command', { hidden: true }).action(() => {
    const configuration = readConfiguration(scenarios);
    const command = commandFor(configuration);
    if (command === 'run' && sendsRequests(configuration.ofTest)) {
      say(
        'The configuration has options that only `run` knows, so the action starts `run`, which does not send its requests. To race them, give the action an input such as `test: --for 10m`.',
      );
    }
    process.stdout.write(`${command}\n`);
  });
  return program;
};
