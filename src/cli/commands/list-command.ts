/** `redlock-chaos list`: the scenarios and the locks, or one scenario's story. */
import type { Command } from 'commander';
import { BROKEN_LOCKS, LOCKS, SOUND_LOCKS } from '../../locks/built-in/catalogue.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { Scenario } from '../../model/scenario.ts';
import { renderScenario } from '../../report/scenarios/scenario-text.ts';
import { renderScenariosPage } from '../../report/scenarios/scenarios-page.ts';
import { wrapUnderColumns } from '../../report/text/wrap.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { isScenarioFile, loadScenarios } from '../../run/planning/scenario-file/load-scenario.ts';
import { anyText, offering } from '../options.ts';
import { sayError } from '../output/output.ts';
import { knownNames } from '../selection/choose-scenarios.ts';

type ListEntry = readonly [name: string, sentence: string];

const rows = (title: string, all: readonly ListEntry[]): string[] => {
  const width = Math.max(...all.map(([name]) => name.length));
  return [title, ...all.map(([name, sentence]) => `  ${name.padEnd(width)}  ${sentence}`), ''];
};

const overview = (scenarios: readonly Scenario[]): string =>
  [
    ...rows(
      'Scenarios',
      scenarios.map(({ name, sentence }) => [name, sentence]),
    ),
    ...rows(
      'Locks',
      SOUND_LOCKS.map(({ name, sentence }) => [name, sentence]),
    ),
    ...rows(
      'Locks that are known to be broken, and must be caught',
      BROKEN_LOCKS.map(({ name, broken = '' }) => [name, broken]),
    ),
  ].join('\n');

const lockInWords = ({ name, sentence, broken, options }: LockDefinition): string => {
  const meanings = Object.entries(options).map(
    ([option, { meaning }]): ListEntry => [option, meaning],
  );
  return [
    `${name}: ${broken === undefined ? sentence : `known to be broken, since ${broken}.`}`,
    '',
    ...(meanings.length > 0
      ? rows('Options, with their defaults (--lock-option name=value)', meanings)
      : []),
  ].join('\n');
};

const describe = async (name: string, scenarios: readonly Scenario[]): Promise<string> => {
  const lock = LOCKS.find((one) => one.name === name);
  if (lock) return lockInWords(lock);
  if (!isScenarioFile(name)) return renderScenario(findByName('scenario', name, scenarios));
  const file = await loadScenarios(name, knownNames({}));
  // The names may be right with another lock or compose file, so they are no reason to refuse.
  if (file.wrongNames) sayError(file.wrongNames);
  return file.scenarios.map(renderScenario).join('\n');
};

export const addListCommand = (program: Command, scenarios: readonly Scenario[]): void => {
  program
    .command('list')
    .description('List scenarios and locks, or describe one of them')
    .argument(
      '[name]',
      'a scenario, a lock, or a scenario file of your own',
      offering(
        [...scenarios, ...LOCKS].map(({ name }) => name),
        anyText,
      ),
    )
    .option('--markdown', 'every scenario as one Markdown page')
    .action(async (name: string | undefined, { markdown }: { readonly markdown?: true }) => {
      const text = markdown
        ? renderScenariosPage(scenarios)
        : name === undefined
          ? overview(scenarios)
          : await describe(name, scenarios);
      // Elsewhere lines stay whole, for grep.
      const { isTTY, columns } = process.stdout;
      process.stdout.write(
        isTTY && columns > 0 && !markdown ? wrapUnderColumns(text, columns) : text,
      );
    });
};
