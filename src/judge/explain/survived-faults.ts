/**
 * Collects the evidence that a lock survived a fault of its nodes, for the explanation of a passed
 * run. It follows the events of the history, picks a holder whose key was on a node that a fault
 * hit, and counts the failed attempts of other contenders until that holder left.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Grant, LeaseExtension } from '../../history/grant.ts';
import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import type { EventOf } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { list } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from '../checkers/checker.ts';

/**
 * Such as `redis-1 and redis-2 went down`. If this kind of fault keeps a node from answering, its
 * effect `silencesNode` is a phrase such as "went down" or "froze".
 */
export const describeHit = (kind: string, nodes: readonly string[]): string =>
  effectsOf(kind).movesNodeClock
    ? `the clock of ${list(nodes)} jumped`
    : `${list(nodes)} ${effectsOf(kind).silencesNode ?? 'was cut off from the others'}`;

export interface SurvivedFault {
  readonly grant: Grant;
  /** When the first fault was proved to act. */
  readonly since: Nanos;
  /** The nodes that had the holder's key at `since`. */
  readonly nodes: readonly string[];
  /** Nodes by the kind of fault that hit them. */
  readonly hits: Map<string, Set<string>>;
  /**
   * Nodes that no longer protect the holder: a fault keeps them from answering, or they have since
   * granted the lock to another contender.
   */
  readonly lostOn: Set<string>;
  /** Attempts of other contenders until the end of the lease. None was granted. */
  attempts: number;
  /** Attempts that no node answered. */
  unanswered: number;
  /** Attempts that were refused by a node with the holder's key. */
  refused: number;
  readonly refusedBy: Set<string>;
  /**
   * How and when the hold ended; undefined while it lasts, and if only the end of the run ended it.
   */
  ended: { readonly how: 'left' | 'died' | 'was past its lease'; readonly at: Nanos } | undefined;
}

/**
 * Whether the node had an unexpired key of this grant at the time `when`. In a consensus cluster
 * (`isReplicatedQuorum`), what one node has granted or extended holds on all of them.
 */
const hadKey = (
  { answers, extensions, firstLeaseEnd }: Grant,
  node: string,
  when: Nanos,
  isReplicatedQuorum: boolean,
): boolean => {
  // The last extension that is valid on this node. One that the node has missed does not keep its
  // key alive, and is skipped, unless it had ended by `when` anyway.
  const lastExtension = extensions.findLast(
    (extension) => extension.end <= when || isReplicatedQuorum || hasExtended(extension, node),
  );
  if ((lastExtension?.end ?? firstLeaseEnd) <= when) return false;
  return answers.some(
    (answer) => (isReplicatedQuorum || answer.node === node) && answer.said === 'granted',
  );
};

/**
 * A node answers `1` if it has applied the extension. If the lock does not report its nodes'
 * answers, its own result (`confirmed`) stands for all of them.
 */
const hasExtended = ({ answers, confirmed }: LeaseExtension, node: string): boolean =>
  answers.length === 0
    ? confirmed
    : answers.some((answer) => answer.node === node && answer.said === '1');

const newSurvivedFault = (grant: Grant, since: Nanos, { servers }: RunState): SurvivedFault => ({
  grant,
  since,
  nodes: servers.isReplicatedQuorum
    ? servers.nodes
    : grant.answers.flatMap(({ node }) =>
        hadKey(grant, node, since, servers.isReplicatedQuorum) ? node : [],
      ),
  hits: new Map(),
  lostOn: new Set(),
  attempts: 0,
  unanswered: 0,
  refused: 0,
  refusedBy: new Set(),
  ended: undefined,
});

export class SurvivedFaults {
  /**
   * The holder that is being followed, and what it has survived. If its `attempts` stay 0, no rival
   * has tested the lock.
   */
  survived: SurvivedFault | undefined;
  readonly #run: RunState;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    fault: ({ step, phase }) => {
      const fault = this.#run.faults.of(step);
      if (fault && phase === 'proved') this.#noteFault(fault);
    },
    'fail acquire': (event) => this.#countFailedAttempt(event),
    'info acquire': (event) => this.#countFailedAttempt(event),
    closed: (hold) => this.#noteEndOfHold(hold),
  };

  #hadKey(grant: Grant, node: string, when: Nanos): boolean {
    return hadKey(grant, node, when, this.#run.servers.isReplicatedQuorum);
  }

  /**
   * Picks the holder to follow, if there is none yet, and records which nodes the fault has hit.
   */
  #noteFault({ kind, nodes, provedAt }: FaultSpan): void {
    const { silencesNode, movesNodeClock, isolatesPrimary } = effectsOf(kind);
    if (!silencesNode && !movesNodeClock && !isolatesPrimary) return;
    const grants = this.#run.holds.unfinished.flatMap(({ grant }) => grant ?? []);
    const liveGrants = grants.filter(
      ({ releaseInvokedAt, leaseEnd }) => releaseInvokedAt === undefined && leaseEnd > provedAt,
    );
    const holderGrant = liveGrants.find((grant) =>
      nodes.some((node) => this.#hadKey(grant, node, provedAt)),
    );
    // The holder that is being followed is replaced only if its hold has ended without any attempt
    // of a rival.
    const needsHolder = !this.survived || (this.survived.ended && this.survived.attempts === 0);
    if (holderGrant && needsHolder) {
      this.survived = newSurvivedFault(holderGrant, provedAt, this.#run);
    }
    const { survived } = this;
    if (!survived || survived.ended) return;
    survived.hits.set(kind, new Set([...(survived.hits.get(kind) ?? []), ...nodes]));
    if (silencesNode) {
      for (const node of nodes) survived.lostOn.add(node);
    }
  }

  /** Counts an attempt of a rival (`writer`) for the holder's key, during the holder's lease. */
  #countFailedAttempt({ writer, key, at, answers = [] }: EventOf<'fail' | 'info'>): void {
    const { survived } = this;
    if (
      !survived ||
      survived.ended ||
      writer === survived.grant.contender ||
      key !== survived.grant.key ||
      at > survived.grant.leaseEnd
    ) {
      return;
    }
    survived.attempts += 1;
    if (
      answers.length > 0 &&
      !answers.some(({ said }) => said === 'granted' || said === 'refused')
    ) {
      survived.unanswered += 1;
    }
    const { grant, since, lostOn, refusedBy } = survived;
    for (const { node, said, at: when } of answers) {
      if (said === 'granted' && when >= since) lostOn.add(node);
    }
    // Only refusals that the holder's key has caused count. A refusal with a `detail` was a server
    // error.
    const refusals = answers.filter(
      ({ node, said, at: when, detail }) =>
        said === 'refused' &&
        detail === undefined &&
        when >= since &&
        !lostOn.has(node) &&
        this.#hadKey(grant, node, when),
    );
    if (refusals.length > 0) survived.refused += 1;
    for (const { node } of refusals) refusedBy.add(node);
  }

  #noteEndOfHold({ contender, grant, certainAt, endAt, end }: Hold): void {
    if (!this.survived || grant !== this.survived.grant) return;
    const { leaseEnd } = grant;
    if (leaseEnd < certainAt) {
      this.survived.ended = { how: 'was past its lease', at: leaseEnd };
    } else if (end === 'exit') {
      this.survived.ended = { how: 'left', at: certainAt };
    } else if (end === 'death' && !this.#run.killedAtEnd.has(contender)) {
      this.survived.ended = { how: 'died', at: endAt };
    }
  }
}
