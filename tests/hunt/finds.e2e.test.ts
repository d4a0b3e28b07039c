/** A shrunk find of each cause, as `hunt` or `shrink` wrote it. The command in its head shows that cause again. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { CAUSES, causeOf } from '../../src/hunt/cause.ts';

const FOLDER = new URL('.', import.meta.url).pathname;
/** A find promises nine runs of ten, and not each. */
const TRIALS = 3;

it.concurrent.each(CAUSES.map(({ name }) => name))('%s', async (cause) => {
  const [, written = ''] = /^# npx redlock-chaos (.+)$/m.exec(readFileSync(join(FOLDER, `${cause}.yaml`), 'utf8')) ?? [];
  const words = written.split(' ').map((word) => (word.startsWith('./') ? join(FOLDER, word) : word));
  const causes: (string | undefined)[] = [];
  while (causes.length < TRIALS && !causes.includes(cause)) {
    using command = new RunningCommand([...words, '--infra', 'local', '--retries', '0']);
    const { stderr } = await command.finished;
    expect(command.results, stderr).toHaveLength(1);
    causes.push(...command.results.map((result) => causeOf(result, 'any')?.name));
  }
  expect(causes).toContain(cause);
});
