/**
 * Picks the options for a help page from the table of options. Where an option takes the name of a
 * lock, report or cause, those names are added to its description and to Tab completion.
 */
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import {
  type OptionSpec,
  type TableCommand,
  TOPICS,
  type Topic,
} from '../../model/options/option.ts';
import { anyText, offering } from '../../model/options/parsers.ts';
import { flagOf, OPTIONS, type OptionName, optionsOf } from '../../model/options/table.ts';
import { list } from '../../model/phrases.ts';
import { REPORTS } from '../../report/catalogue.ts';
import { CAUSES } from '../../workloads/lock/hunt/cause.ts';
import type { HelpGroup } from './help-page.ts';
import { INTRODUCTIONS } from './topic-introductions.ts';

export const CAUSE_NAMES = [...new Set(CAUSES.map(({ name }) => name))];

export const withChoices = (spec: OptionSpec): OptionSpec => {
  if (spec.choices === undefined) return spec;
  const choices = {
    locks: LOCKS.map(({ name }) => name),
    reports: Object.keys(REPORTS),
    causes: CAUSE_NAMES,
  }[spec.choices];
  const form = spec.parse?.form;
  const listed = choices.map((name) => `\`${name}\``).join(', ');
  return {
    ...spec,
    description: spec.description.replace('{choices}', listed),
    parse: Object.assign(offering(choices, spec.parse ?? anyText), form && { form }),
  };
};

/** A command's options by their topics. */
export const groupsOf = (command: TableCommand): HelpGroup[] =>
  (Object.keys(TOPICS) as Topic[])
    .map((topic) => ({
      title: TOPICS[topic],
      introduction: INTRODUCTIONS[topic]?.[command],
      options: optionsOf(command)
        .map((name) => OPTIONS[name])
        .filter((entry) => entry.topic === topic)
        .map((entry) => withChoices({ ...entry, ...entry.variants?.[command] })),
    }))
    .filter(({ options }) => options.length > 0);

/** Says which of a command's options the configuration file can set. */
export const configurationInWords = (command: TableCommand): string => {
  const exceptions = optionsOf(command).filter((name) => OPTIONS[name].inFile === false);
  const flags = list(exceptions.map((name) => `\`${flagOf(name)}\``));
  return `You can also set these options in \`redlock-chaos.yaml\`, without their dashes, except for ${flags}.`;
};

/** For commands such as `report`, which borrow a few options of the table. */
export const optionsNamed = (...names: readonly OptionName[]): OptionSpec[] =>
  names.map((name) => withChoices(OPTIONS[name]));
