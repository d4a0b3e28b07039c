import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { wholeHelpOf } from './help/help.fixture.ts';
import { createProgram } from './program.ts';
import { withDefaults } from './run-flags.ts';

const commandCalled = (name: string): Command =>
  createProgram(SCENARIOS)
    .commands.flatMap((command) => [command, ...command.commands])
    .find((command) => command.name() === name) as Command;

const parsed = (name: string, ...words: string[]) => {
  const command = commandCalled(name);
  expect(command.parseOptions(words).unknown).toEqual([]);
  return command.opts();
};

describe.each([
  ['run', '--stack', '--servers', { servers: ['x'] }],
  ['hunt', '--stack', '--servers', { servers: ['x'] }],
  ['shrink', '--stack', '--servers', { servers: ['x'] }],
  ['run', '--own-redis', '--nodes', { nodes: ['x'] }],
  ['run', '--topology-file', '--compose-file', { composeFile: 'x' }],
  ['up', '--topology-file', '--compose-file', { composeFile: 'x' }],
  ['pull', '--topology-file', '--compose-file', { composeFile: 'x' }],
])('%s %s', (name, flag, oldFlag, value) => {
  it(`is the same as ${oldFlag}`, () => {
    expect(parsed(name, flag, 'x')).toMatchObject(value);
    expect(parsed(name, oldFlag, 'x')).toMatchObject(value);
  });

  it('is in the help under its new name only', () => {
    expect(wholeHelpOf(commandCalled(name))).toContain(`${flag} <`);
    expect(wholeHelpOf(commandCalled(name))).not.toContain(`${oldFlag} <`);
  });
});

it('collects a repeated option across both names', () => {
  expect(parsed('run', '--servers', 'a.yml', '--stack', 'b.yml').servers).toEqual([
    'a.yml',
    'b.yml',
  ]);
});

it('needs no --infra with --own-redis', () => {
  expect(withDefaults(parsed('run', '--own-redis', 'redis://h')).infra).toBe('external');
});

it.each(['run', 'hunt'])(
  'begins the help of %s with five options, and leaves no option outside a group',
  (name) => {
    const [, first = ''] =
      /Most used:\n(.*?)\n\n/s.exec(commandCalled(name).helpInformation()) ?? [];
    expect(first.match(/^ {2}-/gm)).toHaveLength(5);
    expect(commandCalled(name).helpInformation()).not.toMatch(/^Options:/m);
  },
);
