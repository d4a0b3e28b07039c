import { execFileSync } from 'node:child_process';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { type OptionEntry, TOPICS } from '../model/options/option.ts';
import { OPTIONS, optionsOf } from '../model/options/table.ts';
import { splitProgram } from './commands/run-command.ts';
import { completedCommands } from './completion/completed-command.ts';
import { wholeHelpOf } from './help/help.fixture.ts';
import { createProgram } from './program.ts';
import { STARTERS } from './starters.ts';

const withSubcommands = (command: Command): Command[] => [
  command,
  ...command.commands.flatMap(withSubcommands),
];

const allCommands = (): Command[] => withSubcommands(createProgram(SCENARIOS));

const commandCalled = (name: string): Command =>
  allCommands().find((command) => command.name() === name) as Command;

const helpOf = (command: Command, columns = 80): string =>
  command.configureOutput({ getOutHelpWidth: () => columns }).helpInformation();

const examplesIn = (help: string): string[] =>
  help.match(/(?<=^ {2,4})npx redlock-chaos (?:.*\\\n)*.*/gm) ?? [];

describe.each(allCommands().map((command) => [command.name(), command] as const))(
  'the help of %s',
  (_, command) => {
    const help = helpOf(command) + wholeHelpOf(command);

    it('fits into 80 columns, and shows no Markdown', () => {
      const lines = help.split('\n');
      expect(lines.filter((line) => line.length > 80 || line.includes('`'))).toEqual([]);
    });

    it('describes each option and argument in full sentences', () => {
      const options = command.options.filter(({ hidden }) => !hidden);
      const texts = [...options, ...command.registeredArguments].map(
        ({ description }) => description,
      );
      expect([command.summary(), ...texts].filter((text) => !/^[A-Z].*\.$/.test(text))).toEqual([]);
    });

    it('has none of the private words of the code', () => {
      expect(help).not.toMatch(
        /\b(cop(y|ies)|rival|victim|stor(y|ies)|questions?|dut(y|ies)|breach|tap|sweep)\b/i,
      );
    });
  },
);

const EXAMPLES = allCommands().flatMap((command) =>
  examplesIn(helpOf(command) + wholeHelpOf(command)),
);

it.each([...new Set(EXAMPLES)])('accepts %s', async (line) => {
  const script = `npx() { printf '%s\\0' "$@"; }\n${line}`;
  const words = execFileSync('/bin/sh', ['-c', script], { encoding: 'utf8' }).split('\0');
  const { argv } = splitProgram(['node', ...words.slice(0, -1)], SCENARIOS);
  const program = createProgram(SCENARIOS);
  const started: string[] = [];
  for (const command of program.commands) {
    command.allowExcessArguments(false).action(() => void started.push(command.name()));
  }
  await program.parseAsync([...argv]);
  expect(started).toEqual([words[1]]);
});

it('--help names the failover in its first paragraph', () => {
  const [, firstParagraph] = helpOf(createProgram(SCENARIOS)).split('\n\n');
  expect(firstParagraph).toContain('failover');
});

it.each(['redlock-chaos', 'init', 'run', 'test'])(
  'the help of %s has the first commands',
  (name) => {
    const help = helpOf(commandCalled(name)).replaceAll(/\s+/g, ' ');
    const commands = help.match(/npx redlock-chaos (?:init|run --scenario \w+|\w+)/g);
    expect([...new Set(commands)].slice(0, 2)).toEqual([
      'npx redlock-chaos init',
      'npx redlock-chaos run --scenario failover',
    ]);
  },
);

describe.each(['run', 'test'] as const)('%s', (name) => {
  it('has a --help of one screen, with twelve options at most, which leads to the others', () => {
    const help = helpOf(commandCalled(name));
    expect(help.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
    const shown = help.match(/(?<=^ {2}(?:-\w, )?)--[\w-]+/gm) ?? [];
    expect(shown.length).toBeLessThanOrEqual(12);
    expect(commandCalled(name).options.map(({ long }) => long)).toEqual(
      expect.arrayContaining(shown),
    );
    expect(help).toContain(`${name} --help-all`);
  });

  it('has a --help-all that shows every option under its topic', () => {
    const help = wholeHelpOf(commandCalled(name));
    const sections = help.split(/^(?=[A-Z].*:\n)/m);
    const isShown = ({ flags, topic }: OptionEntry): boolean =>
      sections.some(
        (text) => text.startsWith(`${TOPICS[topic]}:`) && text.includes(`\n  ${flags}\n`),
      );
    const entries = optionsOf(name).map((option) => ({
      ...OPTIONS[option],
      ...OPTIONS[option].variants?.[name],
    }));
    expect(entries.filter((entry) => !isShown(entry))).toEqual([]);
  });
});

describe('test --help-all', () => {
  const test = commandCalled('test');

  it('names the options that the configuration file refuses', () => {
    expect(wholeHelpOf(test).replaceAll('\n', ' ')).toContain(
      'except for --subject, --record and --recheck.',
    );
  });

  it('lacks only the options of `run` that select runs or judge them one by one', () => {
    const known = commandCalled('run').options;
    const lacking = known.filter(({ long }) => !test.options.some((own) => own.long === long));
    expect(lacking.map(({ long }) => long).join(' ')).toBe(
      '--scenario --keep --accept --expect --threshold --replay --last-failed --watch --trials --until-violation --budget --earlier',
    );
  });

  it('keeps its examples whole in a narrow terminal', () => {
    expect(examplesIn(wholeHelpOf(test, 40))).toEqual(examplesIn(wholeHelpOf(test)));
  });
});

it('init --help describes each starter on one line', () => {
  const help = helpOf(commandCalled('init')).replaceAll(/ +/g, ' ');
  const lines = Object.entries(STARTERS).map(([name, { summary }]) => `\n ${name} ${summary}\n`);
  expect(lines.filter((line) => !help.includes(line))).toEqual([]);
});

it('offers the options of `test` for Tab completion, each with a short meaning', () => {
  const test = completedCommands(createProgram(SCENARIOS)).find(({ name }) => name === 'test');
  expect(test?.flags).toContainEqual({
    names: ['--contenders'],
    meaning: 'Let this many instances compete for the lock',
    values: [],
  });
});
