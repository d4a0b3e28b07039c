/**
 * Reads and writes `.redlock-chaos/hunt.json`. That file has the seed of the latest hunt and its
 * tally, so that `hunt --resume` can go on from there.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../model/errors.ts';
import { orUndefined } from '../../model/or-undefined.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { topologyInWords } from '../../model/topology.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { tallySchema } from '../../workloads/lock/hunt/tally.ts';

const schema = z.object({
  lock: z.string(),
  topology: z.string(),
  seed: z.string(),
  tally: tallySchema,
});
export type StoredHunt = z.output<typeof schema>;

const NAME = 'hunt.json';
const FILE = join(RUNS, NAME);
const START_ANEW_HINT = 'Begin a new one without --resume.';

export const writeHunt = (hunt: StoredHunt): void =>
  writeIn(RUNS, NAME, `${JSON.stringify(hunt, null, 2)}\n`);

/**
 * @throws UsageError if no hunt of this lock is stored, or it had another seed than the requested
 *   one
 */
export const readHunt = (lock: string, topology: string, seed: string | undefined): StoredHunt => {
  if (!existsSync(FILE)) {
    throw new UsageError('--resume: this folder has no hunt to resume', { hint: START_ANEW_HINT });
  }
  const content = orUndefined(() => JSON.parse(readFileSync(FILE, 'utf8')));
  const { data: stored } = schema.safeParse(commandMask.revealed(content));
  if (!stored) throw new UsageError(`${FILE}: not the state of a hunt`, { hint: START_ANEW_HINT });
  if (stored.lock !== lock || stored.topology !== topology) {
    throw new UsageError(
      `--resume: the last hunt here tested ${stored.lock} on ${topologyInWords(stored.topology)}`,
      { hint: START_ANEW_HINT },
    );
  }
  if (seed !== undefined && seed !== stored.seed) {
    throw new UsageError(`--resume: the last hunt here had seed ${stored.seed}`, {
      hint: START_ANEW_HINT,
    });
  }
  return stored;
};
