/**
 * `redlock-chaos.yaml`, or the key `redlock-chaos` in package.json: options of `run` and `test`
 * that need not be typed.
 */

import { existsSync } from 'node:fs';
import type { Option } from 'commander';
import { isMap, isScalar, LineCounter, parseDocument } from 'yaml';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import type { LogSource } from '../../logs/sources/log-source.ts';
import { UsageError, unreadable } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { Scenario } from '../../model/scenario.ts';
import { parseThreshold } from '../../model/threshold.ts';
import { findByName, similarName } from '../../run/planning/find-by-name.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { isModule } from '../options.ts';
import { ALL, type RunFlags } from '../run-flags.ts';
import { readJson } from '../stored-runs/read-document.ts';
import { readSaved } from '../stored-runs/read-saved.ts';
import { type TestFlags, testOptions } from '../test-options.ts';
import { logSourcesIn } from './log-sources.ts';
import { restoreTexts } from './written-values.ts';

export const CONFIGURATION_FILES = ['redlock-chaos.yaml', 'redlock-chaos.yml'];
const PACKAGE = 'package.json';
const KEY = 'redlock-chaos';
/** The program of a custom lock, which stands behind `--` on the command line. */
const COMMAND = 'command';
/** The messages of the user's programs, which only `check` reads. */
const SOURCES = 'sources';
/** They are about a command that was run before, or need a terminal. */
const ONLY_TYPED = ['replay', 'last-failed', 'watch'];

export interface Configuration {
  readonly flags: Partial<RunFlags>;
  /** The options that only `test` reads. */
  readonly ofTest?: Partial<TestFlags>;
  /** The program of a custom lock. Empty where there is none. */
  readonly command: readonly string[];
}

/** An option as written. `place`: the file and where in it. */
interface Entry {
  readonly name: string;
  readonly value: unknown;
  readonly place: string;
}

