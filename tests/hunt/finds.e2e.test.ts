/**
 * A shrunk find of each cause that is no breach of a duty, as `hunt` or `shrink` wrote it. The
 * command in its head shows that cause again.
 */
// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { CAUSES, huntCauseOf } from '../../src/workloads/lock/hunt/cause.ts';

const FOLDER = new URL('.', import.meta.url).pathname;
/**
 * A find promises its cause in nine runs of ten. So one miss is allowed before the third hit, and a
 * second is not.
 */
const HITS = 3;
const ALLOWED_MISSES = 1;

for (const [index, { name: cause }] of CAUSES.filter(({ breach }) => !breach).entries()) {
  it.concurrent(cause, { tags: index === 0 ? [] : ['nightly'] }, async () => {
    const [, written = ''] =
      /^# npx redlock-chaos (.+)$/m.exec(readFileSync(join(FOLDER, `${cause}.yaml`), 'utf8')) ?? [];
    const words = written
      .split(' ')
      .map((word) => (word.startsWith('./') ? join(FOLDER, word) : word));
    const misses: string[] = [];
    for (let hits = 0; hits < HITS;) {
      using command = new RunningCommand([...words, '--infra', 'local', '--retries', '0']);
      const { stdout, stderr } = await command.finished;
      expect(command.results, stderr).toHaveLength(1);
      if (command.results.some((result) => huntCauseOf(result, 'any')?.name === cause)) hits += 1;
      else misses.push(stdout);
      expect(misses.length, misses.join('\n')).toBeLessThanOrEqual(ALLOWED_MISSES);
    }
  });
}
