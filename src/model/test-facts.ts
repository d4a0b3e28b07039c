/** What the command `test` knows beside its runs. Its exit code follows from both, so `merge` and `report` come to the same answer. */
import { z } from 'zod';

const count = z.int().nonnegative();
const names = (description: string) => z.array(z.string()).readonly().describe(description);

export const testFactsSchema = z.object({
  required: names('the ids of the questions that the lock must survive'),
  ignored: names('the names of known bugs, which do not fail the test'),
  occasional: names('the scenarios that a correct lock of this kind fails only in some runs'),
  unfinished: names('the scenarios for which the time ran out'),
  isOutOfTime: z.boolean(),
  sweep: z.object({
    requests: count,
    trials: count,
    tried: count,
    doubt: z.exactOptional(z.string().describe('why the sweep did not begin, or why its last trial without an answer has none')),
    skipped: z.exactOptional(z.string().describe('why the sweep does not apply to this lock')),
  }),
});

export type TestFacts = Readonly<z.output<typeof testFactsSchema>>;

/** A find of the sweep is a run whose scenario has this prefix, and then the name of its trial. */
export const SWEEP_PREFIX = 'sweep/';
