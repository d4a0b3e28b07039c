/**
 * Writes and reads the recipe of a run, the file `run.json` in its folder. It has everything that
 * `--replay` needs: the scenario's steps as they were played, the seed, the lock with its options,
 * and the traits of the user's code.
 */

import { join } from 'node:path';
import { z } from 'zod';
import type { CustomLock } from '../../model/custom-lock.ts';
import { DELIVERIES } from '../../model/delivery.ts';
import { newerFormat, UsageError } from '../../model/errors.ts';
import type { Reference } from '../../model/expectation.ts';
import { referenceSchema } from '../../model/expectation-schema.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { isRecord } from '../../model/is-record.ts';
import type { OptionRule } from '../../model/options/rules.ts';
import { OPTIONS, optionsStoredIn } from '../../model/options/table.ts';
import { redisVersionIn } from '../../model/redis-version.ts';
import type { Scenario } from '../../model/scenario.ts';
import { callProfileSchema } from '../../model/stored/call-profile.ts';
import { contractSchema } from '../../model/stored/contract.ts';
import { foundLockSchema } from '../../model/stored/found-lock.ts';
import type { StoredOptions } from '../../model/stored-options.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { TOPOLOGY_KINDS } from '../../model/topology.ts';
import { readJson } from '../../model/user-file.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import { checkStoredScenario } from '../planning/scenario-file/check-scenario.ts';
import type { WorkloadProgram } from '../workload.ts';
import type { RunFolder } from './folder.ts';
import { migratedRecipe } from './migrate-recipe.ts';

const VERSION = 2;
/** The user's compose file, copied into the run folder. */
const COMPOSE_FILE = 'docker-compose.yml';

const texts = z.array(z.string());
const flag = z.literal(true).optional();
// The schemas below only validate what is stored. model/service.ts and model/custom-lock.ts explain
// the fields.
const requestDetails = z.object({
  name: z.string(),
  prepare: z.string().optional(),
  refusedIf: z.string().optional(),
});
const httpRequest = z.object({
  method: z.string(),
  path: z.string().startsWith('/'),
  headers: z.record(z.string(), z.string()).optional(),
  body: z.string().optional(),
  bodyFile: z.string().optional(),
});
const request = z.union([
  requestDetails.extend({ http: httpRequest }),
  requestDetails.extend({ command: z.string() }),
]);
/**
 * The schemas of the user's options that are stored unchanged, under `service` or under `source`.
 */
const optionFields = (place: 'service' | 'source') =>
  Object.fromEntries(
    optionsStoredIn(place).map((name) => {
      const [expected, isValid] = OPTIONS[name].api as OptionRule;
      return [name, z.custom(isValid, `must be ${expected}`).optional()];
    }),
  );
const serviceOptions = z.object({
  ...optionFields('service'),
  load: z.string().optional(),
  record: flag,
  requests: z.array(request).min(1).optional(),
  ignoredData: texts.optional(),
});
const service = z.object({
  hasOwnWork: z.boolean(),
  busiestKey: z.string().optional(),
  locks: z
    .object({
      pattern: z.string(),
      parts: z.array(z.number()).optional(),
      acquires: texts.optional(),
      releases: texts,
    })
    .optional(),
  log: z
    .object({
      sample: texts,
      prefix: z.string(),
      suffix: z.string(),
      outlastsRelease: flag,
      usualHold: z.number().optional(),
      leader: z.enum(['repeating', 'silent']).optional(),
    })
    .optional(),
  callsWork: flag,
  application: z
    .object({
      interval: z.number(),
      backOff: z.number().optional(),
      isLeaseSeen: flag,
      takeover: z.number().nullish(),
      takesTurns: flag,
      waitsOnServer: flag,
      hasSeveralKeys: flag,
      runsOnce: flag,
      worksOnce: flag,
      submitsJobs: flag,
      jobs: z
        .object({ promise: z.enum(DELIVERIES), deadline: z.number() })
        .partial()
        .optional(),
      hangsUpAfter: z.number().optional(),
      deafness: z.string().optional(),
    })
    .optional(),
});
const source = z.union([
  z.object({
    kind: z.literal('program'),
    command: z.array(z.string()).min(1),
    service: serviceOptions.optional(),
    roles: z
      .array(
        z.object({ name: z.string(), command: z.string().optional(), port: z.number().optional() }),
      )
      .min(1)
      .optional(),
    ...optionFields('source'),
  }),
  z.object({ kind: z.literal('module'), file: z.string(), ...optionFields('source') }),
]);
const storedTraits = z.object({
  word: z.string(),
  extends: z.boolean(),
  askers: z.number().int().positive().optional(),
  cancels: z.literal(true).optional(),
  key: z.string(),
  otherKeys: texts.optional(),
  keepsLock: flag,
  unseen: flag,
  endsWithConnection: flag,
  ownTtl: z.number().positive().nullable().optional(),
  leaseInValue: z.literal(true).optional(),
  askedTtl: z.number().positive().optional(),
  serverNames: z.array(z.string()).optional(),
  sharesLinks: z.literal(true).optional(),
  renews: z.literal(true).optional(),
  renewsAfter: z.number().optional(),
  staysWhenFree: z.literal(true).optional(),
  contract: contractSchema.optional(),
  sameValue: z.boolean(),
  fenced: z.boolean(),
  givesUp: z.literal(true).optional(),
  queues: z.literal(true).optional(),
  waitsForReplicas: z.literal(true).optional(),
  waitsForDisk: z.literal(true).optional(),
  mayBeEvicted: z.literal(true).optional(),
  servers: z.number().int().positive().optional(),
  confined: z.literal(true).optional(),
  jobDuration: z.number().nonnegative().optional(),
  foundLock: foundLockSchema.optional(),
  isQueue: z.literal(true).optional(),
  service: service.optional(),
  calls: callProfileSchema.optional(),
});
const customLockSchema = z.object({ source, on: z.enum(TOPOLOGY_KINDS), traits: storedTraits });

