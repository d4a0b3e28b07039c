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

it.each([
  ['redis', 'managed'],
  ['ElastiCache', 'managed'],
  ['redlock', 'independent'],
  ['redis-cluster', 'cluster'],
  ['postgres', 'postgresql'],
  ['pgbouncer', 'postgresql-pooled'],
])('takes --on %s for %s', (name, on) => {
  for (const command of ['run', 'test', 'hunt', 'up']) {
    expect(parsed(command, '--on', name)).toEqual({ on });
  }
});

it.each([
  ['test', 'valkey', /Write --on redis --redis-version valkey:9/],
  ['test', 'rds', /Write --on postgresql or --on mysql/],
  ['test', 'constructor', /not known\. One of: single, sentinel/],
  ['up', 'mariadb', /not known\. One of: single, .*kubernetes\.$/],
])('refuses %s --on %s, and names the choices', (command, name, message) => {
  expect(() => parsed(command, '--on', name)).toThrow(
    expect.objectContaining({ exitCode: 64, sentence: expect.stringMatching(message) }),
  );
});
