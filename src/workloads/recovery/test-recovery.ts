/**
 * The part of `test` that asks whether each instance works again after a failover. Its runs mostly
 * wait, so they begin as soon as the program is known to work, and go on beside the rest of the test.
 */

import type { ListedFailover } from '../../faults/server-failures/catalogue.ts';
import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { failoverCaseOf, failoverInWords, failoverNameOf } from '../../model/failovers.ts';
import type { UntriedReason } from '../../model/recovery.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type {
  RecoveryFacts,
  StreamedRoutes,
  UntriedFailover,
} from '../../model/stored/recovery-facts.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { streamInWords } from '../../report/answer/recording-in-words.ts';
import { canFollow, readyForAll } from '../../run/conductor/chain/chain.ts';
import { errorOfRun } from '../../run/conductor/outcome.ts';
import type { Workload } from '../../run/workload.ts';
import { appServersOf } from '../../testbed/app-servers.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import type { Recordings } from '../data/learn/recording/recordings.ts';
import { StreamedClient } from '../data/play/stream/recorded/streamed-client.ts';
import type { TrialCost } from '../data/search/plan/cost-of-lost-writes.ts';
import { type StreamedService, streamWorkload } from '../data/search/stages/stream-workload.ts';
import type { DataService } from '../data/service/data-service.ts';
import { Chains, MOST_CHAINS, USUAL_LAP } from './chains.ts';
import { type ChosenFailover, chooseFailovers } from './choose-failovers.ts';
import { FailoverPlayer } from './failover-player.ts';
import { type FirstStart, forecastInWords, otherPartsOf } from './forecast.ts';
import { keepsPlaceWhileWaiting, NO_TIME, outageIn } from './long-outages.ts';
import { type FailoverPlan, type PlannedFailover, planFailovers } from './plan-failovers.ts';
import type { RecoveryHost } from './recovery-host.ts';
import { vanishingKindsOf } from './vanishing-hosts.ts';

interface Start {
  /** No run has shown yet that the program works, or that it has requests for a stream. */
  readonly isUntried?: boolean;
  /** That of the test's other runs, if there were any. */
  readonly deployment?: Deployment;
  /** How long the first of those took to start. */
  readonly startTime?: Millis;
  /** Resolves when the first run is over, with what the trials of lost writes will cost. */
  readonly trialCost?: Promise<TrialCost>;
  /** The runs are planned at once, but start only when this has resolved. */
  readonly after?: Promise<void>;
}

type SeenStart = Pick<FirstStart, 'took' | 'began' | 'isOfFirstRun' | 'trials'>;

export class RecoveryTest implements AsyncDisposable {
  readonly #source: Source;
  readonly #host: RecoveryHost;
  readonly #end = new AbortController();
  readonly #signal: AbortSignal;
  #player: FailoverPlayer | undefined;
  #runs: Promise<void> | undefined;
  /** Undefined unless the program is a web service. */
  #service: StreamedService | undefined;
  /** Plays the long outages that would have kept other runs of the test from a place. */
  #playPostponed: (() => Promise<unknown>) | undefined;

  /** @param signal also aborts at the time limit */
  constructor(source: Source, host: RecoveryHost, signal: AbortSignal) {
    this.#source = source;
    this.#host = host;
    this.#signal = AbortSignal.any([signal, this.#end.signal, host.record.signal]);
    const { options } = host;
    if (whyLeftOut('recovery', options) || options.racesOnly) this.#runs = Promise.resolve();
  }

  /** Also true if the recovery is left out. */
  get hasBegun(): boolean {
    return this.#runs !== undefined;
  }

