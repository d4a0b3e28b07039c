/** Finds locks that were lost while their lease was running: the deciding servers do not have the holder's key any more. */

import type { Begin, EventOf, ObservedKey } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { processOf } from '../model/life.ts';
import type { Nanos } from '../model/time.ts';
import { CLOCK_ERROR } from '../model/tolerances.ts';
import type { FaultSpan, FaultSpans } from './fault-spans.ts';
import type { Grant, Hold } from './grant.ts';
import { isRedis } from './quorum.ts';
import type { ServerState } from './server-state.ts';

/** A lock that was lost while its holder was in the critical section. */
export interface LostLock {
  readonly hold: Hold;
  readonly grant: Grant;
  /** The end of the observation that showed the loss. */
  readonly at: Nanos;
  /** Deciding servers without its key. */
  readonly without: readonly string[];
  /** The deciding server was promoted after the grant. */
  readonly promoted: boolean;
}

type KeyPresence = 'own' | 'gone' | 'unclear';

interface NodePresence {
  readonly node: string;
  readonly presence: KeyPresence;
}

export class LostLocks {
  readonly #faults: FaultSpans;
  readonly #servers: ServerState;
  /** For each grant: when each node was last seen with the holder's value. */
  readonly #seenOn = new WeakMap<Grant, Map<string, Nanos>>();
  /** Redis restarts without its keys, unless persistence is on. */
  readonly #forgetsOnRestart: boolean;
  /** A token was once seen as the value of a key. Only then does a missing token mean a lost key. */
  #tokensAreValues = false;

  constructor(begin: Begin, faults: FaultSpans, servers: ServerState) {
    this.#faults = faults;
    this.#servers = servers;
    this.#forgetsOnRestart = isRedis(begin);
  }

  /** `open`: the open holds of the key. @returns the newly found losses */
  observed(observation: EventOf<'observed'>, open: readonly Hold[]): readonly LostLock[] {
    return open.flatMap((hold) => {
      const { grant } = hold;
      // An observation that began before the `ok` may have read a node before the key was set there.
      if (!grant || grant.token === '' || grant.lostAt !== undefined || observation.from < grant.okAt) return [];
      const presences = this.#presences(observation, grant);
      const stillHolds = grant.releaseInvokedAt === undefined && observation.at + CLOCK_ERROR < grant.leaseEnd;
      if (!stillHolds || !this.#tokensAreValues || this.#isCausedByHolder(grant, observation)) return [];
      const promoted = this.#promotedSince(grant);
      const without = this.#lacking(presences, promoted, grant);
      if (without.length === 0) return [];
      grant.lostAt = observation.at;
      return [{ hold, grant, at: observation.at, without, promoted: promoted !== undefined }];
    });
  }

  #presences({ nodes, from }: EventOf<'observed'>, grant: Grant): readonly NodePresence[] {
    const seenOn = this.#seenOn.get(grant) ?? new Map<string, Nanos>();
    this.#seenOn.set(grant, seenOn);
    const hadIt = (node: string): boolean => (seenOn.get(node) ?? 0) > this.#restartedAt(node);
    const presences = Object.entries(nodes).map(([node, key]) => ({ node, presence: presenceOf(key, grant.token, hadIt(node)) }));
    for (const { node, presence } of presences) if (presence === 'own') seenOn.set(node, from);
    this.#tokensAreValues ||= seenOn.size > 0;
    return presences;
  }

  /** The deciding servers without the key, if the lock is lost because of that; otherwise none. */
  #lacking(presences: readonly NodePresence[], promoted: string | undefined, grant: Grant): readonly string[] {
    const gone = presences.flatMap(({ node, presence }) => (presence === 'gone' ? [node] : []));
    if (this.#servers.areIndependent) return presences.length - gone.length < Math.ceil(presences.length / 2) ? gone : [];
    if (this.#servers.isReplicatedQuorum) {
      // A node that never had the key may just lag behind.
      const deleted = gone.filter((node) => this.#seenOn.get(grant)?.has(node));
      return !presences.some(({ presence }) => presence === 'own') && deleted.length > presences.length / 2 ? deleted : [];
    }
    // The old primary goes on granting until it learns of the promotion.
    if (promoted !== undefined)
      return presences.some(({ node, presence }) => presence === 'own' && !this.#isApart(node))
        ? []
        : gone.filter((node) => node === promoted);
    // The history does not say which server decides, so that all of them must lack the key.
    return gone.length === presences.length ? gone : [];
  }

  #restartedAt(node: string): Nanos {
    const isRestart = ({ kind, nodes, healedAt }: FaultSpan): boolean =>
      effectsOf(kind).losesKeys === true && nodes.includes(node) && Number.isFinite(healedAt);
    return this.#forgetsOnRestart ? (this.#faults.all.findLast(isRestart)?.healedAt ?? 0) : 0;
  }

  /** The other servers have lost this node. If it was the primary, its grants are void. */
  #isApart(node: string): boolean {
    return this.#faults.lasting.some(({ kind, nodes }) => effectsOf(kind).deposesPrimary && nodes.includes(node));
  }

  #promotedSince({ okAt }: Grant): string | undefined {
    const { promotion, isReplicatedQuorum, areIndependent } = this.#servers;
    return promotion && promotion.at > okAt && !isReplicatedQuorum && !areIndependent ? promotion.node : undefined;
  }

  /** A lock without a ttl ends with its holder's session or connection. The holder caused that, unless a fault had hit a server. */
  #isCausedByHolder({ firstLeaseEnd, isSessionKey, thefts, contender, invokeLine }: Grant, { nodes }: EventOf<'observed'>): boolean {
    if (Number.isFinite(firstLeaseEnd) || thefts.length > 0) return false;
    const targets = this.#faults.all.flatMap((fault) => (fault.healedLine >= invokeLine ? fault.targets : []));
    const holder = processOf(contender);
    const isHolders = (target: string): boolean => [holder, 'contenders'].some((name) => target === name || target.startsWith(`${name}>`));
    return !targets.some((target) => target in nodes) && (isSessionKey || targets.some(isHolders));
  }
}

/** `hadToken`: the node had the holder's value, and has not restarted since. Some locks change that value, so that another one may be the holder's too. */
const presenceOf = (key: ObservedKey, token: string, hadToken: boolean): KeyPresence => {
  if (key === null) return 'gone';
  if ('error' in key) return 'unclear';
  if (key.value === token) return 'own';
  return hadToken ? 'unclear' : 'gone';
};
