/** Each command that reads `processes` refuses a copied address before it starts anything. */
import { expect, it } from 'vitest';
import { RunningCommand } from '../command.fixture.ts';

const WORKER = 'worker: ./jobs -u redis://jobs.invalid:7000';
const FILES = { Procfile: WORKER, 'redlock-chaos.yaml': `on: single\nprocesses:\n  ${WORKER}` };

it.each(['test', 'run', 'hunt'])('%s refuses an address from the Procfile', async (name) => {
  using command = new RunningCommand([name], {}, FILES);
  const { code, stderr } = await command.finished;
  expect(stderr).toMatch(/^[^\n]*has the address jobs\.invalid:7000 from Procfile[^\n]*\n$/);
  expect(code).toBe(64);
});
