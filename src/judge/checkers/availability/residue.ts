/**
 * The check `residue`: a lock must not leave its key behind on a server, where it keeps others out.
 *
 * The test reads the lock's key from every server from time to time. For each copy of the key that
 * it sees, key-owners.ts says whose value that is. The check fails if:
 * - the owner had released the lock or was refused, and has had time to clean up;
 * - a contender died while acquiring, and its key lasts much longer than a lease; or
 * - the key has no TTL at the end of the run.
 *
 * Any other key that nobody was ever granted, a "stray", is reported but does not fail the check.
 */

import { type Entry, lastWrite, wasTakenOver } from '../../../history/entries.ts';
import { grantingNodes } from '../../../history/grant.ts';
import type { Grant } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { type EventOf, FOR_EVER } from '../../../model/event.ts';
import { duration, list, plural, span } from '../../../model/phrases.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { CLEANUP_TIME } from '../../../model/tolerances.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';
import { KeyOwners, type ObservedValue } from './key-owners.ts';

/** Servers may prolong a lease, such as after an election, but never to twice its length. */
const MAX_LEASE_FACTOR = 2;

/** The key as it was read from one server. */
interface ObservedCopy extends ObservedValue {
  /**
   * Its remaining time to live: `FOR_EVER` if it has none, and absent if the server does not say.
   */
  readonly pttl?: Millis;
}

interface KeyObservation {
  readonly copies: readonly ObservedCopy[];
  /** When the reading began. */
  readonly from: Nanos;
  readonly line: number;
}

/** A key that was left behind on one server. */
interface LeftKey {
  /** When it was seen. */
  readonly from: Nanos;
  /** Undefined if the check already had as many findings as it keeps. */
  readonly finding: Finding | undefined;
}

export class Residue implements Checker {
  readonly name = 'residue';
  readonly #run: RunState;
  readonly #keyOwners: KeyOwners;
  readonly #findings = new FirstFindings();
  /** Keys that were left behind, by key and value, then by node. */
  readonly #reported = new Map<string, Map<string, LeftKey>>();
  #leftCount = 0;
  /** By key: its latest reading. */
  readonly #lastObserved = new Map<string, KeyObservation>();
  /** This lock keeps its key on purpose while it is free, so there is nothing to check. */
  readonly #staysWhenFree: boolean;
  readonly #ttl: Millis | undefined;
  /**
   * Findings about keys that were never granted, by key and value. They do not count, since a fault
   * may have delayed the query that set them.
   */
  readonly #strays = new Map<string, Finding>();
  /** If the servers have a primary: the node that granted the lock last, or was promoted since. */
  #primaryNodes: readonly string[] = [];

  constructor(run: RunState) {
    this.#run = run;
    this.#keyOwners = new KeyOwners(run);
    this.#ttl = run.begin.ttl;
    this.#staysWhenFree = run.begin.staysWhenFree === true;
  }

  readonly on: Handlers = {
    granted: (grant) => {
      this.#keyOwners.granted(grant);
      this.#withdrawFindings(grant);
      this.#primaryNodes = grantingNodes(grant);
    },
    milestone: ({ what, node }) => {
      if (what === 'promoted' && node !== undefined) this.#primaryNodes = [node];
    },
    'invoke acquire': (event) => this.#keyOwners.acquiring(event),
    'ok acquire': (event) => this.#keyOwners.answered(event),
    'fail acquire': (event) => this.#keyOwners.answered(event),
    'info acquire': (event) => this.#keyOwners.answered(event),
    'invoke release': (event) => this.#keyOwners.releasing(event),
    'ok release': (event) => this.#keyOwners.released(event),
    'fail release': (event) => this.#keyOwners.released(event),
    'info release': (event) => this.#keyOwners.released(event),
    death: (event) => this.#keyOwners.died(event),
    observed: (event, line) => this.#observed(event, line),
  };

  #observed(observed: EventOf<'observed'>, line: number): void {
    // Self-driven programs report no grants and releases, so no key has a known owner.
    if (this.#staysWhenFree || this.#run.subject.isSelfDriven) return;
    const { key, from } = observed;
    const copies = copiesIn(observed);
    this.#keyOwners.observed(observed, copies);
    // Replicas may lag behind, so the primary decides whether the key is free.
    const isFreed =
      this.#run.servers.needs === 'primary' &&
      this.#primaryNodes.some((node) => observed.nodes[node] === null);
    const remainingCopies = isFreed ? [] : copies;
    this.#lastObserved.set(key, { copies: remainingCopies, from, line });
    for (const copy of remainingCopies) {
      if (this.#isReported(key, copy)) continue;
      const text =
        this.#describeIfLeftBehind(key, copy, from) ??
        this.#describeIfLeftByDeadOwner(key, copy, from);
      if (text === undefined) continue;
      const id = idOf(key, copy.value);
      const finding = this.#findings.add(this.#finding(key, line, text));
      const reportedByNode = this.#reported.getOrInsert(id, new Map());
      reportedByNode.set(copy.node, { from, finding });
      this.#leftCount += 1;
    }
    this.#findStrays(observed, remainingCopies, line);
  }

  #isReported(key: string, { node, value }: ObservedValue): boolean {
    return this.#reported.get(idOf(key, value))?.has(node) === true;
  }

