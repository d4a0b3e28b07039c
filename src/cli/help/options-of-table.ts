/**
 * Picks the options for a help page from the table of options. Where an option takes the name of a
 * scenario, lock, report or cause, those names are added to its description and to Tab completion.
 */
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import type { OptionGroups, OptionSpec } from '../../model/options/option.ts';
import { anyText, offering } from '../../model/options/parsers.ts';
import { OPTIONS, type OptionName, optionsWhere } from '../../model/options/table.ts';
import type { Scenario } from '../../model/scenario.ts';
import { REPORTS } from '../../report/catalogue.ts';
import { CAUSES } from '../../workloads/lock/hunt/cause.ts';
import { ALL } from '../run-flags.ts';

export const CAUSE_NAMES = [...new Set(CAUSES.map(({ name }) => name))];

export const withChoices = (spec: OptionSpec, scenarios: readonly Scenario[] = []): OptionSpec => {
  if (spec.choices === undefined) return spec;
  const choices = {
    scenarios: [ALL, ...scenarios.map(({ name }) => name)],
    locks: LOCKS.map(({ name }) => name),
    reports: Object.keys(REPORTS),
    causes: CAUSE_NAMES,
  }[spec.choices];
  const ownValues = spec.parse && 'values' in spec.parse ? (spec.parse.values as string[]) : [];
  const listed = choices.map((name) => `\`${name}\``).join(', ');
  return {
    ...spec,
    description: spec.description.replace('{choices}', listed),
    parse: offering([...ownValues, ...choices], spec.parse ?? anyText),
  };
};

/** One group of a command's help. `scenarios` are needed only if an option names some. */
export const optionsIn = <Command extends keyof OptionGroups>(
  command: Command,
  group: OptionGroups[Command],
  scenarios?: readonly Scenario[],
): OptionSpec[] =>
  optionsWhere(({ groups }) => groups[command] === group)
    .map((name) => OPTIONS[name])
    .map((entry) => withChoices({ ...entry, ...entry.variants?.[command] }, scenarios));

/** For commands such as `report`, which have no groups in the table and borrow a few options. */
export const optionsNamed = (...names: readonly OptionName[]): OptionSpec[] =>
  names.map((name) => withChoices(OPTIONS[name]));