  /** Starts the runs. Only the first call of `begin` or `leaveOut` counts. */
  begin(workload: Workload, on: TopologyKind, start: Start = {}): void {
    if (this.#runs) return;
    this.#runs = this.#runAll(workload, on, start);
    // `finished` throws the error.
    this.#runs.catch(() => {});
    // A kind that these servers cannot have must end the test now, and not after its other parts.
    this.#failoversOn(on, start.deployment);
  }

  /** Like `begin`, for a web service. It gets a stream of its requests. */
  beginStream(service: DataService, start: Start, recordings?: Recordings): void {
    if (this.#runs) return;
    const client = recordings && this.#clientOf(recordings, start);
    const { options, startTurns } = this.#host;
    // Each dead connection of a pool costs a request, so a slower pace could miss the user's limit.
    const isGentle = startTurns.areCostly === true && options.recoverWithin === undefined;
    const hasWorkedBefore = start.startTime !== undefined;
    this.#service = { ...service, client, isGentle, hasWorkedBefore };
    this.begin(streamWorkload(this.#service), service.on, start);
  }

  /** Records why the failovers that these servers allow are not played. */
  leaveOut(on: TopologyKind, why: string, reason: UntriedReason = 'failed'): void {
    if (!this.#runs) this.#recordPlan(this.#failoversOn(on), { planned: [] }, { why, reason });
    this.#runs ??= Promise.resolve();
  }

  /** Call it when the other parts of the test have ended. */
  async finished(): Promise<void> {
    await this.#runs;
    await this.#playPostponed?.();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort(new Error('the test has ended'));
    await this.#runs?.catch(() => {});
    await this.#player?.[Symbol.asyncDispose]();
  }

  #clientOf(recordings: Recordings, { deployment }: Start): StreamedClient {
    const { record, say } = this.#host;
    const onChoice = (routes: StreamedRoutes): void => {
      record.noteStreamedRoutes(routes);
      for (const sentence of streamInWords(routes)) say(sentence);
    };
    const warnings = new Set<string>();
    const onWarning = (warning: string): void => {
      if (!warnings.has(warning)) say(`Warning: ${warning}`);
      warnings.add(warning);
    };
    // If the test has other runs, the first of them has given the warnings.
    return new StreamedClient(recordings, deployment ? { onChoice } : { onChoice, onWarning });
  }

  #failoversOn(on: TopologyKind, deployment?: Deployment): ChosenFailover[] {
    const { usersServers, options } = this.#host;
    return chooseFailovers(this.#source, on, usersServers(deployment), options);
  }

  #recordPlan(
    all: readonly ListedFailover[],
    plan: Pick<RecoveryFacts, 'planned' | 'vanishing'>,
    whyNone?: Omit<UntriedFailover, 'failover'>,
  ): void {
    const { options, record, display } = this.#host;
    const untried = all.flatMap((listed): UntriedFailover | [] => {
      const failover = failoverNameOf(listed);
      if (!('whyNot' in listed)) return whyNone === undefined ? [] : { failover, ...whyNone };
      return { failover, why: listed.whyNot, reason: listed.reason ?? 'unsupported' };
    });
    const ofAllParts = all.filter((listed) => !('whyNot' in listed)).map(failoverNameOf);
    record.planRecovery({ ...plan, untried, ...(options.shard && { ofAllParts }) });
    if (plan.planned.length === 0) display.leaveOut('recovery');
  }

  #plan(
    workload: Workload,
    on: TopologyKind,
    deployment: Deployment | undefined,
    seed: string,
  ): { planned: PlannedFailover[]; counted: (plan: FailoverPlan) => PlannedFailover } | undefined {
    const { options, display, usersServers } = this.#host;
    const overrides = this.#host.overrides(deployment);
    const all = this.#failoversOn(on, deployment);
    try {
      const addRun = display.planRecovery();
      const plans = planFailovers(all, { workload, on, overrides, seed, options });
      const servers = appServersOf(on, this.#source.data, usersServers(deployment));
      this.#recordPlan(all, {
        planned: plans.map(({ id }) => id),
        vanishing: vanishingKindsOf(servers),
      });
      const counted = (planned: FailoverPlan): PlannedFailover => {
        const usual = USUAL_LAP + (planned.isLong ? outageIn(options) : 0);
        const { recovery } = planned.plan.story;
        const { server = servers.find(({ isDefault }) => isDefault)?.name } = recovery;
        const { product } = servers.find(({ name }) => name === server) ?? {};
        const inWords = failoverInWords({ ...recovery, ...failoverCaseOf(planned.id), product });
        return { ...planned, server, inWords, counted: addRun(planned.plan, usual) };
      };
      return { planned: plans.map(counted), counted };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.#recordPlan(all, { planned: [] }, { why: error.message, reason: 'unsupported' });
      return undefined;
    }
  }

  async #runAll(
    workload: Workload,
    on: TopologyKind,
    { isUntried = false, deployment, startTime, trialCost, after }: Start,
  ): Promise<void> {
    const host = this.#host;
    const { options, startTurns, now } = host;
    const seed = host.seed();
    const { planned = [], counted } = this.#plan(workload, on, deployment, seed) ?? {};
    if (!counted || planned.length === 0) return;
    const plans = planned.map(({ plan }) => plan);
    // The further replicas make each start slower, and a quick application gets no chains.
    const failovers =
      this.#service && startTurns.areCostly !== false
        ? planned.map((one) => ({ ...one, plan: readyForAll(one.plan, plans) }))
        : planned;
    await after;
    const execution = { ...(await host.execution(deployment, isUntried && !deployment)), seed };

    const player: FailoverPlayer = new FailoverPlayer({
      host,
      execution,
      service: this.#service,
      failoverCount: failovers.length,
      playAlone: (failover) => chains.repeatAlone(failover),
      playStandIn(standIn) {
        host.record.addFailover(standIn.id);
        const added = counted(standIn);
        host.say(
          `The test could not judge your program after that freeze, so it also tries what happens if ${added.inWords}.`,
        );
        chains.playAlone(added);
      },
      signal: this.#signal,
    });
    this.#player = player;
    const mayPostpone = keepsPlaceWhileWaiting(options) && !failovers[0]?.isOptional;
    const postponed = failovers.filter(({ isOptional }) => isOptional && mayPostpone);
    if (startTime !== undefined) {
      const first = { took: startTime, isOfFirstRun: true, began: now() };
      void trialCost?.then((trials) => this.#forecast({ ...first, trials }, failovers));
    }
    const chains = new Chains<PlannedFailover>({
      failovers: failovers.filter((one) => !postponed.includes(one)),
      isLong: ({ isLong }) => isLong,
      isRisky: ({ isRisky }) => isRisky,
      isUrgent: ({ isTelling, isRisky }) => isTelling || isRisky,
      serverOf: ({ server }) => server,
      // Only a stream of requests can begin anew after a failover.
      canFollow: ([first], next) =>
        this.#service !== undefined && first !== undefined && canFollow(first.plan, next.plan),
      areStartsCostly: () => startTurns.areCostly === true,
      isUntried,
      play: (chain) => player.play(chain),
      onFirstStart: (took) => {
        // A program without a stream of requests has not been measured yet.
        startTurns.measured({ time: took, busyTime: 0 });
        if (startTime === undefined) this.#forecast({ took, began: now() }, failovers);
      },
      now,
    });
    const unplayed = await chains.playAll();
    if (chains.isUntried) {
      return this.#endAfterFirst(player.firstResult, [...unplayed, ...postponed], !deployment);
    }
    this.#playPostponed = () => {
      for (const failover of postponed) chains.playAlone(failover);
      return chains.playAll();
    };
  }

