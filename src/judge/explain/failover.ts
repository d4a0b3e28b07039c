/** Describes a failover that left a key behind. */

import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import type { Holders } from '../cause/cause.ts';
import { deposingFault, type Failover, onlyNode } from '../cause/failover.ts';
import { grantedOn, type Holder } from '../cause/holder.ts';
import type { Narrator } from './narrator.ts';

export const describeFailover = (
  { first, second, how, earlier, later }: Failover & Holders,
  narrator: Narrator,
): string[] => {
  const { contender, okAt } = later.grant;
  const gave = `gave the lock to ${contender} ${narrator.at(okAt)}`;
  if (how === 'second-stale') {
    return [`${first} had become the primary, but ${second} still acted as one and ${gave}.`];
  }
  if (how === 'first-stale') {
    return [
      `${second} had become the primary before, but ${first} still acted as one. ${second} ${gave}.`,
    ];
  }
  return [
    ...describeKeyLeftBehind(earlier, second, okAt, narrator),
    how === 'promoted'
      ? `${second} became the primary without the key, and ${gave}.`
      : `${second}, without the key, ${gave}.`,
  ];
};

/**
 * Why the holder's key had not reached `successor` by `until`, and what happened to its own
 * primary.
 */
export const describeKeyLeftBehind = (
  holder: Holder,
  successor: string,
  until: Nanos,
  narrator: Narrator,
): string[] => {
  const primary = onlyNode(holder);
  if (primary === undefined || primary === successor) return [];
  return [
    ...describeReplication(primary, successor, holder, until, narrator),
    ...describeDeposal(primary, holder, until, narrator),
  ];
};

const describeReplication = (
  primary: string,
  successor: string,
  holder: Holder,
  until: Nanos,
  { facts, at }: Narrator,
): string[] => {
  const granted = grantedOn(primary, holder);
  const cut = facts.faults.findLast(
    ({ kind, nodes, provedAt, healAt }) =>
      effectsOf(kind).cutsReplication &&
      nodes.includes(primary) &&
      nodes.includes(successor) &&
      provedAt <= granted &&
      healAt > granted,
  );
  if (cut) {
    return [`Replication was cut ${at(cut.injectAt)}, so the key never reached ${successor}.`];
  }
  const observation = facts.run.snapshots
    .within(holder.grant.key, granted, until)
    .findLast((look) => look.nodes[successor] === null);
  return observation ? [`${successor} did not have the key ${at(observation.at)}.`] : [];
};

const describeDeposal = (
  primary: string,
  holder: Holder,
  until: Nanos,
  { facts, at }: Narrator,
): string[] => {
  const fault = deposingFault(primary, holder, until, facts);
  if (!fault) return [];
  const granted = grantedOn(primary, holder);
  // A fault injected before the grant but proved after it acted after the grant, since the node
  // still answered.
  const since = fault.provedAt <= granted ? fault.injectAt : Math.max(fault.injectAt, granted);
  const { silencesNode, demotesPrimary } = effectsOf(fault.kind);
  return [`${primary} ${silencesNode ?? demotesPrimary} ${at(since)}.`];
};
