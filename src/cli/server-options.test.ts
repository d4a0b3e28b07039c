import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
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

it.each([
  ['hunt', '--stack', { stack: ['x'] }],
  ['shrink', '--stack', { stack: ['x'] }],
  ['run', '--own-redis', { ownRedis: ['x'] }],
  ['up', '--topology-file', { topologyFile: 'x' }],
  ['pull', '--topology-file', { topologyFile: 'x' }],
])('parses %s %s', (name, flag, value) => {
  expect(parsed(name, flag, 'x')).toMatchObject(value);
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
