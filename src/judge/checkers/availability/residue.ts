/** Liveness: no key stays after its owner is done with it, and no key is left without a TTL. */

import { grantingNodes } from '../../../history/grant.ts';
import type { Grant } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { type EventOf, FOR_EVER } from '../../../model/event.ts';
import { duration, list, plural, span } from '../../../model/phrases.ts';
import { type Millis, millis, type Nanos, nanos } from '../../../model/time.ts';
import { CLEANUP_TIME } from '../../../model/tolerances.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';
import { KeyOwners, type ObservedValue } from './key-owners.ts';

/** Servers may prolong a lease, such as after an election, but never to twice its length. */
const MOST_PROLONGED = 2;

interface KeyObservation {
  readonly copies: readonly ObservedCopy[];
  readonly from: Nanos;
  readonly line: number;
}

interface LeftKey {
  /** When it was seen. */
  readonly from: Nanos;
  /** Only of the first ones. */
  readonly finding: Finding | undefined;
}

export class Residue implements Checker {
  readonly name = 'residue';
  readonly #run: RunState;
  readonly #keyOwners: KeyOwners;
  readonly #findings = new FirstFindings();
  /** Keys that were left behind, by key and value, then by node. */
  readonly #reported = new Map<string, Map<string, LeftKey>>();
  #left = 0;
  readonly #lastObserved = new Map<string, KeyObservation>();
  readonly #staysWhenFree: boolean;
  readonly #ttl: Millis | undefined;
  /**
   * Findings about keys that were never granted, by key and value. They do not count, since a fault
   * may have delayed the request that set them.
   */
  readonly #strays = new Map<string, Finding>();
  /** With a primary: the node that granted the lock last, or was promoted since. */
  #primary: readonly string[] = [];

  constructor(run: RunState) {
    this.#run = run;
    this.#keyOwners = new KeyOwners(run);
    this.#ttl = run.begin.ttl;
    this.#staysWhenFree = run.begin.staysWhenFree === true;
  }

  readonly on: Handlers = {
    granted: (grant) => {
      this.#keyOwners.granted(grant);
      this.#takeBack(grant);
      this.#primary = grantingNodes(grant);
    },
    milestone: ({ what, node }) => {
      if (what === 'promoted' && node !== undefined) this.#primary = [node];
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
    if (this.#staysWhenFree || this.#run.lock.evidence === 'self-driven') return;
    const { key, from } = observed;
    const copies = copiesIn(observed);
    this.#keyOwners.observed(observed, copies);
    // Replicas may lag behind, so that the primary decides whether the key is free.
    const isFreed =
      this.#run.servers.needs === 'primary' &&
      this.#primary.some((node) => observed.nodes[node] === null);
    const left = isFreed ? [] : copies;
    this.#lastObserved.set(key, { copies: left, from, line });
    for (const copy of left) {
      const text = this.#isReported(key, copy)
        ? undefined
        : (this.#leftBehind(key, copy, from) ?? this.#leftByTheDead(key, copy, from));
      if (text === undefined) continue;
      const id = idOf(key, copy.value);
      const copies = this.#reported.get(id) ?? new Map<string, LeftKey>();
      this.#reported.set(
        id,
        copies.set(copy.node, {
          from,
          finding: this.#findings.add(this.#finding(key, line, text)),
        }),
      );
      this.#left += 1;
    }
    this.#findStrays(observed, left, line);
  }

  #isReported(key: string, { node, value }: ObservedValue): boolean {
    return this.#reported.get(idOf(key, value))?.has(node) === true;
  }

  /**
   * Some locks write the same value for everybody. Then the key may have been that of an attempt in
   * progress, as its grant shows.
   */
  #takeBack({ key, token, invokedAt }: Grant): void {
    const copies = this.#reported.get(idOf(key, token));
    for (const [node, { from, finding }] of copies ?? []) {
      if (invokedAt > from) continue;
      copies?.delete(node);
      this.#left -= 1;
      if (finding) this.#findings.remove(finding);
    }
  }

