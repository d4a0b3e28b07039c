/** The work of each instance over time. A fault comes before the time 0. */

import { z } from 'zod';
import { ACTIVITY_STATES, type ActivityState, MOST_STEPS } from '../recovery-activity.ts';
import { millis, positiveMillis, type Stored } from './stored.ts';

const period = z.object({
  state: z.enum(Object.keys(ACTIVITY_STATES) as ActivityState[]),
  steps: z.int().min(1).max(MOST_STEPS),
});

export interface ActivityLane extends Stored<typeof activityLane> {}
const activityLane = z.object({
  instance: z.string(),
  isBackground: z.exactOptional(z.literal(true).describe('the work between its requests')),
  periods: z
    .array(period)
    .describe('they follow each other without a gap, and all lanes have the same number of steps'),
});

export interface RecoveryActivity extends Stored<typeof recoveryActivity> {}
export const recoveryActivity = z
  .object({
    fromMillis: millis.describe('when the first step begins'),
    stepMillis: positiveMillis,
    faultsAtMillis: z.array(millis),
    promotionsAtMillis: z.array(millis).describe('empty for a server without a replica'),
    lanes: z.array(activityLane),
  })
  .describe('the work of each instance over time; at the time 0, the server was ready again');
