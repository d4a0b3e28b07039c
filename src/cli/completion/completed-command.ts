/** What a shell can offer for each command, read from the definitions of the command line. */
import type { Argument, Command, Option } from 'commander';
import { RUN_FOLDERS } from '../options.ts';

export interface CompletedFlag {
  /** `--scenario` and `-s`. */
  readonly names: readonly string[];
  readonly meaning: string;
  /** Absent if it takes no value. Where no word fits what is typed, shells offer files. */
  readonly values?: readonly string[];
}

export interface CompletedCommand {
  readonly name: string;
  readonly meaning: string;
  readonly flags: readonly CompletedFlag[];
  /** The completions of positional arguments. */
  readonly values: readonly string[];
}

const valuesOf = ({ parseArg }: Option | Argument): readonly string[] =>
  parseArg && 'values' in parseArg ? (parseArg.values as readonly string[]) : [];

/** The first clause, for a line beside others. */
const inShort = (description: string): string =>
  description.split(/[;:.(]\s|[;:.(]$/)[0]?.trim() ?? '';

const flagOf = (option: Option): CompletedFlag => ({
  names: [option.long, option.short].filter((name) => name !== undefined && name !== null),
  meaning: inShort(option.description),
  ...((option.required || option.optional) && { values: valuesOf(option) }),
});

export const completedCommands = ({ commands }: Command): CompletedCommand[] =>
  commands.map((command) => ({
    name: command.name(),
    meaning: inShort(command.description()),
    flags: command.createHelp().visibleOptions(command).map(flagOf),
    values: command.registeredArguments.flatMap(valuesOf),
  }));

/** As words of a shell. `folders`: what lists the folders of runs there. */
export const inShell = (values: readonly string[], folders: string): string =>
  values.map((value) => (value === RUN_FOLDERS ? folders : value)).join(' ');
