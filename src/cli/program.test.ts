import { execFileSync } from 'node:child_process';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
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

it('test --help fits on two screens, has three examples, and leads to all options', () => {
  const help = helpOf(commandCalled('test'));
  expect(help.trimEnd().split('\n').length).toBeLessThanOrEqual(2 * 24);
  expect(examplesIn(help)).toHaveLength(3);
  expect(help).toContain('test --help-all');
});

describe('test --help-all', () => {
  const test = commandCalled('test');
  const visible = test.options.filter(({ hidden }) => !hidden);

  it('shows every option, in a group', () => {
    const help = wholeHelpOf(test);
    const isShown = ({ flags, helpGroupHeading }: (typeof visible)[number]): boolean =>
      helpGroupHeading !== undefined && help.includes(`\n  ${flags}\n`);
    expect(visible.filter((option) => !isShown(option))).toEqual([]);
  });

  it('lacks only the options of `run` that select runs or judge them one by one', () => {
    const known = commandCalled('run').options;
    const lacking = known.filter(({ long }) => !test.options.some((own) => own.long === long));
    expect(lacking.map(({ long }) => long).join(' ')).toBe(
      '--scenario --replay --last-failed --watch --trials --until-violation --keep --accept --expect --threshold --budget --earlier',
    );
  });

  it('gives each group an example that uses one of its options', () => {
    const headings = [...new Set(visible.map(({ helpGroupHeading }) => helpGroupHeading))];
    const examples = examplesIn(wholeHelpOf(test));
    expect(examples).toHaveLength(headings.length);
    const unillustrated = headings.filter(
      (heading, index) =>
        !visible.some(
          ({ long, helpGroupHeading }) =>
            helpGroupHeading === heading && examples[index]?.includes(`${long} `),
        ),
    );
    expect(unillustrated).toEqual([]);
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
