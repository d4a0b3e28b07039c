/** One finding of the test of the data, in one pair of requests. */

import { z } from 'zod';
import type { DataFault } from '../data.ts';
import { FINDING_LEVELS } from '../occurrence.ts';
import { alias, breach, findingId } from './breach.ts';
import { nameOf, names, type Stored } from './stored.ts';

export interface Occurrence extends Stored<typeof occurrence> {}
export const occurrence = z.object({
  id: findingId,
  alias,
  level: z.enum(FINDING_LEVELS),
  pair: z.string().describe('such as "cancel with pay"'),
  fault: z.exactOptional(
    nameOf<DataFault>('the fault that has shown it; absent for a race, or if it is unknown'),
  ),
  columns: names('the columns, tables and keys that differ, and the invariant that has failed'),
  folder: z.string().describe('the name of the run folder with its evidence'),
  breach,
  notes: names('further sentences, such as why it is only a warning; the first is about its proof'),
  accepted: z.exactOptional(
    z.string().describe('the reason, which may be empty, if the baseline accepts it'),
  ),
});