const entriesOfFile = (file: string): Entry[] => {
  const source = readSaved(file);
  const lines = new LineCounter();
  // Every value is the text that a command line would have.
  const document = parseDocument(source, {
    schema: 'failsafe',
    lineCounter: lines,
    logLevel: 'error',
  });
  const [problem] = [...document.errors, ...document.warnings];
  if (
    problem &&
    /(?<!["'].*)\{[\w.-]+\}/.test(source.split('\n')[lines.linePos(problem.pos[0]).line - 1] ?? '')
  ) {
    throw new UsageError(unreadable(file, problem).message, {
      hint: 'Put a value with a placeholder in quotes.',
      cause: problem,
    });
  }
  if (problem) throw unreadable(file, problem);
  const { contents } = document;
  if (contents === null) return [];
  if (!isMap(contents)) {
    throw new UsageError(`${file}: not a list of options`, {
      hint: 'Write one on each line, such as `on: sentinel`.',
    });
  }
  restoreTexts(document, source);
  const values = document.toJS() as Readonly<Record<string, unknown>>;
  return contents.items.map(({ key }) => {
    const name = String(key);
    const line = isScalar(key) && key.range ? lines.linePos(key.range[0]).line : 1;
    return { name, value: values[name], place: `${file}, line ${line}` };
  });
};

const entriesOfPackage = (): Entry[] => {
  const content = readJson(PACKAGE);
  const options = isRecord(content) ? content[KEY] : undefined;
  if (options === undefined) return [];
  if (!isRecord(options)) {
    throw new UsageError(`${PACKAGE}: ${KEY}: not an object`, {
      hint: 'Such as { "on": "sentinel" }.',
    });
  }
  return Object.entries(options).map(([name, value]) => ({
    name,
    value,
    place: `${PACKAGE}, ${KEY}.${name}`,
  }));
};

const readEntries = (): Entry[] => {
  const ofPackage = existsSync(PACKAGE) ? entriesOfPackage() : [];
  const [file, second] = CONFIGURATION_FILES.filter(existsSync);
  if (file === undefined) return ofPackage;
  if (second !== undefined) {
    throw new UsageError(`${file} and ${second} both exist`, { hint: 'Remove one of them.' });
  }
  if (ofPackage.length > 0) {
    throw new UsageError(`${file} and the key ${KEY} in ${PACKAGE} both have options`, {
      hint: 'Remove one of them.',
    });
  }
  return entriesOfFile(file);
};

const textOf = (name: string, value: unknown): string => {
  if ([value].flat().some(isRecord)) {
    throw new UsageError(`${name}: it takes text, not a map`, { hint: 'Put the value in quotes.' });
  }
  return String(value ?? '');
};

/** As in a compose file, a variable whose value refers to itself is taken from the environment. */
const withoutSelfReference = (text: string): string =>
  text.replace(/^(\w+)=\$(?:\1|\{\1\})$/, '$1');

/** A list is an option that is repeated, and a map one that takes `name=value`. */
const textsOf = (name: string, value: unknown): string[] => {
  if (Array.isArray(value)) return value.flatMap((one) => textsOf(name, one));
  if (!isRecord(value) || name === 'call-answer') return [textOf(`--${name}`, value)];
  return Object.entries(value).map(([key, one]) =>
    one === null
      ? key
      : `${key}${name === 'accept' ? ': ' : '='}${textOf(`--${name} ${key}`, one)}`,
  );
};

/**
 * Undefined for `false`.
 * @throws UsageError if the option does not take the value
 */
const parsedValue = (option: Option, { name, value }: Entry): unknown => {
  const texts = textsOf(name, value).map((one) =>
    name === 'env' ? withoutSelfReference(one) : one,
  );
  const [text = ''] = texts;
  if (!option.required && /^(?:true|false)$/i.test(text)) {
    return text.toLowerCase() === 'true' || undefined;
  }
  if (!option.required && !option.optional) {
    throw new UsageError(`--${name} ${text}: neither true nor false`);
  }
  if (texts.every((one) => one === '')) throw new UsageError(`--${name}: it has no value`);
  const parse = (one: string, before: unknown): unknown =>
    option.parseArg ? option.parseArg(one, before) : one;
  const parsed = texts.reduce<unknown>((before, one) => parse(one, before), undefined);
  if (texts.length > 1 && typeof parsed !== 'object') {
    throw new UsageError(`--${name}: it takes one value, not ${texts.length}`);
  }
  return parsed;
};

/** What a command line leaves for later. Here the place in the file is still known. */
const checkNames = (
  { scenario = [], lock = [], expect, threshold = [] }: Partial<RunFlags>,
  scenarios: readonly Scenario[],
): void => {
  for (const name of scenario) {
    if (name !== ALL && !isScenarioFile(name)) findByName('scenario', name, scenarios);
  }
  for (const name of lock) {
    if (!isModule(name)) findByName('lock', name, LOCKS);
  }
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
 * `options`: those of `run`.
 * @throws UsageError naming the file, the place in it, and what is wrong there
 */
export const readConfiguration = (
  options: readonly Option[],
  scenarios: readonly Scenario[],
): Configuration => {
  const ofTest = testOptions();
  const known = [...options, ...ofTest].filter(
    ({ long }) => long && !ONLY_TYPED.includes(long.slice(2)),
  );
  let configuration: Configuration = { flags: {}, command: [] };
  const entries = readEntries().filter(({ name }) => name !== SOURCES);
  const hasScenarioFile = entries.some(
    ({ name, value }) => name === 'scenario' && textsOf(name, value).some(isScenarioFile),
  );
  for (const entry of entries) {
    try {
      if (entry.name === COMMAND) {
        configuration = { ...configuration, command: commandOf(entry.value) };
        continue;
      }
      const option = known.find(({ long }) => long === `--${entry.name}`);
      if (!option) throw unknownOption(entry.name, known);
      const value = parsedValue(option, entry);
      if (value === undefined) continue;
      const flag: Partial<RunFlags> = { [option.attributeName()]: value };
      checkNames(flag, scenarios);
      // A scenario file may have other names.
      if (!hasScenarioFile) {
        for (const name of flag.skip ?? []) findByName('scenario', name, scenarios);
      }
      const part = ofTest.includes(option) ? 'ofTest' : 'flags';
      configuration = { ...configuration, [part]: { ...configuration[part], ...flag } };
    } catch (cause) {
      throw placed(entry, cause);
    }
  }
  return configuration;
};

/** @throws UsageError naming the file, the place in it, and what is wrong there */
export const readLogSources = (): LogSource[] => {
  const entry = readEntries().find(({ name }) => name === SOURCES);
  if (!entry) return [];
  try {
    return logSourcesIn(entry.value);
  } catch (cause) {
    throw placed(entry, cause);
  }
};

const placed = ({ place }: Entry, cause: unknown): unknown =>
  cause instanceof UsageError
    ? new UsageError(`${place}: ${cause.message}`, {
        ...(cause.hint !== undefined && { hint: cause.hint }),
        cause,
      })
    : cause;

const unknownOption = (name: string, known: readonly Option[]): UsageError => {
  if (ONLY_TYPED.includes(name)) return new UsageError(`--${name} is for the command line alone`);
  const near = similarName(name, [
    COMMAND,
    SOURCES,
    ...known.filter(({ hidden }) => !hidden).map(({ long = '' }) => long.slice(2)),
  ]);
  return new UsageError(`\`run\` has no option "${name}"`, {
    hint:
      near === undefined ? '`redlock-chaos run --help` lists them all.' : `Did you mean ${near}?`,
  });
};
