/** The fields that every line of a history has. */

import { z } from 'zod';
import { count, nanos, type Stored } from './stored.ts';

export interface Stamp extends Stored<typeof stamp> {}
export const stamp = z.object({
  /** `conductor`, `nemesis`, `tap` (the proxy) or a contender's name. */
  writer: z.string(),
  /** 1 for the first process of that name, 2 after it was restarted, … */
  incarnation: count,
  /** 1, 2, 3, … within a writer's incarnation, without a hole. */
  seq: count,
  /** The event's own time, also when the line was written later. */
  at: nanos,
});
