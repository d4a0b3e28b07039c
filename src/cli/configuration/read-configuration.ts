/**
 * Reads the configuration: `redlock-chaos.yaml`, or the key `redlock-chaos` in package.json. It
 * holds options of `run` and `test`, so that users need not type them: `on: sentinel` means
 * `--on sentinel`. Each value goes through the parser of the command-line option, and every error
 * names the file and the place in it.
 */

import { existsSync } from 'node:fs';
import { isMap, isScalar, LineCounter, parseDocument, type YAMLError } from 'yaml';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import type { LogSource } from '../../logs/sources/log-source.ts';
import { UsageError, unreadable } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { isModule } from '../../model/options/parsers.ts';
import { ONLY_OF_TEST, OPTIONS, type OptionName } from '../../model/options/table.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { Scenario } from '../../model/scenario.ts';
import { shellWords } from '../../model/shell-words.ts';
import { parseThreshold } from '../../model/threshold.ts';
import { readJson, readUserText, readYamlFile } from '../../model/user-file.ts';
import { findByName, similarName } from '../../run/planning/find-by-name.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { commanderOptionOf } from '../help/with-help-page.ts';
import { readHeaders } from '../requests/read-headers.ts';
import { checkedPattern, readRequests } from '../requests/read-requests.ts';
import { withNames } from '../requests/request-names.ts';
import { ALL, type RunFlags } from '../run-flags.ts';
import { resolveName } from '../selection/resolve-name.ts';
import { blanksIn } from './blanks.ts';
import {
  COMMAND,
  COMMAND_LINE_ONLY,
  CONFIGURABLE,
  formOf,
  keyOf,
  keysOf,
  LOCK_TEST,
  optionOfKey,
  SOURCES,
} from './configuration-keys.ts';
import { logSourcesIn } from './log-sources.ts';
import { checkNotMisread, endsInCode } from './misread-values.ts';
import { optionsInPackage } from './package-options.ts';
import { convertBodies } from './request-bodies.ts';
import { restoreTexts } from './written-values.ts';

export const CONFIGURATION_FILES = ['redlock-chaos.yaml', 'redlock-chaos.yml'];
const PACKAGE = 'package.json';
const PACKAGE_KEY = 'redlock-chaos';

export interface Configuration {
  readonly flags: Partial<RunFlags>;
  /** The options that only `test` reads. */
  readonly ofTest?: Partial<RunFlags>;
  /** The program of a custom lock. Empty where there is none. */
  readonly command: readonly string[];
}

/**
 * An option as it is written. `place` locates it for errors, such as `redlock-chaos.yaml, line 3`.
 */
interface Entry {
  readonly name: string;
  readonly value: unknown;
  readonly place: string;
  /** Set if the value has a blank, which matters only to a command that needs this option. */
  readonly blank?: UsageError | undefined;
}

