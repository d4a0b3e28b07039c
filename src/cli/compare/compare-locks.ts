/** `redlock-chaos compare`, step by step: it times each lock alone, and then makes all other runs. */

import { availableParallelism } from 'node:os';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition, LockSpeed } from '../../model/lock.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import type { Millis } from '../../model/time.ts';
import { topologyInWords } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import {
  bugsIn,
  type Comparison,
  gapIn,
  holdersDuringWorkIn,
  holdersIn,
  type LockFigures,
  type Runs,
} from '../../report/compare/figures.ts';
import { findByName } from '../../run/planning/find-by-name.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { measureSpeed } from '../../workloads/lock/speed/measure-speed.ts';
import { preflightOf } from '../run/choose-runs.ts';
import { makeRuns } from '../run/make-runs.ts';
import { prepareRuns } from '../run/prepare-runs.ts';
import type { CommandContext } from '../run/run-context.ts';
import { concurrencyOf, retriesOf } from '../run-flags.ts';
import { idleProcessorsDuring } from '../scheduling/machine-load.ts';
import type { Cell } from '../selection/selection.ts';
import { type ComparisonSettings, cellsIn, type PlannedLock, planLock } from './plan-comparison.ts';

const LOAD_SAMPLE_TIME: Millis = 500;

/** A lock as `--lock` names it. Only the user's own has a source. */
export interface NamedLock {
  readonly name: string;
  readonly source?: Source;
}

interface Candidate {
  readonly name: string;
  readonly lock: LockDefinition;
  readonly planned: PlannedLock;
}

const definitionOf = async (
  { name, source }: NamedLock,
  { catalogue }: ComparisonSettings,
  context: CommandContext,
): Promise<LockDefinition> => {
  if (!source) return findByName('lock', name, LOCKS);
  const customLock = await preflightOf(source, catalogue, context, context.signal);
  const lock = customLockDefinition(customLock);
  if (steeringOf(customLock.traits) === 'orders') return lock;
  throw new UsageError(`${lock.name} does its own work, so its lock cannot be compared`, {
    hint: 'Let `npx redlock-chaos init` write a program that only takes your lock.',
  });
};

const figuresOf = (
  { name, lock, planned, speed }: Candidate & { readonly speed: LockSpeed },
  results: ReadonlyMap<Cell, RunResult>,
): LockFigures => {
  const runsOf = (cells: readonly Cell[]): Runs =>
    cells.length > 0 ? cells.flatMap((cell) => results.get(cell) ?? []) : undefined;
  const { failover, restart, pause } = planned.hazards;
  return {
    name,
    servers: topologyInWords(planned.speed.topology),
    ...(lock.customLock && { source: lock.name }),
    isFenced: lock.fenced === true,
    speed,
    leases: planned.leases.map(({ lease, cells }) => ({
      ...(lease !== undefined && { lease }),
      holderDies: gapIn(runsOf(cells.holderDies)),
      serverDies: gapIn(runsOf(cells.serverDies)),
      serverFreezes: gapIn(runsOf(cells.serverFreezes)),
      work: holdersDuringWorkIn(runsOf(cells.work)),
    })),
    failover: holdersIn(runsOf(failover)),
    restart: holdersIn(runsOf(restart)),
    pause: holdersIn(runsOf(pause)),
    bugs: [
      ...planned.leases.flatMap(({ lease, cells }) =>
        bugsIn(runsOf(Object.values(cells).flat()), lease),
      ),
      ...bugsIn(runsOf([...failover, ...restart, ...pause])),
    ],
  };
};

export const compareLocks = async (
  named: readonly NamedLock[],
  settings: ComparisonSettings & { readonly roundTrip: Millis },
  context: CommandContext,
): Promise<Comparison> => {
  const { flags, progress, signal, pool, onInternalError } = context;
  const { work, trials, roundTrip } = settings;
  const candidates: Candidate[] = [];
  // A wrong name or lease of a built-in lock is refused before any preflight has taken its time.
  const { builtIn = [], own = [] } = Object.groupBy(named, ({ source }) =>
    source ? 'own' : 'builtIn',
  );
  for (const one of [...builtIn, ...own]) {
    const lock = await definitionOf(one, settings, context);
    candidates[named.indexOf(one)] = { name: one.name, lock, planned: planLock(lock, settings) };
  }
  const prepared = await prepareRuns(
    {
      cells: candidates.flatMap(({ planned }) => cellsIn(planned)),
      skipped: [],
      maySkip: ({ error }) => error instanceof UsageError,
      infra: flags.infra,
      usersServers: undefined,
      topologyFile: flags.topologyFile,
    },
    context,
  );
  const { compose, deployment } = prepared;
  const execution = { compose, deployment, signal, pool, onInternalError };
  const idleProcessors = await idleProcessorsDuring(LOAD_SAMPLE_TIME, signal);
  const wasBusy = idleProcessors < Math.min(2, 0.75 * availableParallelism());
  const timed = [];
  for (const candidate of candidates) {
    using line = progress.ofRun(`timing ${candidate.name}`);
    const options = { ...execution, environment: flags.env ?? {}, progress: line };
    const speed = await measureSpeed(candidate.planned.speed, roundTrip, options);
    timed.push({ ...candidate, speed });
  }

  const results = new Map<Cell, RunResult>();
  const jobs = concurrencyOf(flags)(deployment.mode);
  await makeRuns(
    prepared,
    { trials: 1, retries: retriesOf(flags), jobs, earlier: [] },
    { ran: async (result, { cell }) => void results.set(cell, result) },
    context,
  );
  signal.throwIfAborted();
  return { work, roundTrip, wasBusy, trials, locks: timed.map((one) => figuresOf(one, results)) };
};
