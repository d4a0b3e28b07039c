/**
 * The interface of all faults, and `defineFault`, which declares one. The README describes the
 * stages that a fault goes through.
 */

import type { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import type { HistoryEvent } from '../model/event.ts';
import type { FaultKind } from '../model/fault-kinds.ts';
import { firstIssue } from '../model/first-issue.ts';
import type { FaultSpec } from '../model/scenario.ts';
import type { FaultLine } from '../model/stored/conductor-lines.ts';
import type { Clock, Millis } from '../model/time.ts';
import type { Ability } from '../model/topology.ts';
import type { ProxyControl } from '../model/trap.ts';
import type { Cluster, Shard } from '../servers/cluster.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import type { ActiveEffects } from './active-effects.ts';

/**
 * Fails an instance's open call to the work address. It returns undefined if there is no open call.
 * - `status` and `reset`: the call takes no effect, and is answered with 500 or has its connection
 *   broken. So are its retries, until the result is disposed of.
 * - `lost-answer`: the call takes effect, and its connection breaks. Retries succeed.
 * - `no-answer`: the call takes effect, and stays open, for an instance that is about to be killed.
 */
export type FailWork = (
  instance: string,
  how: 'status' | 'reset' | 'lost-answer' | 'no-answer',
) => Disposable | undefined;

/**
 * What a fault may use: the servers and contenders of the run, and what the nemesis knows of them.
 */
export interface FaultContext {
  readonly cluster: Cluster;
  readonly contenders: ContenderControl;
  readonly proxy: ProxyControl;
  /** Only for an application that calls the work address. */
  readonly failWork?: FailWork | undefined;
  readonly clock: Clock;
  /** Random numbers from the run's seed. */
  readonly random: () => number;
  /** Aborts when the run is to end. Healing ignores it. */
  readonly signal: AbortSignal;
  /** The contender whose event last triggered a step. */
  readonly holder: string | undefined;
  /** On Redis Cluster, the shard that words such as `primary` mean. */
  readonly shard?: Shard | undefined;
  /** The servers on which the instances have subscribed to a channel. */
  subscribedNodes?(): readonly string[];
  /** The server that the last holder has asked most, or that all instances have if none has held. */
  busiestNode?(): string | undefined;
  /**
   * Nodes that granted the lock to this contender; empty if none did, or the lock does not report
   * them.
   */
  votesOf(contender: string): readonly string[];
  /** The effects of all faults in force, so that faults on one target can be combined. */
  readonly activeEffects: ActiveEffects;
  /**
   * Resolves with the first matching event of the history since the step began to wait for its
   * trigger. The event may be older than the fault, so check its time.
   * @throws InfrastructureError after `limit`
   */
  next(wanted: (event: HistoryEvent) => boolean, limit: Millis): Promise<HistoryEvent>;
}

/**
 * Whether a fault was seen to take effect. If not, the run is inconclusive. `detail` says what was
 * seen.
 */
export interface Proof {
  readonly proved: boolean;
  readonly detail: string;
}

/**
 * What a fault does to its targets. Measurements before the injection belong to `aim`: if that
 * fails, the step is missed. If `inject` fails, the infrastructure has failed, and the run with it.
 */
export interface FaultActions {
  inject(): Promise<void>;
  prove(): Promise<Proof>;
  /** May be called again after a failure. */
  heal(): Promise<void>;
  proveHealed(): Promise<Proof>;
  /** How long `heal` may take, if longer than usual. */
  readonly healLimit?: Millis;
}

/** A fault whose targets have been found, so that it is ready to be injected. */
export interface AimedFault extends FaultActions {
  /** Nodes, links or contenders acted on. */
  readonly targets: readonly string[];
  /** Nodes whose keys it can affect. */
  readonly nodes: readonly string[];
  /** The fault in words: `kill redis-6`. */
  readonly words: string;
  readonly direction?: FaultLine['direction'];
}

/** What a fault requires of the servers and contenders, known before they start. */
export interface FaultNeeds {
  /** Nodes that must have links of their own to other nodes. */
  readonly nodesWithOwnLinks: readonly string[];
  /** Contenders that must have links of their own. */
  readonly contenders: readonly string[] | 'all';
  /** It must be possible to take the contenders' links down (src/servers/links/outage.ts). */
  readonly outages: boolean;
  /**
   * The fault ends, stops or slows server processes, which is only allowed for servers that we
   * started.
   */
  readonly processes: boolean;
  /** The fault works only on servers that store keys, so not on sentinels. */
  readonly keyServers: boolean;
  /** What the servers must be able to do. */
  readonly abilities: readonly Ability[];
  /**
   * The servers must run with native/preload.c, which can step their clocks and slow their disks.
   */
  readonly processControls: boolean;
  /**
   * It must be possible to step the contenders' wall clocks (src/testbed/contender/clock-steps.ts).
   */
  readonly contenderClocks: boolean;
  /** The system must report how often a server's CPU was throttled. */
  readonly throttleCounts: boolean;
}

const NO_NEEDS: FaultNeeds = {
  nodesWithOwnLinks: [],
  contenders: [],
  outages: false,
  processes: false,
  keyServers: false,
  abilities: [],
  processControls: false,
  contenderClocks: false,
  throttleCounts: false,
};

interface FaultDefinition<P> {
  readonly kind: FaultKind;
  /** One sentence for the docs. */
  readonly sentence: string;
  readonly parameters: z.ZodType<P>;
  needs?(parameters: NoInfer<P>): Partial<FaultNeeds>;
  /**
   * Finds the targets of this moment.
   * @throws UsageError if the topology has no such target
   */
  aim(parameters: NoInfer<P>, context: FaultContext): Promise<AimedFault>;
}

export interface CheckedFault {
  readonly kind: FaultKind;
  readonly needs: FaultNeeds;
  aim(context: FaultContext): Promise<AimedFault>;
}

export type AimableFault = Pick<CheckedFault, 'kind' | 'aim'>;

export interface Fault {
  readonly kind: FaultKind;
  readonly sentence: string;
  readonly parameters: z.ZodType;
  /** @throws UsageError naming the wrong parameter. */
  check(spec: FaultSpec): CheckedFault;
}

export const defineFault = <P>({
  kind,
  sentence,
  parameters,
  needs,
  aim,
}: FaultDefinition<P>): Fault => ({
  kind,
  sentence,
  parameters: parameters.describe(sentence),
  check(spec) {
    const parsed = parameters.safeParse(spec);
    if (!parsed.success) {
      throw new UsageError(`fault ${kind}: ${firstIssue(parsed.error, 'parameters')}`);
    }
    return {
      kind,
      needs: { ...NO_NEEDS, ...needs?.(parsed.data) },
      aim: (context) => aim(parsed.data, context),
    };
  },
});
