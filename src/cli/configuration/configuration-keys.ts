/**
 * The keys of the configuration file. Most are the options of `run` and `test`, without their
 * dashes. docs/reference/commands.md lists them from here.
 */
import type { OptionEntry } from '../../model/options/option.ts';
import { flagOf, OPTIONS, type OptionName, optionsWhere } from '../../model/options/table.ts';

/** The key for the user's program, which follows `--` on the command line. */
export const COMMAND = 'command';
/** The key for the log messages of the user's programs, which only `check` reads. */
export const SOURCES = 'sources';
/** The key for the options that test the lock of a project that is also a service. */
export const LOCK_TEST = 'lock-test';

/** The key of an option in the file, such as `verify-sql`. */
export const keyOf = (name: OptionName): string => flagOf(name).slice(2);

/**
 * Options that the file may not set, because they refer to an earlier command or need a terminal.
 */
export const COMMAND_LINE_ONLY = optionsWhere(({ inFile }) => inFile === false).map(keyOf);

export const CONFIGURABLE = optionsWhere(
  ({ commands, inFile }) =>
    inFile !== false && (commands.includes('run') || commands.includes('test')),
);

/**
 * The documented keys of an option, which are its name and any plural, such as `request` and
 * `requests`.
 */
export const keysOf = (name: OptionName): string[] =>
  [keyOf(name), OPTIONS[name].plural].filter((key) => key !== undefined);

export const optionOfKey = (key: string): OptionName | undefined =>
  CONFIGURABLE.find((name) => keysOf(name).includes(key));

/**
 * How the value of this key is read: as plain `text`, as `code` such as a shell command, or as
 * `named code`, which may be a map of commands. Undefined for an ordinary option.
 */
export const formOf = (key: string): OptionEntry['inFile'] => {
  const name = optionOfKey(key);
  return name && OPTIONS[name].inFile;
};