  /** A key whose owner is done with it, or has tried to release it. */
  #leftBehind(key: string, { node, value, pttl }: ObservedCopy, from: Nanos): string | undefined {
    const done = this.#keyOwners.doneWith(key, value);
    if (!done || from - done.at <= CLEANUP_TIME || !this.#isHealthySince(node, done.since)) {
      return undefined;
    }
    // A request that timed out in the tap may have arrived after its release.
    if (this.#run.pauses.starvedTap(done.since, from) || this.#lackedLeader(done.at)) {
      return undefined;
    }
    const unconfirmed = this.#keyOwners.unconfirmedReleaseOf(key, value);
    if (unconfirmed) {
      const isRenewed =
        this.#ttl !== undefined && from - unconfirmed.since > nanos(this.#ttl) + CLEANUP_TIME;
      const renewed = isRenewed ? ', and something renews it' : '';
      return `${unconfirmed.contender} was to release ${key} ${span(unconfirmed.since, from)} ago, and has not: its key is still on ${node}${renewed}.`;
    }
    const stays =
      pttl === undefined
        ? 'until its lease ends'
        : pttl === FOR_EVER
          ? 'for ever'
          : `for another ${pttl} ms`;
    return `${key} was still on ${node} ${Math.round((from - done.at) / 1e6)} ms after its owner was done with it, and stays ${stays}: ${this.#keyOwners.ownerInWords(key, value)}.`;
  }

  /**
   * Servers that decide together answer a release with an error while they elect a leader. On a
   * busy machine that needs no fault.
   */
  #lackedLeader(doneAt: Nanos): boolean {
    const { begin, servers, traffic } = this.#run;
    const gotError = (process: string): boolean =>
      traffic
        .lockRequestsOf(process, doneAt - CLEANUP_TIME, doneAt)
        .some(({ reply }) => reply?.error);
    return servers.isReplicatedQuorum && begin.contenders.some(gotError);
  }

  /**
   * A key that a node kept because of a fault is not the lock's residue. Replicas copy a primary,
   * so there a fault of one node concerns all.
   */
  #isHealthySince(node: string, moment: Nanos): boolean {
    const { faults, servers } = this.#run;
    const since = faults.all.filter(({ healedAt }) => healedAt >= moment);
    // Servers that decide together delete nothing without their majority.
    if (servers.isReplicatedQuorum && (servers.enoughSince ?? Number.POSITIVE_INFINITY) > moment) {
      return false;
    }
    if (servers.areIndependent || servers.isReplicatedQuorum) {
      return !since.some(({ nodes }) => nodes.includes(node));
    }
    return !since.some(({ nodes, healedAt }) => nodes.length > 0 || Number.isFinite(healedAt));
  }

  /** A dead contender's key may stay for one lease, and no longer. */
  #leftByTheDead(
    key: string,
    { node, value, pttl = 0 }: ObservedCopy,
    from: Nanos,
  ): string | undefined {
    if (this.#ttl === undefined || pttl <= MOST_PROLONGED * this.#ttl) return undefined;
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
      const age = nanos((this.#ttl ?? 0) - Math.max(...copies.map(({ pttl = FOR_EVER }) => pttl)));
      const id = idOf(key, value);
      if (
        this.#ttl === undefined ||
        copies.some(({ pttl = FOR_EVER }) => pttl === FOR_EVER) ||
        age <= CLEANUP_TIME
      ) {
        continue;
      }
      if (this.#strays.has(id) || !this.#keyOwners.isOwnerless(observed, value, age)) continue;
      const cause = this.#keyOwners.wasUnanswered(key, from - age)
        ? ': a request that had timed out arrived late'
        : '';
      const text = `${list(copies.map(({ node }) => node))} had a key ${key} for ${duration(millis(age))} that nobody was granted${cause}.`;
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
   * Leaves out keys whose owner was done with them after the last observation, since they may be
   * gone by now.
   */
  #neverFreed(): Finding[] {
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
    const neverFreed = this.#neverFreed();
    for (const finding of neverFreed) this.#findings.add(finding);
    const left = this.#left + neverFreed.length;
    // Stray keys are only reported if no other key was left.
    const strays = left > 0 ? [] : [...this.#strays.values()];
    const verdict: CheckVerdict =
      left > 0 ? 'fail' : this.#lastObserved.size > 0 && strays.length === 0 ? 'pass' : 'info';
    return {
      name: this.name,
      verdict,
      measured: {
        what: 'keys left behind',
        value: this.#staysWhenFree
          ? 'a free lock keeps its key'
          : this.#lastObserved.size > 0
            ? leftInWords(left, strays.length)
            : 'not observed',
      },
      values: { left, withoutTtl: neverFreed.length, strays: strays.length },
      findings: [...this.#findings.all, ...strays],
    } as const;
  }
}

const leftInWords = (left: number, strays: number): string =>
  left > 0 ? plural(left, 'key') : strays > 0 ? `${plural(strays, 'key')} never granted` : 'none';

interface ObservedCopy extends ObservedValue {
  readonly pttl?: Millis;
}

const copiesIn = ({ nodes }: EventOf<'observed'>): ObservedCopy[] =>
  Object.entries(nodes).flatMap(([node, look]) =>
    look === null || 'error' in look ? [] : [{ node, ...look }],
  );

const idOf = (key: string, value: string): string => `${key}\n${value}`;
