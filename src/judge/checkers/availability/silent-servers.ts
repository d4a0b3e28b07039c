/**
 * Excuses a time without grants if servers that had no fault did not answer in time. Then either
 * the machine was too slow or the lock's timeout is too short. The history cannot tell which, so
 * the liveness check does not count that time against the lock.
 *
 * A built-in lock reports its timeouts. A user's lock shows a timeout only at the proxy, as a
 * connection that closes before its reply.
 */

import { awaitsHandshake } from '../../../history/ignored-handshake.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';
import type { Handlers } from '../checker.ts';

const SILENCE =
  "most attempts were not answered in time, by servers without a fault. Raise the lock's timeout";
const NO_HANDSHAKE =
  'the server accepted the connections of all instances, and never answered them. Run it again';
const STARVATION = 'this machine was too busy to pass the requests on in time';

/** The end of an attempt or a query, and whether it ended by a timeout. */
interface Sample {
  readonly at: Nanos;
  readonly dueToSilence: boolean;
}

const wereMostSilent = (samples: readonly Sample[], from: Nanos, to: Nanos): boolean => {
  const within = samples.filter(({ at }) => at >= from && at <= to);
  return 2 * within.filter(({ dueToSilence }) => dueToSilence).length > within.length;
};

export class SilentServers {
  readonly #run: RunState;
  /**
   * Failed attempts at the lock, as the lock reported them. One attempt may ask several servers.
   */
  readonly #attempts: Sample[] = [];
  /** Single queries to a server, as the proxy saw them. */
  readonly #queries: Sample[] = [];
  /** By connection: when its unanswered query was sent. */
  readonly #pending = new Map<number, Nanos>();
  /** By contender and node: when the last reply passed the proxy. */
  readonly #heardAt = new Map<string, Nanos>();

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    'fail acquire': (event) => this.#noteFailedAttempt(event),
    'info acquire': (event) => this.#noteFailedAttempt(event),
    request: (event) => {
      // A query that listens, such as SUBSCRIBE or a blocking read, is not due a prompt reply.
      if (!event.listens) this.#pending.set(event.connection, event.at);
    },
    reply: (event) => {
      this.#heardAt.set(`${event.by} ${event.node}`, event.at);
      this.#settled(event);
    },
    connection: (event) => {
      if (event.state === 'closed') this.#settled(event);
    },
  };

  /** Silence explains a failed attempt if too few servers answered to grant the lock. */
  #noteFailedAttempt({ writer, at, answers = [] }: EventOf<'fail' | 'info'>): void {
    const { faults, servers } = this.#run;
    // A timeout is no excuse on a node that a fault has hit since its last reply to this contender
    // (`writer`). The fault may have broken the connection, which the lock must restore by itself.
    const wasHit = (node: string): boolean =>
      faults.all.some(
        (fault) =>
          servers.hitBy(fault).includes(node) &&
          fault.healedAt > (this.#heardAt.get(`${writer} ${node}`) ?? 0),
      );
    const silent = answers.filter(({ node, said }) => said === 'timeout' && !wasHit(node));
    this.#attempts.push({
      at,
      dueToSilence: silent.length > 0 && answers.length - silent.length < servers.grantsNeeded,
    });
  }

  /**
   * A query got its reply, or was abandoned because its connection closed. An abandoned query is no
   * sample if a fault of its server explains it.
   */
  #settled(event: EventOf<'reply' | 'connection'>): void {
    const { faults, servers } = this.#run;
    const sentAt = this.#pending.get(event.connection);
    if (sentAt === undefined) return;
    this.#pending.delete(event.connection);
    const isAbandoned = event.type === 'connection';
    if (
      isAbandoned &&
      faults.all.some(
        (fault) => fault.healedAt >= sentAt && servers.hitBy(fault).includes(event.node),
      )
    ) {
      return;
    }
    this.#queries.push({ at: event.at, dueToSilence: isAbandoned });
  }

  /**
   * Why missing grants between `from` and `to` do not count. Undefined if the servers were
   * answering.
   */
  excuse(from: Nanos, to: Nanos): string | undefined {
    // If the proxy itself got too little CPU time, every query was delayed.
    if (this.#run.pauses.starvedProxy(from, to)) return STARVATION;
    const { contenders } = this.#run.begin;
    // A ZooKeeper that is starting may accept a connection, and neither answer nor close it.
    if (
      contenders.length > 0 &&
      contenders.every((name) => awaitsHandshake(processOf(name), from, to, this.#run))
    ) {
      return NO_HANDSHAKE;
    }
    // A lock that hangs after one timeout has no excuse, so its queries must have timed out in both
    // halves of this time.
    const halfway = (from + to) / 2;
    const keptTimingOut =
      wereMostSilent(this.#queries, from, halfway) && wereMostSilent(this.#queries, halfway, to);
    return keptTimingOut || wereMostSilent(this.#attempts, from, to) ? SILENCE : undefined;
  }
}
