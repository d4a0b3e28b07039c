/** The workload that calls a service, and checks the data that those calls leave. */

import { askedBy } from '../../../../model/asked-by.ts';
import { sourceInWords } from '../../../../model/custom-lock.ts';
import { isDataApart, LONGEST_SETTLE } from '../../../../model/data.ts';
import { UsageError } from '../../../../model/errors.ts';
import { rolesOf } from '../../../../model/roles.ts';
import type { Scenario } from '../../../../model/scenario.ts';
import { startLimitOf } from '../../../../model/service.ts';
import { LONGEST_TIMER, type Millis } from '../../../../model/time.ts';
import { hasAbility, topologiesLike } from '../../../../model/topology.ts';
import type { Stage } from '../../../../run/stage.ts';
import type {
  StoryPlan,
  Workload,
  WorkloadContext,
  WorkloadKeys,
  WorkloadRun,
} from '../../../../run/workload.ts';
import { clientsOf } from '../../../../servers/kinds.ts';
import { assignCustomLock } from '../../../../testbed/environment.ts';
import type { DataService } from '../../service/data-service.ts';
import { openDataStage, type RunCompany } from './data-stage.ts';

/**
 * A trial may start instances and make several calls. After each call, it may wait up to
 * `LONGEST_SETTLE` for the user's invariants to come true.
 */
const TRIAL_LIMIT: Millis = 4 * LONGEST_SETTLE;

/** Any query may matter to the data. No lock is known, so the other lists are empty. */
const KEYS: WorkloadKeys = {
  contended: [],
  toRemove: [],
  proxied: { exact: [], patterns: ['*'], mode: 'data' },
  watchesQueue: false,
};

export const dataWorkload = (service: DataService, company: RunCompany = {}): Workload => {
  const { source, on, ttl, profile, waitsForDisk } = service;
  const name = sourceInWords(source);
  return {
    name,
    program: {
      source,
      on,
      traits: {
        askedTtl: ttl,
        ...(profile && { calls: profile }),
        ...(waitsForDisk && { waitsForDisk }),
      },
    },
    hasDirectLinks: service.isRacesOnly,
    plan: (scenario) => planOf(scenario, service, name),
    keysIn: () => KEYS,
    traitsIn({ topology, story }) {
      const asked = askedBy(story, topology);
      const hasKnownProtocol = hasAbility(topology, 'protocol');
      // On servers such as ZooKeeper, a lock ends with a session and has no time to live of its
      // own.
      const showsTtl = hasKnownProtocol && !clientsOf(topology)?.sessions;
      return {
        ...(asked && { asked }),
        data: {
          trials: true,
          ...(isDataApart(source.data, topology) && { isApart: true }),
          ...(source.roles && { roles: rolesOf(source).map((role) => role.name) }),
        },
        // The instances decide for themselves when to take a lock.
        work: true,
        ...(showsTtl ? { ttl } : { session: ttl }),
        // The test cannot see a lock on servers whose protocol it does not know.
        ...(!hasKnownProtocol && { unseen: true }),
      };
    },
    open: async (context) =>
      serviceRunOf(service, context, (onTopology) => openDataStage(onTopology, context, company)),
    // A step has no time limit if its length cannot be known: a director decides when its run ends,
    // and serial orders are played as they are needed. Each wait in a trial still has a limit.
    timeLimitOf: ({
      data: { rounds = 1, patience = 0, repairTime = 0, holdsFor = 0, jobDeadline = 0 } = {},
    }) =>
      company.director || source.service?.verifySerial || profile?.callsWork
        ? LONGEST_TIMER
        : rounds * TRIAL_LIMIT +
          patience +
          repairTime +
          holdsFor +
          jobDeadline +
          startLimitOf(source.service ?? {}),
  };
};

/** The stories of the data are written for this service, so they need no adapting. */
const planOf = (scenario: Scenario, { on }: DataService, name: string): StoryPlan => {
  const topology = topologiesLike(on).find((kind) => scenario.stories[kind]);
  const story = topology && scenario.stories[topology];
  if (!story) throw new UsageError(`scenario "${scenario.name}" has no steps for --on ${on}`);
  const expectation = story.expect;
  return { topology, story, expectation, reference: { lock: name, expectation }, lockOptions: {} };
};

export const serviceRunOf = (
  service: DataService,
  context: WorkloadContext,
  openStage: (service: DataService, context: WorkloadContext) => Promise<Stage & AsyncDisposable>,
): WorkloadRun => {
  const onTopology = { ...service, on: context.plan.topology };
  let stage: (Stage & AsyncDisposable) | undefined;
  // The stage sends the requests itself. The supervising processes only keep the service running,
  // so they get none of its options.
  const source = { ...service.source, service: {} };
  // A call to the work address is recorded, and can be held back, like a query.
  const { work, proxy } = context.bed;
  work.proxyFor = (instance, server) =>
    proxy.proxyWork(instance, server, service.source.service?.call);
  return {
    assignment: {
      ...assignCustomLock({ source, on: onTopology.on }, context.bed.cluster, context),
      onlyKeepsRunning: true,
      ...((service.isRacesOnly || context.plan.story.recovery) && { ignoresPauses: true }),
    },
    async stage() {
      stage = await openStage(onTopology, context);
      return stage;
    },
    async [Symbol.asyncDispose]() {
      await stage?.[Symbol.asyncDispose]();
    },
  };
};
