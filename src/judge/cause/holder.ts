/**
 * Works out which nodes had a holder's key, and whether they were enough. The nodes come from the
 * answers that the lock reported. If it reports none, they come from the readings of the key.
 */

import { storesOf } from '../../history/entries.ts';
import { linksOf } from '../../history/fault-spans.ts';
import type { Grant } from '../../history/grant.ts';
import { entriesSetByAcquire } from '../../history/granted-entries.ts';
import type { Hold } from '../../history/hold.ts';
import type { KeyReading } from '../../history/key-readings.ts';
import { hasKey, isEmpty } from '../../history/key-readings.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import type { Facts } from './facts.ts';
import { type KeyTest, ownKeyTestOf } from './own-key.ts';

export interface Holder {
  readonly hold: Hold;
  readonly grant: Grant;
  /**
   * The end of the lease. It includes the extensions that had been confirmed by the time of the
   * failure, which is an overlap or a lost lock.
   */
  readonly leaseEnd: Nanos;
  /**
   * Nodes that had its key, with the time of their answer, or of a reading if the lock reports no
   * answers.
   */
  readonly nodes: ReadonlyMap<string, Nanos>;
  /**
   * For a lock such as Redlock, which needs the grants of a majority of nodes:
   * - `enough`: it had a majority, or nothing proves otherwise. All other locks have this value.
   * - `too-few`: it had no majority.
   * - `expired`: it had no majority left, because some of its grants had expired while it waited
   *   for the other nodes.
   */
  readonly votes: 'enough' | 'too-few' | 'expired';
}

export const holderOf = (hold: Hold, grant: Grant, leaseEnd: Nanos, facts: Facts): Holder => {
  const nodes = nodesOf(grant, facts);
  return { hold, grant, leaseEnd, nodes, votes: votesOf(grant, [...nodes.keys()], facts) };
};

const nodesOf = (grant: Grant, { run }: Facts): Map<string, Nanos> => {
  const { key, token, okAt, answers } = grant;
  const granted = answers.filter(({ said }) => said === 'granted');
  if (granted.length > 0) return new Map(granted.map(({ node, at }) => [node, at]));
  const isTokenUnknown = token === '';
  if (isTokenUnknown) return new Map();
  const seenSince = (showsKey: KeyTest): Map<string, Nanos> => {
    const times = new Map<string, Nanos>();
    for (const reading of run.readings.within(key, okAt, NEVER)) {
      for (const node of Object.keys(reading.nodes)) {
        if (showsKey(reading, node) && !times.has(node)) times.set(node, reading.from);
      }
    }
    return times;
  };
  const certain = seenSince(ownKeyTestOf(grant, run));
  // A holder without any node counts as one that never had a key, which needs proof.
  return certain.size > 0 ? certain : seenSince((reading, node) => hasKey(reading, node, token));
};

/** Only recorded answers can prove a minority, since readings may be incomplete. */
const votesOf = (grant: Grant, nodes: readonly string[], facts: Facts): Holder['votes'] => {
  const { areIndependent, grantsNeeded } = facts.run.servers;
  if (!areIndependent || grant.answers.length === 0 || nodes.length >= grantsNeeded) {
    return 'enough';
  }
  // For a program, the test fills in `answers` by reading the servers when the program enters. A
  // key that had gone by then is missing there, so count the recorded entries too.
  const granted = entriesSetByAcquire(grant, facts.run);
  if (storesOf(granted).size >= grantsNeeded) {
    const unexpired = granted.filter(
      ({ ended, to }) => ended?.what !== 'expired' || to > grant.okAt + RECORDING_LAG,
    );
    return storesOf(unexpired).size < grantsNeeded ? 'expired' : 'enough';
  }
  // If every node that has the key answered more than a lease late, the keys on the prompt nodes
  // had expired by then.
  return nodes.every((node) => wasSilentForLease(node, grant, facts)) ? 'expired' : 'too-few';
};

/** Whether a fault kept the acquire waiting for this node for longer than a lease. */
const wasSilentForLease = (
  node: string,
  { contender, askedAt, okAt, start, firstLeaseEnd }: Grant,
  { faults }: Facts,
): boolean => {
  const lease = firstLeaseEnd - start;
  const nodeAndItsLinks = [node, ...linksOf(contender, [node])];
  return faults.some(({ targets, injectAt, healAt }) => {
    const hitsNode = nodeAndItsLinks.some((target) => targets.includes(target));
    const endedDuringAcquire = healAt > askedAt && healAt <= okAt;
    const waited = okAt - Math.max(askedAt, injectAt);
    return hitsNode && endedDuringAcquire && waited > lease;
  });
};

/** When this node granted the lock, at the latest. */
export const grantedOn = (node: string, { nodes, grant }: Holder): Nanos =>
  nodes.get(node) ?? grant.okAt;

/**
 * A reading that found the key on no node during a lease. It reveals a lock that never sets a key.
 */
export const emptyReadingDuringLease = (
  holders: readonly Holder[],
  { run }: Facts,
): KeyReading | undefined =>
  holders
    .flatMap(({ grant: { key, okAt, releaseInvokedAt = NEVER }, leaseEnd }) =>
      run.readings.within(key, okAt, Math.min(leaseEnd, releaseInvokedAt)),
    )
    .find(isEmpty);
