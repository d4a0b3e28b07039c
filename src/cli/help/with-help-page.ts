/** Declares the texts and the options of a `HelpPage` to commander. */
import { type Command, Option } from 'commander';
import type { OptionSpec } from '../../model/options/option.ts';
import type { HelpPage } from './help-page.ts';
import { PageHelp } from './page-help.ts';

export const commanderOptionOf = (spec: OptionSpec): Option => {
  const { flags, byDefault, parse, repeats } = spec;
  const description = repeats
    ? `${spec.description} You can repeat this option.`
    : spec.description;
  // A real default would look like a typed value, and override the configuration file. So
  // commander gets only the description of the default, for the help.
  const option = new Option(flags, description).default(undefined, byDefault);
  return parse ? option.argParser<never>(parse as (text: string) => never) : option;
};

export const withHelpPage = (command: Command, page: HelpPage): Command => {
  command.summary(page.summary);
  command.createHelp = () => new PageHelp(page);
  for (const { title, options } of page.groups ?? []) {
    command.optionsGroup(`${title}:`);
    for (const option of options.map(commanderOptionOf)) command.addOption(option);
  }
  const { overview, ...wholePage } = page;
  if (overview) {
    command.option('--help-all', 'Show the help with every option.').on('option:help-all', () => {
      command.createHelp = () => new PageHelp(wholePage);
      command.help();
    });
  }
  // `--help` joins the last group.
  return command.helpOption(
    '-h, --help',
    overview ? 'Show the help with the everyday options.' : 'Show this help.',
  );
};