  /**
   * Withdraws the findings that this grant disproves. Some locks write the same value for
   * everybody, so a key that looked left behind may have belonged to the attempt that has just
   * succeeded.
   */
  #withdrawFindings({ key, token, invokedAt }: Grant): void {
    const copies = this.#reported.get(idOf(key, token));
    for (const [node, { from, finding }] of copies ?? []) {
      const wasSeenBeforeAttempt = invokedAt > from;
      if (wasSeenBeforeAttempt) continue;
      copies?.delete(node);
      this.#leftCount -= 1;
      if (finding) this.#findings.remove(finding);
    }
  }

  /**
   * The text of a finding, if the key's owner is done with it or has tried to release it, and
   * nothing else explains why it is still there. `from` is the time of the reading.
   */
  #describeIfLeftBehind(
    key: string,
    { node, value, pttl }: ObservedCopy,
    from: Nanos,
  ): string | undefined {
    const done = this.#keyOwners.doneWith(key, value);
    if (!done || from - done.at <= CLEANUP_TIME || !this.#isHealthySince(node, done.since)) {
      return undefined;
    }
    // If the machine starved the proxy, a query may have arrived after its release.
    if (this.#run.pauses.starvedProxy(done.since, from) || this.#lackedLeader(done.at)) {
      return undefined;
    }
    // The release may have an unknown outcome. If the key is still there a whole lease later,
    // something must have renewed it.
    const unconfirmed = this.#keyOwners.unconfirmedReleaseOf(key, value);
    if (unconfirmed) {
      const isRenewed =
        this.#ttl !== undefined &&
        from - unconfirmed.since > millisToNanos(this.#ttl) + CLEANUP_TIME;
      const renewed = isRenewed ? ', and something renews it' : '';
      return `${unconfirmed.contender} was to release ${key} ${span(unconfirmed.since, from)} ago, and has not: its key is still on ${node}${renewed}.`;
    }
    const stays = remainingLifeInWords(pttl);
    return `${key} was still on ${node} ${Math.round((from - done.at) / 1e6)} ms after its owner was done with it, and stays ${stays}: ${this.#keyOwners.ownerInWords(key, value)}.`;
  }

  /**
   * Whether a release may have failed in an election. A consensus cluster such as etcd answers with
   * an error while it elects a leader, and on a busy machine that happens without any fault.
   */
  #lackedLeader(doneAt: Nanos): boolean {
    const { begin, servers, traffic } = this.#run;
    const gotError = (process: string): boolean =>
      traffic
        .lockQueriesOf(process, doneAt - CLEANUP_TIME, doneAt)
        .some(({ reply }) => reply?.error);
    return servers.isReplicatedQuorum && begin.contenders.some(gotError);
  }

  /**
   * Whether no fault since this moment can have kept the key on this node, which would not be the
   * lock's doing. Replicas copy their primary, so there a fault of one node concerns all.
   */
  #isHealthySince(node: string, moment: Nanos): boolean {
    const { faults, servers } = this.#run;
    const recentFaults = faults.all.filter(({ healedAt }) => healedAt >= moment);
    // A consensus cluster deletes nothing while it lacks its majority. `enoughSince` is since when
    // a majority has been free of faults.
    if (servers.isReplicatedQuorum && (servers.enoughSince ?? Number.POSITIVE_INFINITY) > moment) {
      return false;
    }
    if (servers.areIndependent || servers.isReplicatedQuorum) {
      return !recentFaults.some(({ nodes }) => nodes.includes(node));
    }
    // With a primary or a single server, every recent fault counts, except one that hits no server
    // and has not been healed.
    return !recentFaults.some(
      ({ nodes, healedAt }) => nodes.length > 0 || Number.isFinite(healedAt),
    );
  }

  /**
   * The text of a finding, if a contender died while acquiring and its key lasts far beyond one
   * lease.
   */
  #describeIfLeftByDeadOwner(
    key: string,
    { node, value, pttl = 0 }: ObservedCopy,
    from: Nanos,
  ): string | undefined {
    if (this.#ttl === undefined || pttl <= MAX_LEASE_FACTOR * this.#ttl) return undefined;
    const owners = this.#keyOwners.deadOwnersOf(key, value, from - CLEANUP_TIME);
    if (owners.length === 0) return undefined;
    const lease = duration(this.#ttl);
    return `${owners.join(' or ')} died while acquiring ${key}, and left a key on ${node} that stays for another ${duration(pttl)}: a lease is ${lease}.`;
  }

  /** Finds keys that were never granted. Their remaining time to live tells when they were set. */
  #findStrays(
    observed: EventOf<'observed'>,
    copiesLeft: readonly ObservedCopy[],
    line: number,
  ): void {
    const { key, from } = observed;
    for (const value of new Set(copiesLeft.map((copy) => copy.value))) {
      const copies = copiesLeft.filter((copy) => copy.value === value);
      const longestRemaining = Math.max(...copies.map(({ pttl = FOR_EVER }) => pttl));
      // With a lease of 3 s and 1 s remaining, the key was set 2 s ago.
      const age = millisToNanos((this.#ttl ?? 0) - longestRemaining);
      const id = idOf(key, value);
      const hasEndlessCopy = copies.some(({ pttl = FOR_EVER }) => pttl === FOR_EVER);
      if (this.#ttl === undefined || hasEndlessCopy || age <= CLEANUP_TIME) continue;
      if (this.#strays.has(id) || !this.#keyOwners.isOwnerless(observed, value, age)) continue;
      const cause = this.#keyOwners.wasUnanswered(key, from - age)
        ? ': a request that had timed out arrived late'
        : '';
      const text = `${list(copies.map(({ node }) => node))} had a key ${key} for ${duration(nanosToMillis(age))} that nobody was granted${cause}.`;
      this.#strays.set(id, {
        ...this.#finding(key, line, text),
        counts: false,
        why: 'a fault may have held up the request',
      });
    }
  }

  #finding(key: string, line: number, text: string): Finding {
    return { check: this.name, text, key, contenders: [], lines: [line], counts: true };
  }

  /**
   * The keys that had no TTL at their last reading. A key whose owner was done with it only after
   * that reading is left out, since it may be gone by now.
   */
  #neverFreedFindings(): Finding[] {
    // If the run ends with the roll call's experiment, its judged part ends while the contenders
    // are at work, so the last reading does not show the final state.
    if (this.#run.rollCall.isExperimenting) return [];
    // Some waiters take over a key that has not changed for a while, so that it needs no TTL. One
    // such takeover shows that this lock works that way.
    const hasNoTtl = (entry: Entry): boolean => lastWrite(entry, entry.to).ttl === undefined;
    if (this.#run.entries.all.some((entry) => wasTakenOver(entry) && hasNoTtl(entry))) return [];
    return [...this.#lastObserved].flatMap(([key, { copies, from, line }]) =>
      copies
        .filter((copy) => copy.pttl === FOR_EVER && !this.#isReported(key, copy))
        .filter(({ value }) => (this.#keyOwners.doneWith(key, value)?.at ?? from) <= from)
        .map(({ node, value }) =>
          this.#finding(
            key,
            line,
            `${key} on ${node} has no TTL (-1) and is never freed: ${this.#keyOwners.ownerInWords(key, value)}.`,
          ),
        ),
    );
  }

  conclude() {
    const neverFreed = this.#neverFreedFindings();
    for (const finding of neverFreed) this.#findings.add(finding);
    const left = this.#leftCount + neverFreed.length;
    // Stray keys are only reported if no other key was left.
    const strays = left > 0 ? [] : [...this.#strays.values()];
    const wasObserved = this.#lastObserved.size > 0;
    const unlessFailed: CheckVerdict = wasObserved && strays.length === 0 ? 'pass' : 'info';
    const verdict: CheckVerdict = left > 0 ? 'fail' : unlessFailed;
    return {
      name: this.name,
      verdict,
      measured: { what: 'keys left behind', value: this.#summary(left, strays.length) },
      values: { left, withoutTtl: neverFreed.length, strays: strays.length },
      findings: [...this.#findings.all, ...strays],
    } as const;
  }

  #summary(leftCount: number, strayCount: number): string {
    if (this.#staysWhenFree) return 'a free lock keeps its key';
    if (this.#lastObserved.size === 0) return 'not observed';
    if (leftCount > 0) return plural(leftCount, 'key');
    return strayCount > 0 ? `${plural(strayCount, 'key')} never granted` : 'none';
  }
}

const remainingLifeInWords = (pttl: Millis | undefined): string => {
  if (pttl === undefined) return 'until its lease ends';
  return pttl === FOR_EVER ? 'without an expiry' : `for another ${pttl} ms`;
};

const copiesIn = ({ nodes }: EventOf<'observed'>): ObservedCopy[] =>
  Object.entries(nodes).flatMap(([node, reading]) =>
    reading === null || 'error' in reading ? [] : [{ node, ...reading }],
  );

const idOf = (key: string, value: string): string => `${key}\n${value}`;
