import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { commandFor } from './configured-command.ts';

useWorkingFolder();

it.each([
  ['test', ''],
  ['test', 'command: ./shop\nrequest: POST /orders'],
  ['test', 'command: ./worker\non: single'],
  ['test', 'lock: ./lock.mjs'],
  ['test', 'command: ./shop\nrequest: POST /orders\nscenario: ./ours.yaml'],
  ['run', 'command: ./worker\nscenario: ./ours.yaml'],
  ['run', 'command: ./worker\nscenario: failover'],
  ['run', 'command: ./worker\nbaseline: known.yaml'],
  ['run', 'command: ./shop\nrequest: POST /orders\ntrials: 3'],
  ['run', 'lock: redlock'],
  ['run', 'lock: [./a.mjs, ./b.mjs]'],
  ['run', 'skip: latency'],
])('chooses %s for %j', (command, text) => {
  writeFileSync('redlock-chaos.yaml', text);
  expect(commandFor(readConfiguration(SCENARIOS))).toBe(command);
});
