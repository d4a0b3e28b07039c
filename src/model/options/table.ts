/**
 * The table of all options of `test`, `run`, `hunt` and `shrink`. The parser, the help, the
 * configuration file and its schema, `testLock`, the stored recipe and the check of shards read it.
 * Every process that imports the public API loads it, so it must not import a library.
 */
import { APPLICATION_OPTIONS } from './application-options.ts';
import { LOCK_OPTIONS } from './lock-options.ts';
import type { OptionEntry, TableCommand } from './option.ts';
import { OUTPUT_OPTIONS } from './output-options.ts';
import { RUN_OPTIONS } from './run-options.ts';
import { SERVERS_OPTIONS } from './server-options.ts';

const TABLE = {
  ...SERVERS_OPTIONS,
  ...RUN_OPTIONS,
  ...OUTPUT_OPTIONS,
  ...APPLICATION_OPTIONS,
  ...LOCK_OPTIONS,
} as const;
type Table = typeof TABLE;

export type OptionName = keyof Table;
export const OPTIONS: Readonly<Record<OptionName, OptionEntry>> = TABLE;

/** The options whose entries have these properties. */
export type OptionWith<Properties> = {
  [Name in OptionName]: Table[Name] extends Properties ? Name : never;
}[OptionName];

type Frozen<Value> = Value extends number ? Value : Readonly<Value>;
type ValueWithoutParser<Entry> = Entry extends { flags: `${string}<${string}` } ? string : true;

/**
 * The value of each option after parsing. Without a parser, it is the typed text, or `true` for a
 * flag that takes no value.
 */
export type ParsedOptions = {
  readonly [Name in OptionName]?: Table[Name] extends { parse: (...all: never[]) => infer Value }
    ? Frozen<Value>
    : ValueWithoutParser<Table[Name]>;
};

export const optionsWhere = (isWanted: (entry: OptionEntry) => unknown): OptionName[] =>
  (Object.keys(OPTIONS) as OptionName[]).filter((name) => isWanted(OPTIONS[name]));

export const hasOption = (command: TableCommand, name: OptionName): boolean =>
  OPTIONS[name].commands.includes(command);

export const optionsOf = (command: TableCommand): OptionName[] =>
  optionsWhere(({ commands }) => commands.includes(command));

export const optionsStoredIn = <Place extends OptionEntry['stored']>(...places: Place[]) =>
  optionsWhere(({ stored }) => places.includes(stored as Place)) as OptionWith<{ stored: Place }>[];

/** The options that describe a service. */
export const SERVICE_FLAGS = optionsStoredIn('requests', 'service');

/** The options of `test` that `run` lacks. */
export const ONLY_OF_TEST = optionsOf('test').filter((name) => !hasOption('run', name));

/** The values of the named options, without any that are not set. */
export const valuesOf = <Flags extends object, Name extends keyof Flags>(
  flags: Flags,
  names: readonly Name[],
) =>
  Object.fromEntries(
    names.filter((name) => flags[name] !== undefined).map((name) => [name, flags[name]]),
  ) as Pick<Flags, Name>;

/** The flag that sets this option, such as `--stack` for `servers`. Any other name is kept. */
export const flagOf = (name: string): string =>
  /--[\w-]+/.exec(OPTIONS[name as OptionName]?.flags ?? '')?.[0] ?? name;