  #forecast(first: SeenStart, failovers: readonly PlannedFailover[]): void {
    const { options, pool, startTurns, now, timeLimit, say } = this.#host;
    const mostRuns = options.jobs ?? (startTurns.areCostly ? MOST_CHAINS : failovers.length);
    const start = {
      ...first,
      isCostly: startTurns.areCostly,
      setups: pool.setupDump.costs,
      laterStart: pool.setupDump.laterStartAfter(first.took),
      elapsed: now(),
      limit: timeLimit,
      failoverCount: failovers.length,
      riskyCount: failovers.filter(({ isRisky }) => isRisky).length,
      runCount: Math.min(mostRuns, failovers.length),
      outages: { count: failovers.filter(({ isLong }) => isLong).length, time: outageIn(options) },
    };
    const forecast = forecastInWords(start, otherPartsOf(options.only));
    if (forecast !== undefined) say(forecast);
  }

  /** The first run has not got its instances to work, and the others would not either. */
  #endAfterFirst(
    result: RunResult | undefined,
    others: readonly PlannedFailover[],
    isWholeTest: boolean,
  ): void {
    for (const { id } of others.filter(({ isOptional }) => isOptional && !result)) {
      this.#host.record.leaveOutFailover({ failover: id, why: NO_TIME, reason: 'out-of-time' });
    }
    if (!result || this.#signal.aborted) return;
    const { failure, recovery } = result;
    if (failure !== undefined && isWholeTest) throw errorOfRun(result);
    const why = failure ?? recovery?.text ?? '';
    const { commandGuard } = this.#host.pool;
    const afterRefusal = isWholeTest && commandGuard.explaining({ sentence: why, choices: [] });
    if (afterRefusal) throw afterRefusal;
    for (const { id } of others)
      this.#host.record.leaveOutFailover({ failover: id, why, reason: 'failed' });
  }
}
