/**
 * Validates the types of data.ts when they are read from a history, or from the `run.json` of a
 * replay.
 */

import { z } from 'zod';
import { FOLLOW_UPS, REQUEST_IDENTITIES } from './app-request.ts';
import { CAUSE_KINDS, DATA_FAULT_NAMES, QUERY_PURPOSES } from './data.ts';
import { LOCKING_METHODS } from './stored/query-traits.ts';

const flag = z.literal(true).optional();
const signatures = z.array(z.string());
const time = z.number().nonnegative();
const names = z.array(z.string());
const position = z.number().int().nonnegative();
const side = z.literal([1, 2]);

const query = z.strictObject({
  node: z.string(),
  shape: z.string(),
  count: z.number().int().min(1),
  followedBy: z.string().optional(),
  notOn: z.array(z.string()).optional(),
  writes: flag,
  role: z.enum(QUERY_PURPOSES).optional(),
  isShared: flag,
  isLocked: flag,
  takesLock: z.enum(LOCKING_METHODS).optional(),
  releasesLock: flag,
  mayReadToken: flag,
  isFirstOnly: flag,
  touches: names.optional(),
  worker: z.string().optional(),
  isQueue: flag,
});

export const raceCauseSchema = z.strictObject({
  kind: z.enum(CAUSE_KINDS),
  opensWith: position,
  closesWith: position.optional(),
  window: z
    .strictObject({ opensWith: position.optional(), closesWith: position.optional() })
    .optional(),
  read: position.optional(),
  write: position.optional(),
  subject: z.string().optional(),
  isFurther: flag,
});

const backgroundLock = z.object({
  node: z.string(),
  shape: z.string(),
  key: z.string().optional(),
  lease: time.optional(),
  isPerRound: flag,
});

export const dataTrialSchema = z.strictObject({
  fault: z.enum([...DATA_FAULT_NAMES, 'learn']),
  at: query.optional(),
  rivalAt: query.optional(),
  beforeCommit: flag,
  beforeReply: flag,
  oneInstance: flag,
  patience: time.optional(),
  repairTime: time.optional(),
  holdsFor: time.optional(),
  jobDeadline: time.optional(),
  laggingReplica: z.string().optional(),
  // Stored trials may have it. It is not read, since `recovery.server` of their story says the same.
  replicatedServer: z.string().optional(),
  afterJob: flag,
  ofLeader: flag,
  taskLock: backgroundLock.optional(),
  followUp: z.enum(FOLLOW_UPS).optional(),
  rounds: z.number().int().min(1).optional(),
  inTurn: z.array(z.string()).optional(),
  sides: z.array(side).optional(),
  pair: z.tuple([position, position]).optional(),
  heldSide: side.optional(),
  isProbe: flag,
  cause: raceCauseSchema.optional(),
});

const requestLocator = z.object({ route: z.string(), queries: z.string(), position });
const stateLocator = z.object({ moment: z.enum(['before', 'after']), request: requestLocator });
const recordedCall = z.object({
  request: requestLocator,
  state: stateLocator,
  status: position,
  redirect: z.string().optional(),
  writes: names,
  isSticky: flag,
  agedWrites: names.optional(),
});
const recordedPair = z.object({
  pair: z.tuple([position, position]),
  requests: z.tuple([requestLocator, requestLocator]),
  state: stateLocator,
  isRoutine: z.literal(true).optional(),
});

const profileOfOneRequest = z.object({
  requests: z.array(query),
  begin: query.optional(),
  first: signatures,
  second: signatures,
  repeats: z.boolean(),
  identity: z.enum(REQUEST_IDENTITIES).optional(),
  background: signatures,
  idleKeys: z.array(z.string()).optional(),
  gap: time,
  duration: time.optional(),
  isAsync: z.boolean(),
  isAsyncInWorkers: flag,
  jobPolls: z
    .array(z.object({ worker: z.string(), node: z.string(), shape: z.string() }))
    .optional(),
  queues: names.optional(),
  deafRoles: z.record(z.string(), z.string()).optional(),
  restores: z.boolean(),
  remembered: z.array(z.string()).optional(),
  loop: query.optional(),
  isSteady: flag,
  callsWork: flag,
  repeatsWork: flag,
  locks: flag,
  lease: time.optional(),
  leader: backgroundLock.extend({ write: position }).optional(),
  sqlServers: z.array(z.string()).optional(),
  whyNoRestore: z.string().optional(),
  whyNoLoop: z.string().optional(),
  whyNoComparison: z.string().optional(),
  writesEvery: time.optional(),
  preparationGap: time.optional(),
  needsPreparing: flag,
  steps: position.optional(),
  recorded: recordedCall.optional(),
  access: z.object({ reads: names, writes: names, isOpen: flag, isIdle: flag }).optional(),
});

export const callProfileSchema = profileOfOneRequest.extend({
  recordedPairs: z.array(recordedPair).optional(),
  others: z.array(profileOfOneRequest).optional(),
});
