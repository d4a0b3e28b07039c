/**
 * Writes the sentences that say how nodes lost a holder's key while its lease was running, such as
 * "redis-1 went down at 1.60 s, and came back without c1's key."
 */

import { grouped } from '../../model/grouped.ts';
import { processOf } from '../../model/incarnation.ts';
import { list } from '../../model/phrases.ts';
import { type Holder, holderOf } from '../cause/holder.ts';
import { type KeyLoss, keyLossOf } from '../cause/key-loss.ts';
import type { Removal } from '../cause/removals.ts';
import type { UnmetLoss } from '../checkers/hold-findings.ts';
import { describeKeyLeftBehind } from './failover.ts';
import { describeDetention, describeGrant } from './holder.ts';
import type { Narrator } from './narrator.ts';

/**
 * Explains a lock that was lost, at the time `at`, although no second holder happened to enter.
 * `without` names the nodes that were seen without the key. If the loss came from a failover
 * (`promoted`), `without` names the new primary.
 */
export const describeLostLock = (
  { hold, grant, leaseEnd, at, without, promoted }: UnmetLoss,
  narrator: Narrator,
): string[] => {
  const holder = holderOf(hold, grant, leaseEnd, narrator.facts);
  const [newPrimary] = without;
  // Only a node that once had the key can have lost it.
  const losses = without
    .filter((node) => holder.nodes.has(node))
    .map((node) => keyLossOf(node, holder, at, narrator.facts));
  // A hold that did not end with an orderly `exit` has no known time of leaving.
  const until =
    hold.end === 'exit'
      ? `before ${hold.contender} left ${narrator.at(hold.certainAt)}`
      : `while ${hold.contender} was inside`;
  return [
    describeGrant(holder, narrator),
    ...describeDetention(holder, at),
    ...(promoted && newPrimary !== undefined
      ? [
          ...describeKeyLeftBehind(holder, newPrimary, at, narrator),
          `${newPrimary} became the primary without the key.`,
        ]
      : describeKeyLosses(losses, holder, narrator)),
    `No other instance entered ${until}, but its lock did not keep them out.`,
  ];
};

/**
 * One or two sentences for each way in which nodes lost the key. A clock is `stepped` by a fault,
 * and `reset` afterwards. A key is `gone` if no fault explains its loss. A loss in a restart
 * `isPresumed` if a query may have removed the key instead.
 */
export const describeKeyLosses = (
  losses: readonly KeyLoss[],
  { grant: { contender } }: Holder,
  narrator: Narrator,
): string[] => {
  const lossesBy = (how: KeyLoss['how']): readonly KeyLoss[] =>
    losses.filter((loss) => loss.how === how);
  const missed = lossesBy('missed');
  const evicted = lossesBy('evicted');
  const gone = lossesBy('gone');
  const restarted = lossesBy('restarted').filter(({ isPresumed }) => !isPresumed);
  const presumed = losses.filter(({ isPresumed }) => isPresumed);
  const unexplained = gone.filter(({ removal }) => !removal);
  const nodesOf = (group: readonly KeyLoss[]): string =>
    narrator.nodes(group.map(({ node }) => node));
  const sentences: string[] = [];
  if (restarted.length > 0) {
    const each = restarted.length === 1 ? '' : ' each';
    sentences.push(
      `${describeNodesByTime(restarted, 'went down', narrator)}, and${each} came back without ${contender}'s key.`,
    );
  }
  if (presumed.length > 0) {
    sentences.push(
      `${describeNodesByTime(presumed, 'went down', narrator)}. Afterwards ${contender}'s key was gone, and the history does not show what removed it.`,
    );
  }
  for (const how of ['stepped', 'reset'] as const) {
    const moved = lossesBy(how);
    if (moved.length > 0) sentences.push(describeMovedClocks(moved, how, contender, narrator));
  }
  if (evicted.length > 0) {
    sentences.push(
      `${describeNodesByTime(evicted, 'ran out of memory', narrator)}, and evicted ${contender}'s key. Only the maxmemory-policy noeviction prevents that.`,
    );
  }
  for (const { node, at } of lossesBy('replaced')) {
    sentences.push(
      `Another server became the primary ${narrator.at(at)}, and ${node} took over its keys before it was the primary again: ${contender}'s was gone.`,
    );
  }
  if (missed.length > 0) {
    sentences.push(`${contender}'s key expired on ${nodesOf(missed)}, which a renewal had missed.`);
  }
  const removals = gone.flatMap(({ removal }) => removal ?? []);
  sentences.push(...describeRemovals(removals, contender, narrator));
  if (unexplained.length > 0) {
    sentences.push(
      `${contender}'s key disappeared from ${nodesOf(unexplained)}. The history does not show why.`,
    );
  }
  return sentences;
};

const describeMovedClocks = (
  losses: readonly KeyLoss[],
  how: 'stepped' | 'reset',
  owner: string,
  narrator: Narrator,
): string => {
  const isSingle = losses.length === 1;
  const clocks = isSingle ? 'The clock of' : 'The clocks of';
  const setRight = isSingle ? 'was set right' : 'were set right';
  const verb = how === 'stepped' ? 'jumped' : setRight;
  return `${clocks} ${describeNodesByTime(losses, verb, narrator)}, and there ${owner}'s lease was over.`;
};

/** Such as `c2 deleted c1's key`. */
const describeRemoval = ({ what, by, wasEphemeral }: Removal, owner: string): string => {
  const key = `${owner}'s key`;
  if (what === 'expired') {
    return wasEphemeral ? `${owner}'s session expired, and its key was removed` : `${key} expired`;
  }
  if (what === 'dropped') return `${key} was evicted or flushed`;
  if (by === undefined) return `${key} was ${what === 'deleted' ? 'removed' : what}`;
  const verb = what === 'overwritten' ? 'overwrote' : what;
  return `${by} ${verb} ${by === processOf(owner) ? 'its own key' : key}`;
};

/** One sentence for all servers on which the key ended in the same way. */
export const describeRemovals = (
  removals: readonly Removal[],
  owner: string,
  narrator: Narrator,
): string[] =>
  [...grouped(removals, (removal) => describeRemoval(removal, owner))].map(
    ([what, alikeRemovals]) => {
      const nodes = alikeRemovals.flatMap(({ node }) => node ?? []);
      return `${what}${nodes.length > 0 ? ` on ${narrator.nodes(nodes)}` : ''} ${narrator.at(Math.min(...alikeRemovals.map(({ at }) => at)))}.`;
    },
  );

/** `redis-1 and redis-2 went down at 1.60 s and redis-3 at 4.62 s`. */
const describeNodesByTime = (
  losses: readonly KeyLoss[],
  verb: string,
  narrator: Narrator,
): string => {
  const nodesByTime = new Map<string, string[]>();
  for (const { node, at } of losses) {
    nodesByTime.getOrInsert(narrator.at(at), []).push(node);
  }
  return list(
    [...nodesByTime].map(
      ([when, names], index) => `${list(names)}${index === 0 ? ` ${verb}` : ''} ${when}`,
    ),
  );
};
