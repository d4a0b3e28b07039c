/** Wherever a user writes a length of time, it takes a unit. */
import type { Option } from 'commander';
import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { LOCKS } from '../locks/built-in/catalogue.ts';
import { flagOf, optionsWhere } from '../model/options/table.ts';
import { parseThreshold } from '../model/threshold.ts';
import { testLock } from './api/test-lock.ts';
import { readConfiguration } from './configuration/read-configuration.ts';
import { writeProject } from './init/folder.fixture.ts';
import { createProgram } from './program.ts';
import { useWorkingFolder } from './working-folder.fixture.ts';

useWorkingFolder();

const AS_WRITTEN = '1m';

/** Each option with what it makes of `1m`. Those that differ in one command are apart. */
const DURATIONS: Readonly<Record<string, unknown>> = {
  '--ttl': 60_000,
  '--work': 60_000,
  '--settle': 60_000,
  '--for': 60_000,
  '--budget': 60_000,
  '--outage': 60_000,
  '--recover-within': 60_000,
  '--setup-timeout': 60_000,
  '--start-timeout': 60_000,
  '--round-trip': 60_000,
  '--older-than': 60_000,
  'compare --ttl': [60_000],
  '--job-deadline': AS_WRITTEN,
  '--grace': AS_WRITTEN,
  '--once-per': AS_WRITTEN,
  'check --ttl': 60_000,
  'check --clock-error': 60e9,
  'check --once-per': { length: 60_000, words: 'minute' },
};

const COUNTS = ['--contenders', '--permits', '--trials', '--retries', '--jobs', '--record-port'];

const ALL_OPTIONS = createProgram(SCENARIOS)
  .commands.flatMap((command) => [command, ...command.commands])
  .flatMap((command) =>
    command.options.map((option) => {
      const ownName = `${command.name()} ${option.long}`;
      const name = ownName in DURATIONS ? ownName : String(option.long);
      return { command: command.name(), name, option };
    }),
  );

const parsed = (option: Option, text: string): unknown => option.parseArg?.(text, undefined);

const takesNumber = (option: Option): boolean => {
  try {
    return typeof parsed(option, '7') === 'number';
  } catch {
    return false;
  }
};

it('knows every option that takes a time, or a number that is no count', () => {
  const found = ALL_OPTIONS.filter(
    ({ option }) =>
      /<(?:time|period|duration|ms|seconds)s?>/.test(option.flags) ||
      (takesNumber(option) && !COUNTS.includes(String(option.long))),
  );
  expect(new Set(found.map(({ name }) => name))).toEqual(new Set(Object.keys(DURATIONS)));
});

describe.each(ALL_OPTIONS.filter(({ name }) => name in DURATIONS))(
  '$name of $command',
  ({ name, option }) => {
    it('takes each spelling of a minute', () => {
      expect(parsed(option, '1m')).toEqual(DURATIONS[name]);
      for (const text of ['60s', '60000ms', '1 min']) {
        expect(parsed(option, text)).toEqual(
          DURATIONS[name] === AS_WRITTEN ? text : DURATIONS[name],
        );
      }
    });

    it('takes a bare number only as the milliseconds of a lease', () => {
      if (name.endsWith('--ttl')) expect([parsed(option, '3000')].flat()).toEqual([3_000]);
      else expect(() => parsed(option, '3000')).toThrow(`${option.long} 3000: `);
    });
  },
);

it.each(optionsWhere(() => true).filter((name) => flagOf(name) in DURATIONS))(
  'takes a unit for %s in the configuration file',
  (name) => {
    writeProject({ 'redlock-chaos.yaml': `${flagOf(name).slice(2)}: 1m` });
    const { flags, ofTest } = readConfiguration(SCENARIOS);
    expect({ ...flags, ...ofTest }).toEqual({ [name]: DURATIONS[flagOf(name)] });
  },
);

describe('testLock', () => {
  const PROGRAM = { command: ['true'], on: 'single' } as const;
  const inApi = (isOfMethod: boolean) =>
    optionsWhere(({ api, apiMethods }) => api && Boolean(apiMethods) === isOfMethod).filter(
      (name) => flagOf(name) in DURATIONS && name !== 'oncePer',
    );

  it.each(inApi(false))('parses the text of %s', (name) => {
    expect(() => testLock({ ...PROGRAM, [name]: '1m' })).not.toThrow();
    expect(() => testLock({ ...PROGRAM, [name]: 'soon' })).toThrow('soon: not a length of time');
  });

  it.each(inApi(true))('parses the text of %s for `test`', async (name) => {
    await expect(testLock(PROGRAM).test({ [name]: '0s' })).rejects.toThrow('0s: too short');
  });
});

it.each([
  ['--work', '11m', '--work 11m: too long. Give 10m or less.'],
  ['--grace', '500ms', '--grace 500ms: too short. Give 1s or more.'],
  ['--ttl', '30d', '--ttl 30d: too long. Give 1d or less.'],
  ['--ttl', '10', '--ttl 10: the unit is missing. Write 10s or 10ms.'],
  ['--ttl', '0', '--ttl 0: too short. Give 1ms or more.'],
])('names the limit that %s %s is beyond', (flag, text, sentence) => {
  const { option } = ALL_OPTIONS.find(({ name }) => name === flag) ?? {};
  expect(() => option && parsed(option, text)).toThrow(
    expect.objectContaining({ exitCode: 64, sentence }),
  );
});

it('takes a unit in a threshold, and keeps a fraction of a millisecond', () => {
  const limits = ['1m30s', '500 ms', '0.5ms'].map(
    (time) => parseThreshold(`wait.max < ${time}`).limit,
  );
  expect(limits).toEqual([90_000, 500, 0.5]);
});

it('takes a unit in each option of a built-in lock that is a time', () => {
  const times = LOCKS.flatMap(({ options }) => Object.entries(options)).filter(([, { meaning }]) =>
    meaning.startsWith('milliseconds'),
  );
  expect(times.map(([name]) => name)).toContain('nodeTimeout');
  for (const [name, option] of times) {
    expect([option.read({ [name]: '2s' }), option.read({ [name]: '2' })]).toEqual([2_000, 2]);
  }
});