/** Matches a line with a placeholder such as `{port}` that no quote precedes. */
const UNQUOTED_PLACEHOLDER = /(?<!["'].*)\{[\w.-]+\}/;

/** `lines` end with the line of the problem. Undefined if quotes are unlikely to help. */
const quotingHintFor = (lines: readonly string[], { code }: YAMLError): string | undefined => {
  if (code === 'DUPLICATE_KEY' || code === 'TAB_AS_INDENT') return undefined;
  if (UNQUOTED_PLACEHOLDER.test(lines.at(-1) ?? '')) {
    return 'Put a value with a placeholder in quotes.';
  }
  return endsInCode(lines)
    ? 'If the value contains ": ", or begins with a sign such as ! or [, put it in quotes.'
    : undefined;
};

const entriesOfFile = (file: string, source: string): Entry[] => {
  const lines = new LineCounter();
  // The failsafe schema reads every scalar as a string, as a command line would give it.
  const document = parseDocument(source, {
    schema: 'failsafe',
    lineCounter: lines,
    logLevel: 'error',
  });
  const [problem] = [...document.errors, ...document.warnings];
  if (problem) {
    const hint = quotingHintFor(
      source.split('\n').slice(0, lines.linePos(problem.pos[0]).line),
      problem,
    );
    if (hint === undefined) throw unreadable(file, problem);
    throw new UsageError(unreadable(file, problem).message, { hint, cause: problem });
  }
  const { contents } = document;
  if (contents === null) return [];
  if (!isMap(contents)) {
    throw new UsageError(`${file}: not a list of options`, {
      hint: 'Write one on each line, such as `on: sentinel`.',
    });
  }
  const blanks = blanksIn(document, file, lines);
  checkNotMisread(document, { file, source, lines });
  convertBodies(document, source, file);
  // YAML reads a value such as `{port}` as a map. This turns it back into text, in the document.
  restoreTexts(document, source);
  const values = document.toJS() as Readonly<Record<string, unknown>>;
  return contents.items.map(({ key }) => {
    const name = String(key);
    const line = isScalar(key) && key.range ? lines.linePos(key.range[0]).line : 1;
    return { name, value: values[name], place: `${file}, line ${line}`, blank: blanks.get(name) };
  });
};

const entriesOfPackage = (): Entry[] => {
  const content = readJson(PACKAGE);
  const options = isRecord(content) ? content[PACKAGE_KEY] : undefined;
  if (options === undefined) return [];
  if (!isRecord(options)) {
    throw new UsageError(`${PACKAGE}: ${PACKAGE_KEY}: not an object`, {
      hint: 'Such as { "on": "sentinel" }.',
    });
  }
  return Object.entries(optionsInPackage(readUserText(PACKAGE), PACKAGE_KEY, PACKAGE)).map(
    ([name, value]) => ({
      name,
      value,
      place: `${PACKAGE}, ${PACKAGE_KEY}.${name}`,
    }),
  );
};

const readEntries = <Content>(read: (entries: readonly Entry[]) => Content): Content => {
  const packageEntries = existsSync(PACKAGE) ? entriesOfPackage() : [];
  const [file, secondFile] = CONFIGURATION_FILES.filter(existsSync);
  if (file === undefined) return read(packageEntries);
  if (secondFile !== undefined) {
    throw new UsageError(`${file} and ${secondFile} both exist`, { hint: 'Remove one of them.' });
  }
  if (packageEntries.length > 0) {
    throw new UsageError(`${file} and the key ${PACKAGE_KEY} in ${PACKAGE} both have options`, {
      hint: 'Remove one of them.',
    });
  }
  return readYamlFile(file, (source) => read(entriesOfFile(file, source)));
};

const textOf = (name: string, value: unknown): string => {
  if ([value].flat().some(isRecord)) {
    throw new UsageError(`${name}: it takes text, not a map`, { hint: 'Put the value in quotes.' });
  }
  return String(value ?? '');
};

/**
 * Turns `NAME=$NAME` into `NAME`, so that the value is taken from the environment, as in a compose
 * file.
 */
const withoutSelfReference = (text: string): string =>
  text.replace(/^(\w+)=\$(?:\1|\{\1\})$/, '$1');

/**
 * Converts a value to command-line arguments. A list becomes a repeated option, and a map becomes
 * one `name=value` for each key.
 */
const textsOf = (name: string, value: unknown): string[] => {
  if (Array.isArray(value)) return value.flatMap((item) => textsOf(name, item));
  // A command, a query and the body of an HTTP response are never split into names and values.
  const takesNoMap = formOf(name) === 'text' || formOf(name) === 'code';
  if (!isRecord(value) || takesNoMap) return [textOf(`--${name}`, value)];
  // No name contains `=`. This is a text such as `web=./shop -H 'A: b'`, split at its colon.
  if (Object.entries(value).some(([key, item]) => key.includes('=') && item !== null)) {
    throw new UsageError(`${name}: YAML reads it as a map, because of its ": "`, {
      hint: 'Put it in quotes.',
    });
  }
  // `--accept` is written `scenario: reason`. A key without a value stands alone, as in
  // `--env NAME`.
  const separator = name === 'accept' ? ': ' : '=';
  return Object.entries(value).map(([key, item]) => {
    if (item === null) return key;
    const toText = (part: unknown): string => textOf(`--${name} ${key}`, part);
    // As in `command`, a list has the words of a command.
    const isWords = Array.isArray(item) && formOf(name) === 'named code';
    return `${key}${separator}${isWords ? shellWords(item.map(toText)) : toText(item)}`;
  });
};

/**
 * Parses the entry with the option's own parser. Returns undefined for a switch that is `false`.
 * @throws UsageError if the option does not take the value
 */
const parsedValue = (optionName: OptionName, { name, value }: Entry): unknown => {
  // These two have forms that the command line lacks. The requests are read and named here only so
  // that an error can name its place in the file.
  if (optionName === 'header') return readHeaders(name, value);
  if (optionName === 'request') {
    withNames(readRequests(value));
    return value;
  }
  const texts = textsOf(name, value).map((item) =>
    name === 'env' ? withoutSelfReference(item) : item,
  );
  if (texts.length > 1 && !OPTIONS[optionName].repeats) {
    throw new UsageError(`--${name}: it takes one value, not ${texts.length}`);
  }
  const [text = ''] = texts;
  const option = commanderOptionOf(OPTIONS[optionName]);
  // In commander, `required` and `optional` describe the option's value. A switch has neither.
  if (!option.required && /^(?:true|false)$/i.test(text)) {
    return text.toLowerCase() === 'true' || undefined;
  }
  if (!option.required && !option.optional) {
    throw new UsageError(`--${name} ${text}: neither true nor false`);
  }
  if (texts.every((item) => item === '')) throw new UsageError(`--${name}: it has no value`);
  const parse = (item: string, before: unknown): unknown =>
    option.parseArg ? option.parseArg(item, before) : item;
  return texts.reduce<unknown>((before, item) => parse(item, before), undefined);
};

/**
 * Checks the names of scenarios and locks, and the syntax of `expect`, `threshold` and
 * `refused-if`. Each call is made only because it throws for a wrong value. The values are checked
 * again later, but only here can the error name the place in the file.
 */
const checkValues = (
  {
    scenario = [],
    only = [],
    require = [],
    skip = [],
    lock = [],
    expect,
    threshold = [],
    refusedIf,
  }: Partial<RunFlags>,
  scenarios: readonly Scenario[],
): void => {
  for (const name of scenario) {
    if (name !== ALL && !isScenarioFile(name)) resolveName(name, scenarios);
  }
  for (const name of [...only.filter((one) => one !== ALL), ...require, ...skip])
    resolveName(name, scenarios);
  for (const name of lock) {
    if (!isModule(name)) findByName('lock', name, LOCKS);
  }
  if (refusedIf !== undefined) checkedPattern('--refused-if', refusedIf);
  if (expect !== undefined) parseExpect(expect);
  for (const limit of threshold) parseThreshold(limit);
};

const commandOf = (value: unknown): readonly string[] => {
  const words = Array.isArray(value)
    ? value.map((word) => textOf(COMMAND, word))
    : textOf(COMMAND, value).trim().split(/\s+/);
  if (!Array.isArray(value) && /["'\\]/.test(String(value))) {
    throw new UsageError(`${COMMAND}: quotes are not read here`, {
      hint: 'Write a list of words: [python, worker.py].',
    });
  }
  if (!words[0]) {
    throw new UsageError(`${COMMAND}: it names no program`, {
      hint: 'Such as `command: python worker.py`.',
    });
  }
  return words;
};

/**
 * @throws UsageError if the entry is no option, or if the file has the option under both of its
 * names, such as `request` and `requests`
 */
const optionOf = ({ name }: Entry, entries: readonly Entry[]): OptionName => {
  const option = optionOfKey(name);
  if (!option) throw unknownOption(name);
  if (name === OPTIONS[option].plural && entries.some((entry) => entry.name === keyOf(option))) {
    throw new UsageError(`${keyOf(option)} and ${name} are the same option`, {
      hint: 'Put all values under one of them.',
    });
  }
  return option;
};

const configurationOf = (
  allEntries: readonly Entry[],
  scenarios: readonly Scenario[],
): Configuration => {
  let configuration: Configuration = { flags: {}, command: [] };
  const entries = allEntries.filter(({ name }) => name !== SOURCES && name !== LOCK_TEST);
  const blank = entries.find((entry) => entry.blank)?.blank;
  if (blank) throw blank;
  const hasScenarioFile = entries.some(
    ({ name, value }) => name === 'scenario' && textsOf(name, value).some(isScenarioFile),
  );
  for (const entry of entries) {
    try {
      if (entry.name === COMMAND) {
        configuration = { ...configuration, command: commandOf(entry.value) };
        continue;
      }
      const option = optionOf(entry, entries);
      const value = parsedValue(option, entry);
      if (value === undefined) continue;
      const flag: Partial<RunFlags> = { [option]: value };
      // `skip` may also name scenarios of the user's own file, which is not loaded yet.
      checkValues(hasScenarioFile ? { ...flag, skip: [] } : flag, scenarios);
      const section = ONLY_OF_TEST.includes(option) ? 'ofTest' : 'flags';
      configuration = { ...configuration, [section]: { ...configuration[section], ...flag } };
    } catch (cause) {
      throw withPlace(entry, cause);
    }
  }
  return configuration;
};

/**
 * Reads the configuration of the working folder, which is empty if there is no file.
 * @throws UsageError naming the file, the place in it, and what is wrong there
 */
export const readConfiguration = (scenarios: readonly Scenario[]): Configuration =>
  readEntries((entries) => configurationOf(entries, scenarios));

/**
 * The options under the key `lock-test`, which take nothing from the rest of the file.
 * @throws UsageError naming the file, the place in it, and what is wrong there
 */
export const readLockTest = (scenarios: readonly Scenario[]): Configuration | undefined =>
  readEntries((entries) => {
    const section = entries.find(({ name }) => name === LOCK_TEST);
    if (!section) return undefined;
    if (!isRecord(section.value) || !(COMMAND in section.value)) {
      throw new UsageError(`${section.place}: ${LOCK_TEST} names no program`, {
        hint: 'Indent its options below it, such as `command: python worker.py`.',
      });
    }
    const place = `${section.place}, under ${LOCK_TEST}`;
    const options = Object.entries(section.value).map(([name, value]) => ({ name, value, place }));
    return configurationOf(options, scenarios);
  });

/** The top-level keys of the configuration. */
export const configuredKeys = (): string[] =>
  readEntries((entries) => entries.map(({ name }) => name));

/** @throws UsageError naming the file, the place in it, and what is wrong there */
export const readLogSources = (): LogSource[] =>
  readEntries((entries) => {
    const entry = entries.find(({ name }) => name === SOURCES);
    if (!entry) return [];
    try {
      return logSourcesIn(entry.value);
    } catch (cause) {
      throw withPlace(entry, cause);
    }
  });

const withPlace = ({ place }: Entry, cause: unknown): unknown =>
  cause instanceof UsageError
    ? new UsageError(`${place}: ${cause.message}`, {
        ...(cause.hint !== undefined && { hint: cause.hint }),
        cause,
      })
    : cause;

const unknownOption = (name: string): UsageError => {
  if (COMMAND_LINE_ONLY.includes(name)) {
    return new UsageError(`--${name} is for the command line alone`);
  }
  const suggestion = similarName(name, [
    COMMAND,
    SOURCES,
    LOCK_TEST,
    ...CONFIGURABLE.flatMap(keysOf),
  ]);
  return new UsageError(`there is no option "${name}"`, {
    hint:
      suggestion === undefined
        ? '`npx redlock-chaos test --help-all` and `run --help-all` list the options.'
        : `Did you mean ${suggestion}?`,
  });
};
