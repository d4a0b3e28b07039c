/** A shrunk find of each cause, as `hunt` or `shrink` wrote it. The command in its head shows that cause again. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { CAUSES, causeOf } from '../../src/hunt/cause.ts';

const FOLDER = new URL('.', import.meta.url).pathname;

it.concurrent.each(CAUSES.map(({ name }) => name))('%s', async (cause) => {
  const [, written = ''] = /^# npx redlock-chaos (.+)$/m.exec(readFileSync(join(FOLDER, `${cause}.yaml`), 'utf8')) ?? [];
  const words = written.split(' ').map((word) => (word.startsWith('./') ? join(FOLDER, word) : word));
  // A find promises nine runs of ten, and not each.
  using command = new RunningCommand([...words, '--infra', 'local', '--trials', '3', '--jobs', '1', '--until-violation']);
  const { stdout } = await command.finished;
  expect(
    command.results.map((result) => causeOf(result, 'any')?.name),
    stdout,
  ).toContain(cause);
});
