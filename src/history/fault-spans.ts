/**
 * Tracks the faults of a run, so that the judge can ask what may have disturbed a contender at some
 * time.
 *
 * The history has a line for each phase of a fault: `inject` before it acts, `proved` once a check
 * has shown its effect, `heal` before it is undone, and `healed` afterwards. These lines are joined
 * into one span.
 */

import type { EventOf } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { processOf } from '../model/incarnation.ts';
import { isContenderName } from '../model/scenario.ts';
import type { Millis, Nanos } from '../model/time.ts';
import { longestWithin, NEVER } from './time-span.ts';

/** A phase that has not happened has the time `NEVER`. */
export interface FaultSpan {
  /** The name of the scenario's step that injected it. */
  readonly step: string;
  /** `kill`, `cut-replication`, … */
  readonly kind: string;
  /** The fault in words, for reports. */
  readonly words: string;
  /** Nodes whose keys it can affect; none for a fault of a contender. */
  readonly nodes: readonly string[];
  /** The servers, contenders or links that it acts on. A link is named like `c1>redis-2`. */
  readonly targets: readonly string[];
  /** How long it was planned to last, if the scenario says so. */
  readonly meantFor: Millis | undefined;
  /** Only a cut has a direction. */
  readonly direction: EventOf<'fault'>['direction'];
  /** From here on the fault may act. */
  readonly injectAt: Nanos;
  readonly injectLine: number;
  /** From here on the fault certainly acts. */
  provedAt: Nanos;
  /** Until here the fault certainly acts. */
  healAt: Nanos;
  /** From here on it certainly does not act. */
  healedAt: Nanos;
  healedLine: number;
  /** A `proved` or `unproved` line has been read. */
  judged: boolean;
}

/** The `c1` of a link such as `c1>redis-2`. Any other target is returned as it is. */
export const sourceOf = (target: string): string => target.split('>')[0] ?? target;

/**
 * The contenders whose own links the fault hits. Empty if it also hits anything else, such as a
 * server or a shared link.
 */
export const ownersOfLinks = ({ targets }: FaultSpan): readonly string[] => {
  const areOwnLinks = targets.every(
    (target) => target.includes('>') && isContenderName(sourceOf(target)),
  );
  return areOwnLinks ? [...new Set(targets.map(sourceOf))] : [];
};

/** The contender's links, and the links that all contenders share. */
export const linksOf = (contender: string, nodes: readonly string[]): string[] =>
  nodes.flatMap((node) => [`${processOf(contender)}>${node}`, `contenders>${node}`]);

/** The longest time between `from` and `to` in which one of these faults may have acted. */
export const longestOf = (faults: readonly FaultSpan[], from: Nanos, to: Nanos): Nanos =>
  longestWithin(
    faults.map(({ injectAt, healedAt }) => ({ from: injectAt, to: healedAt })),
    from,
    to,
  );

/**
 * Which faults count as disturbing a process. Each value includes the ones before it.
 * - `process`: faults of the process itself, with all of its threads.
 * - `links`: faults of its links to the lock's servers.
 * - `servers`: all faults except those of other contenders and their links.
 */
export type Reach = 'process' | 'links' | 'servers';

export class FaultSpans {
  /** In the order in which they began. */
  readonly all: FaultSpan[] = [];
  readonly #unhealedByStep = new Map<string, FaultSpan>();
  readonly #nodes: readonly string[];

  /** `nodes`: the lock's servers. */
  constructor(nodes: readonly string[] = []) {
    this.#nodes = nodes;
  }

  /** Faults that are not healed yet. If a step has several, the latest. */
  get lasting(): readonly FaultSpan[] {
    return [...this.#unhealedByStep.values()];
  }

  /** The latest fault of this step. */
  of(step: string): FaultSpan | undefined {
    return this.all.findLast((fault) => fault.step === step);
  }

  /** The last time before `until` at which a fault began, ended or was proved. */
  lastChangeBefore(until: Nanos): Nanos {
    return this.all
      .flatMap(({ injectAt, provedAt, healAt, healedAt }) => [injectAt, provedAt, healAt, healedAt])
      .reduce((latest, at) => (at < until ? Math.max(latest, at) : latest), -NEVER);
  }

  /** The faults that may have acted between these lines. */
  between(fromLine: number, toLine: number): readonly FaultSpan[] {
    return this.all.filter(
      ({ injectLine, healedLine }) => injectLine <= toLine && healedLine >= fromLine,
    );
  }

  /**
   * The faults that may have disturbed this contender between `from` and `to`. Faults that hinder
   * none of a holder's queries (`sparesLock`), such as failed work, never count.
   */
  disturbing(
    contender: string,
    reach: Reach,
    from: Nanos = -NEVER,
    to: Nanos = NEVER,
  ): readonly FaultSpan[] {
    const process = processOf(contender);
    const isWithinReach = (target: string): boolean => {
      if (reach === 'servers') {
        const source = sourceOf(target);
        return source === process || !isContenderName(source);
      }
      if (target === process) return true;
      return reach === 'links' && linksOf(process, this.#nodes).includes(target);
    };
    return this.all.filter(
      ({ kind, targets, injectAt, healedAt }) =>
        injectAt <= to &&
        healedAt >= from &&
        targets.some(isWithinReach) &&
        !effectsOf(kind).sparesLock,
    );
  }

  /** The fault that had sent SIGTERM to this process and still lasted at this time, if any. */
  shutdownOf(process: string, at: Nanos): FaultSpan | undefined {
    return this.all.find(
      ({ kind, targets, injectAt, healedAt }) =>
        effectsOf(kind).terminates && targets.includes(process) && injectAt <= at && at <= healedAt,
    );
  }

  /**
   * Whether a fault moved the clock of a server, or of this contender. A time in a key's value then
   * does not say when its lease ended.
   */
  movedClockFor(contender: string, from: Nanos, to: Nanos): boolean {
    return this.disturbing(contender, 'servers', from, to).some(
      ({ kind }) => effectsOf(kind).movesNodeClock || effectsOf(kind).movesContenderClock,
    );
  }

  /** @returns the fault that the line is about; undefined if its `inject` line is unknown */
  see(event: EventOf<'fault'>, line: number): FaultSpan | undefined {
    const { step, phase, at } = event;
    if (phase === 'inject') this.#inject(event, line);
    const fault = this.#unhealedByStep.get(step);
    if (!fault) return undefined;
    if (phase === 'proved' || phase === 'unproved') fault.judged = true;
    if (phase === 'proved') fault.provedAt = at;
    if (phase === 'heal') fault.healAt = at;
    if (phase === 'healed') {
      fault.healedAt = at;
      fault.healedLine = line;
      // The `heal` line may be missing.
      fault.healAt = Math.min(fault.healAt, at);
      this.#unhealedByStep.delete(step);
    }
    return fault;
  }

  #inject(
    { step, fault: kind, detail: words, nodes, targets, at, meantFor, direction }: EventOf<'fault'>,
    line: number,
  ): void {
    const injected = {
      step,
      kind,
      words,
      nodes,
      targets,
      meantFor,
      direction,
      injectAt: at,
      injectLine: line,
      judged: false,
    };
    const fault: FaultSpan = {
      ...injected,
      provedAt: NEVER,
      healAt: NEVER,
      healedAt: NEVER,
      healedLine: NEVER,
    };
    this.all.push(fault);
    this.#unhealedByStep.set(step, fault);
  }
}
