import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { splitProgram } from './run-command.ts';

const split = (line: string) =>
  splitProgram(['node', 'redlock-chaos', ...line.split(' ')], SCENARIOS);

it.each([
  [
    'run failover --on sentinel -- python worker.py --on x',
    'run failover --on sentinel',
    'python worker.py --on x',
  ],
  ['run -- ./worker', 'run', './worker'],
  ['test -- ./worker.js', 'test', './worker.js'],
  ['run -- failover-worker failover', 'run', 'failover-worker failover'],
])('%s', (line, ours, command) => {
  const { argv, command: theirs } = split(line);
  expect([argv.slice(2).join(' '), theirs.join(' ')]).toEqual([ours, command]);
});

it.each([
  'run -l sentinel -- failover',
  'run -- failover,latency ./mine.yaml',
  'run failover --',
  'check -- python worker.py',
  'run all',
])('%s has no program', (line) => {
  expect(split(line)).toEqual({ argv: ['node', 'redlock-chaos', ...line.split(' ')], command: [] });
});
