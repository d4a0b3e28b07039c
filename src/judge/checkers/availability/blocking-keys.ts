/**
 * Works out until when a lock may rightly stay taken although no live holder has it. For example,
 * the key of a killed holder stays until its lease ends, and an election among the servers starts
 * that lease anew. The liveness check asks this before it blames a lock for a time without grants.
 *
 * Every such excuse needs evidence in the history, and lasts only for a limited time.
 */

import type { RunState } from '../../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../../history/time-span.ts';
import { type EventOf, FOR_EVER } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { SERVER_DELAY } from '../../../model/tolerances.ts';
import type { Handlers } from '../checker.ts';

/** Stands for an event that has not occurred, so that any time counted from it is long over. */
const LONG_AGO = Number.NEGATIVE_INFINITY;

export class BlockingKeys {
  readonly #run: RunState;
  /**
   * The times at which the servers may have started every lease and session anew. A consensus
   * cluster does that when it elects a leader.
   */
  readonly #leaseRestarts: Nanos[] = [];
  /** The deaths of contenders, apart from the kills that end the run. */
  readonly #deaths: Nanos[] = [];
  /** The time of the last event of any fault. */
  faultAt: Nanos = LONG_AGO;
  /** The last moment at which a fault may have cut a client off from its session. */
  #orphanedAt: Nanos = LONG_AGO;
  /**
   * What the test last read from the servers: a key that never expires, the key of a session, or
   * neither.
   */
  #observedKey: 'endless' | 'session' | undefined;
  /**
   * The times in which older keys may live on, after a server's clock went back. The last one is
   * endless until a grant, or until a reading of the servers shows their real time to live.
   */
  readonly #prolongations: { readonly from: Nanos; to: Nanos }[] = [];

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    fault: (event) => this.#fault(event),
    observed: (event) => this.#observed(event),
    milestone: ({ what, at }) => {
      if (what === 'promoted' && this.#run.servers.isReplicatedQuorum) this.#leaseRestarts.push(at);
    },
    death: ({ contender, at }) => {
      if (!this.#run.killedAtEnd.has(contender)) this.#deaths.push(at);
    },
    'ok acquire': ({ at }) => {
      const last = this.#prolongations.at(-1);
      if (last) last.to = Math.min(last.to, at);
    },
  };

  #fault({ fault, phase, nodes, at }: EventOf<'fault'>): void {
    const { losesKeys, movesNodeClock } = effectsOf(fault);
    this.faultAt = at;
    const isServerRestart = losesKeys && phase.startsWith('heal');
    // If enough other servers were already running, the clients use those, and the restart cuts no
    // client off.
    const isHarmlessRestart = isServerRestart && (this.#run.servers.enoughSince ?? at) < at;
    if (!isHarmlessRestart) this.#orphanedAt = at;
    const { lock, servers } = this.#run;
    const isSessionReadFromServers = lock.session !== undefined && lock.evidence === 'grants';
    // A server that keeps its sessions over a restart starts their timeouts again, as a new leader
    // does.
    const restartsSessions = losesKeys === true && isSessionReadFromServers;
    const hitsServer = nodes.length > 0;
    if (hitsServer && (servers.isReplicatedQuorum || restartsSessions)) {
      this.#leaseRestarts.push(at);
    }
    // A clock that goes back prolongs every lease. That happens when a step of the clock is healed.
    // In a consensus cluster, every phase of the fault counts.
    if (movesNodeClock && (phase === 'healed' || servers.isReplicatedQuorum)) {
      if (this.#prolongations.at(-1)?.to !== NEVER)
        this.#prolongations.push({ from: at, to: NEVER });
    }
  }

  #observed({ nodes, from, at }: EventOf<'observed'>): void {
    const keys = Object.values(nodes);
    // Servers that do not answer show no change.
    if (keys.every((key) => key !== null && 'error' in key)) return;
    const timesLeft = keys.flatMap((key) => (key !== null && 'value' in key ? [key.pttl] : []));
    // The key of a session has no time to live of its own.
    const isSession = this.#run.lock.lease === undefined && timesLeft.includes(undefined);
    if (timesLeft.includes(FOR_EVER)) this.#observedKey = 'endless';
    else this.#observedKey = isSession ? 'session' : undefined;
    // Only a reading of all servers after the last fault shows how long the keys now last.
    const isComplete = from >= this.faultAt && !keys.some((key) => key !== null && 'error' in key);
    const prolongation = this.#prolongations.at(-1);
    if (prolongation?.to === NEVER && isComplete) {
      prolongation.to = at + millisToNanos(Math.max(0, ...timesLeft.map((left) => left ?? 0)));
    }
  }

  /**
   * The latest end of a key whose owner gave its last sign of life at this time. Each election
   * before that end may have restarted its lease.
   */
  endAfter(lastSign: Nanos): Nanos {
    const { outlivesOwner } = this.#run.lock;
    const endAfterElection = (end: Nanos, election: Nanos): Nanos =>
      election < end ? Math.max(end, election + outlivesOwner + SERVER_DELAY) : end;
    return this.#leaseRestarts.reduce(endAfterElection, lastSign + outlivesOwner);
  }

  /** The times in which the key of a dead contender, or one that a clock step prolonged, may last. */
  get times(): TimeSpan[] {
    return [
      ...this.#deaths.map((from) => ({ from, to: this.endAfter(from) })),
      ...this.#prolongations,
    ];
  }

  /**
   * Why a key may still have blocked the lock at this time; undefined if none can. A key that never
   * expires has no excuse.
   */
  excuseAt(at: Nanos): string | undefined {
    if (this.#observedKey === 'endless') return undefined;
    if (at < this.endAfter(this.#deaths.at(-1) ?? LONG_AGO)) {
      return 'an instance that died may have left its key until then';
    }
    const mayBeOrphaned = this.#observedKey === 'session' && at < this.endAfter(this.#orphanedAt);
    return mayBeOrphaned
      ? 'a session that a fault had orphaned may have kept the lock until then. In a scenario file, raise `recovery.within`'
      : undefined;
  }
}