const storedOptions = z
  .object({
    server: texts,
    stack: texts,
    redisVersion: z.string().refine(redisVersionIn, 'not a version of Redis or Valkey'),
    setup: z.string(),
    env: z.record(z.string(), z.string()),
    passedEnv: texts,
    withheldEnv: texts,
  })
  .partial();

const schema = z.looseObject({
  recipe: z.literal(VERSION),
  infra: z.enum(['docker', 'local', 'external']),
  seed: z.string(),
  lock: z.string(),
  lockOptions: z.record(z.string(), z.string()),
  scenario: z.unknown(),
  topologyFile: z.literal(COMPOSE_FILE).optional(),
  program: customLockSchema.optional(),
  reference: referenceSchema.optional(),
  options: storedOptions.optional(),
});

export interface Recipe {
  readonly infra: 'docker' | 'local' | 'external';
  readonly seed: string;
  readonly lock: string;
  readonly lockOptions: Readonly<Record<string, string>>;
  readonly scenario: Scenario;
  /** Its environment variables are not included. */
  readonly customLock?: CustomLock;
  readonly reference?: Reference;
  /** The path of the user's compose file. Absent if the run used ours. */
  readonly topologyFile?: string;
  readonly options?: StoredOptions | undefined;
}

/** The format requires these traits. A workload that tests no lock has none of them. */
const NO_LOCK_TRAITS = { word: '', key: '', extends: false, sameValue: false, fenced: false };

/**
 * Leaves out `delay`, the time for which a lock stays blocked after its session has ended, because
 * the stored scenario already includes it.
 */
const toStored = (
  { source, traits: { delay: _, ...traits } }: WorkloadProgram,
  on: TopologyKind,
) => ({ source, on, traits: { ...NO_LOCK_TRAITS, ...traits } });

/**
 * The scenario, reduced to the one story that was run. The expectations by kind of lock
 * (`expectOf`) give way to the expectation that applied.
 */
const asRun = ({ scenario, workload, topology, story, expectation }: RunPlan): Scenario => {
  const { name, sentence, story: description, sources } = scenario;
  const { expectOf: _, ...rest } = story;
  return {
    name,
    sentence,
    story: description,
    sources,
    locks: [workload.name],
    stories: { [topology]: { ...rest, expect: expectation } },
  };
};

interface RecipeContext {
  readonly seed: string;
  readonly infra: Recipe['infra'];
  readonly version: string;
  readonly compose: ComposeFile;
  readonly options?: StoredOptions | undefined;
}

/** Writes `run.json`, and a copy of the user's compose file, which may change later. */
export const writeRecipe = (
  folder: RunFolder,
  plan: RunPlan,
  { seed, infra, version, compose, options }: RecipeContext,
): void => {
  const hasOwnComposeFile = compose.path !== composePath();
  if (hasOwnComposeFile) folder.write(COMPOSE_FILE, compose.text);
  const recipe = {
    recipe: VERSION,
    version,
    infra,
    seed,
    lock: plan.workload.name,
    lockOptions: plan.lockOptions,
    ...(plan.workload.program && { program: toStored(plan.workload.program, plan.topology) }),
    ...(hasOwnComposeFile && { topologyFile: COMPOSE_FILE }),
    ...(plan.reference && { reference: plan.reference }),
    options,
    scenario: asRun(plan),
  };
  folder.write('run.json', `${JSON.stringify(recipe, null, 2)}\n`);
};

/** @throws UsageError naming the folder and the error in it */
export const readRecipe = (folder: string): Recipe => {
  const file = join(folder, 'run.json');
  const content = readJson(file);
  const version = isRecord(content) ? Number(content['recipe']) : VERSION;
  if (version > VERSION) throw newerFormat(file, version, VERSION);
  const parsed = schema.safeParse(migratedRecipe(content));
  if (!parsed.success) {
    throw new UsageError(`${file}: ${firstIssue(parsed.error, 'the file')}`, {
      hint: 'Give the folder of a run of this version.',
    });
  }
  const { scenario, topologyFile, program, reference, ...rest } = parsed.data;
  return {
    ...rest,
    ...(program && { customLock: program as CustomLock }),
    ...(reference && { reference: reference as Reference }),
    scenario: checkStoredScenario(scenario, file),
    ...(topologyFile !== undefined && { topologyFile: join(folder, topologyFile) }),
  };
};
