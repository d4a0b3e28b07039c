/**
 * Extracts from commander's definitions what Tab completion can offer: the commands, their options,
 * and the suggested values. The generators for bash, zsh and fish turn this into scripts.
 */
import type { Argument, Command, Option } from 'commander';
import { RUN_FOLDERS } from '../../model/options/parsers.ts';
import { withoutBackticks } from '../help/help-page.ts';

export interface CompletedFlag {
  /** The long and the short name, such as `--scenario` and `-s`. */
  readonly names: readonly string[];
  readonly meaning: string;
  /**
   * The values to suggest; absent if the option takes no value. If none matches what was typed,
   * shells offer file names.
   */
  readonly values?: readonly string[];
}

export interface CompletedCommand {
  readonly name: string;
  readonly meaning: string;
  readonly flags: readonly CompletedFlag[];
  /** The completions of positional arguments. */
  readonly values: readonly string[];
}

/** The suggestions that `offering` attached to the parser. */
const valuesOf = ({ parseArg }: Option | Argument): readonly string[] =>
  parseArg && 'values' in parseArg ? (parseArg.values as readonly string[]) : [];

/** Shortens a help text to its first clause, so that it fits into a completion menu. */
const firstClause = (description: string): string =>
  withoutBackticks(description)
    .split(/[;:.(]\s|[;:.(]$/)[0]
    ?.trim() ?? '';

const flagOf = (option: Option): CompletedFlag => ({
  names: [option.long, option.short].filter((name) => name !== undefined && name !== null),
  meaning: firstClause(option.description),
  ...((option.required || option.optional) && { values: valuesOf(option) }),
});

export const completedCommands = (program: Command): CompletedCommand[] =>
  program.commands
    .filter((command) => program.createHelp().visibleCommands(program).includes(command))
    .map((command) => ({
      name: command.name(),
      meaning: firstClause(command.summary()),
      flags: command.createHelp().visibleOptions(command).map(flagOf),
      values: command.registeredArguments.flatMap(valuesOf),
    }));

/**
 * Joins the values for a shell script. The placeholder for run folders is replaced by `folders`,
 * the code that lists them in that shell.
 */
export const inShell = (values: readonly string[], folders: string): string =>
  values.map((value) => (value === RUN_FOLDERS ? folders : value)).join(' ');
