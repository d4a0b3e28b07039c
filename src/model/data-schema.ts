/**
 * Validates the types of model/data.ts, which describe a test of an application's data, when they
 * are read from a file: a history, or the `run.json` from which a run is replayed. That file
 * explains each field.
 */

import { z } from 'zod';
import { DATA_FAULT_NAMES } from './data.ts';

const flag = z.literal(true).optional();
const signatures = z.array(z.string());
const time = z.number().nonnegative();

const request = z.strictObject({
  node: z.string(),
  shape: z.string(),
  count: z.number().int().min(1),
  followedBy: z.string().optional(),
  notOn: z.array(z.string()).optional(),
  writes: flag,
});

export const dataTrialSchema = z.strictObject({
  fault: z.enum([...DATA_FAULT_NAMES, 'learn']),
  at: request.optional(),
  patience: time.optional(),
});

export const callProfileSchema = z.object({
  requests: z.array(request),
  first: signatures,
  second: signatures,
  repeats: z.boolean(),
  background: signatures,
  idleKeys: z.array(z.string()).optional(),
  gap: time,
  isAsync: z.boolean(),
  restores: z.boolean(),
  loop: request.optional(),
  isSteady: flag,
  lags: flag,
  locks: flag,
  lease: time.optional(),
  whyNoRestore: z.string().optional(),
  whyNoLoop: z.string().optional(),
  whyNoComparison: z.string().optional(),
});
