/** The lines that the test of an application's data writes into a history. */

import { z } from 'zod';
import type { Pair, Side } from '../app-request.ts';
import { DATA_FAULT_NAMES, KEPT_OUT, VERIFY_MOMENTS, VERIFY_RESULTS } from '../data.ts';
import { callProfileSchema, raceCauseSchema } from '../data-schema.ts';
import { INTERRUPTION_HARMS } from '../interrupted-writes.ts';
import { difference } from './difference.ts';
import { lostWrites } from './lost-writes.ts';
import { addedLater, checkedBy, count, millis, nanos, texts, unchecked } from './stored.ts';

const callLine = z.object({
  type: z.literal('call'),
  step: z.string(),
  copy: z.string(),
  state: z.enum(['begins', 'ends']),
  request: z.string().exactOptional(),
});

const jobFate = z.object({
  doneAfter: millis.exactOptional(),
  storedIn: texts.exactOptional(),
});

const interruption = z.object({
  promotedAt: nanos.exactOptional(),
  harm: z.enum(INTERRUPTION_HARMS).exactOptional(),
  names: texts.exactOptional(),
  isByRetry: unchecked<true>().exactOptional(),
  waited: millis.exactOptional(),
  unblockedAt: nanos.exactOptional(),
});

const leaderChange = z.object({
  promotedAt: nanos,
  grant: count.exactOptional(),
  twin: count.exactOptional(),
});

const raceLine = z.object({
  type: z.literal('race'),
  step: z.string(),
  fault: z.enum(DATA_FAULT_NAMES),
  request: count.exactOptional(),
  beforeCommit: unchecked<true>().exactOptional(),
  beforeReply: unchecked<true>().exactOptional(),
  first: addedLater(z.string()),
  home: z.string().exactOptional(),
  rival: z.string(),
  job: jobFate.exactOptional(),
  from: nanos,
  releasedAt: nanos,
  barrier: z.string().exactOptional(),
  keptOut: z.enum(KEPT_OUT).exactOptional(),
  foundDone: unchecked<true>().exactOptional(),
  hasRivalEnded: unchecked<true>().exactOptional(),
  enteredAfter: millis.exactOptional(),
  rivalHeld: z.object({ request: count, releasedAt: nanos }).exactOptional(),
  pair: checkedBy<Pair>(z.array(count)).exactOptional(),
  heldSide: unchecked<Side>().exactOptional(),
  names: checkedBy<readonly [string, string]>(texts).exactOptional(),
  lostWrites: lostWrites.exactOptional(),
  interruption: interruption.exactOptional(),
  leaderChange: leaderChange.exactOptional(),
  isComplete: unchecked<boolean>(),
  cause: addedLater(z.union([raceCauseSchema, z.literal('unknown')])),
});

const invariantReading = z.object({ result: z.enum(VERIFY_RESULTS), output: z.string() });

const repeatedCall = z.object({
  route: z.string(),
  effects: z.array(z.object({ copy: z.string(), at: nanos })),
  hasChangingKey: unchecked<true>().exactOptional(),
});

const verifyLine = invariantReading.extend({
  type: z.literal('verify'),
  step: z.string(),
  after: z.enum(VERIFY_MOMENTS),
  invariant: z.string(),
  betweenRounds: z.array(invariantReading).exactOptional(),
  atWork: texts.exactOptional(),
  difference: difference.exactOptional(),
  repeat: repeatedCall.exactOptional(),
  warning: z
    .object({
      id: z.string(),
      alias: z.string().exactOptional(),
      title: z.string(),
      harm: z.enum(['lost', 'not-done']).exactOptional(),
      query: count.exactOptional(),
    })
    .exactOptional(),
});

const profileLine = z.object({ type: z.literal('call-profile'), profile: callProfileSchema });

export const dataLines = [callLine, raceLine, verifyLine, profileLine];
