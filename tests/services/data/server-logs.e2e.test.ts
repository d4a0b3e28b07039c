/** The logs of the databases are kept in the run's folder, which the action uploads. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { RENEWING_LOCK } from '../../../src/cli/custom-lock/renewing-lock.fixture.ts';
import { pathOf } from '../service.fixture.ts';

it.each(['postgresql', 'mysql'])(
  'keeps the values of failed statements out of the log of %s',
  async (database) => {
    using command = new RunningCommand([
      ...['run', 'baseline', '--infra', 'local', '--on', 'single', '--data', database],
      ...['--setup', `node '${pathOf('data/failing-statements.mjs')}'`],
      ...['--', 'node', '--input-type=module', '--eval', RENEWING_LOCK],
    ]);
    const { code, stderr } = await command.finished;
    expect(code, stderr).toBe(0);
    const log = readFileSync(join(command.runs[0] ?? '', 'logs/data.log'), 'utf8');
    expect(log).toMatch(/ready (?:to accept|for) connections/);
    expect(log).not.toContain('PRIVATE-VALUE');
  },
);
