// @module-tag nightly
// @sample runs once, and later runs get a copy
/** A slow migration that an application runs when it starts. */
import { expect, it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { migrationsIn, NOTES, ONE_MORE_RUN } from './notes.fixture.ts';

const LIMIT = { timeout: 300_000 };

const answerOf = async (...options: string[]) => {
  const servers = ['--infra', 'local', '--on', 'postgresql'];
  using command = new RunningCommand([
    ...ONE_MORE_RUN,
    ...servers,
    ...options,
    '--',
    'node',
    NOTES,
  ]);
  const { code, stderr } = await command.finished;
  expect(code, stderr).toBe(0);
  return { stderr, migrations: migrationsIn(command.runs) };
};

it('runs once, and later runs get a copy', LIMIT, async () => {
  const { stderr, migrations } = await answerOf();
  expect(migrations, stderr).toEqual({ runs: 2, different: 1 });
});

it('is repeated if each instance has stored a row for itself', LIMIT, async () => {
  const { stderr, migrations } = await answerOf('--env', 'REGISTERS=yes');
  expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(/must repeat it, because .* a state in instances/);
  expect(migrations).toEqual({ runs: 2, different: 2 });
});
