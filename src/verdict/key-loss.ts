/** Finds out why a node lost a holder's key during its lease. */
import type { FaultSpan } from '../history/fault-spans.ts';
import { leaseEndWith } from '../history/holds.ts';
import type { Removal } from '../model/event.ts';
import { list } from '../model/phrases.ts';
import type { Nanos } from '../model/time.ts';
import { type Facts, type Holder, hasKey, type Suspect } from './facts.ts';

/**
 * `restarted`: the node restarted without the key. `stepped`, `reset`: the key expired because a fault moved the node's wall clock, or moved it back.
 * `replaced`: meanwhile another server was the primary, and this one took over its keys.
 * `gone`: no fault explains the loss, and no contender's request is recorded as its cause.
 */
interface KeyLoss {
  readonly node: string;
  readonly how: 'restarted' | 'stepped' | 'reset' | 'replaced' | 'gone';
  readonly at: Nanos;
  /** Contenders that may have removed a key that is `gone`. */
  readonly suspects: readonly Suspect[];
  /** How it was removed, according to the server's own counters. */
  readonly removal?: Removal | undefined;
}

/** Call it for a node that granted the lock to both holders. */
export const keyLossOf = (node: string, earlier: Holder, later: Holder, facts: Facts): KeyLoss =>
  keyLossBefore(later.nodes.get(node) ?? later.grant.okAt, node, earlier, facts);

/** Call it for a node that had the key once, and had lost it at `until`. */
export const keyLossBefore = (until: Nanos, node: string, earlier: Holder, facts: Facts): KeyLoss => {
  const hadIt = lastSeen(node, earlier, until, facts);
  // The first event after the last observation of the key removed it.
  const [first] = facts.faults
    .filter(({ nodes }) => nodes.includes(node))
    .flatMap((fault) => removalEventsOf(fault).filter(({ from, to }) => from < until && to > hadIt))
    .map(({ how, reportedAt }) => ({ how, at: Math.max(reportedAt, hadIt) }))
    .toSorted((one, other) => one.at - other.at);
  if (first) return { node, ...first, suspects: [] };
  const replaced = replacedAt(node, hadIt, until, facts);
  if (replaced !== undefined) return { node, how: 'replaced', at: replaced, suspects: [] };
  const removal = removalOf(node, earlier, hadIt, facts) ?? (leaseEndOn(node, earlier, until) <= until ? 'expired' : undefined);
  return { node, how: 'gone', at: hadIt, suspects: facts.suspectsBetween(hadIt, until), removal };
};

/** The end of the lease on a node that an extension has missed; otherwise `Infinity`. */
const leaseEndOn = (node: string, { grant: { extensions, firstLeaseEnd } }: Holder, moment: Nanos): Nanos => {
  const applied = extensions.filter(({ answers }) => answers.every((answer) => answer.node !== node || answer.said === '1'));
  return applied.length < extensions.length ? leaseEndWith(applied, moment, firstLeaseEnd) : Number.POSITIVE_INFINITY;
};

/** When another server became the primary, if this one did so again before `until`. */
const replacedAt = (node: string, from: Nanos, until: Nanos, { promotions }: Facts): Nanos | undefined => {
  const back = promotions.findLast((one) => one.node === node && one.at > from && one.at <= until);
  return back && promotions.findLast((one) => one.node !== node && one.at > from && one.at < back.at)?.at;
};

/** The first observation without the key says how it was removed. */
const removalOf = (node: string, { grant }: Holder, hadIt: Nanos, { observations }: Facts): Removal | undefined => {
  const [last, next] = observations.all.filter(({ key, from, nodes }) => key === grant.key && from >= hadIt && node in nodes);
  return last && hasKey(last, node, grant.token) ? next?.removed?.[node] : undefined;
};

/** An event that may have removed the key at some time between `from` and `to`. */
interface RemovalEvent {
  readonly how: KeyLoss['how'];
  readonly from: Nanos;
  readonly to: Nanos;
  /** The time to report. */
  readonly reportedAt: Nanos;
}

const removalEventsOf = ({ kind, injectAt, provedAt, healAt, healedAt }: FaultSpan): readonly RemovalEvent[] => {
  // A node that still answers has not been killed yet. A killed node answers again only after its restart.
  if (kind === 'kill') return [{ how: 'restarted', from: healAt, to: healAt, reportedAt: injectAt }];
  if (kind !== 'step-clock') return [];
  return [
    { how: 'stepped', from: injectAt, to: provedAt, reportedAt: injectAt },
    { how: 'reset', from: healAt, to: healedAt, reportedAt: healAt },
  ];
};

/** The last time before `until` at which the node certainly had the key. */
const lastSeen = (node: string, { grant, nodes }: Holder, until: Nanos, { observations }: Facts): Nanos =>
  observations.all.reduce(
    (latest, observed) =>
      observed.key === grant.key && observed.at < until && hasKey(observed, node, grant.token) ? Math.max(latest, observed.from) : latest,
    nodes.get(node) ?? grant.okAt,
  );

/** One or two sentences for each kind of loss. */
export const keyLossesInWords = (losses: readonly KeyLoss[], { grant: { contender } }: Holder, facts: Facts): string[] => {
  const lossesBy = (how: KeyLoss['how']): readonly KeyLoss[] => losses.filter((loss) => loss.how === how);
  const [restarted, gone] = [lossesBy('restarted'), lossesBy('gone')];
  const each = (nodes: readonly KeyLoss[]): string => (nodes.length === 1 ? '' : ' each');
  return [
    ...(restarted.length > 0
      ? [`${whenEach(restarted, 'went down', facts)}, and${each(restarted)} came back without ${contender}'s key.`]
      : []),
    ...(['stepped', 'reset'] as const).flatMap((how) => {
      const moved = lossesBy(how);
      const deed = how === 'stepped' ? 'jumped' : moved.length === 1 ? 'was set right' : 'were set right';
      const clock = moved.length === 1 ? 'The clock of' : 'The clocks of';
      return moved.length === 0 ? [] : [`${clock} ${whenEach(moved, deed, facts)}, and there ${contender}'s lease was over.`];
    }),
    ...lossesBy('replaced').map(
      ({ node, at }) =>
        `Another server became the primary ${facts.at(at)}, and ${node} took over its keys before it was the primary again: ${contender}'s was gone.`,
    ),
    ...[...new Set(gone.map(({ removal }) => removal))].flatMap((way) =>
      removedInWords(
        way,
        gone.filter(({ removal }) => removal === way),
        contender,
        facts,
      ),
    ),
  ];
};

const removedInWords = (removal: Removal | undefined, gone: readonly KeyLoss[], contender: string, facts: Facts): string[] => {
  const nodes = facts.nodesInWords(gone.map(({ node }) => node));
  switch (removal) {
    case 'expired':
      return [`${contender}'s key expired on ${nodes}, though its lease was to run on.`];
    case 'evicted':
      return [`${contender}'s key was evicted from ${nodes}: the server was out of memory, and its policy lets it drop keys.`];
    case 'flushed':
      return [`A FLUSHALL or FLUSHDB emptied ${nodes}, and ${contender}'s key was gone.`];
    case 'overwritten':
      return [`${contender}'s key on ${nodes} was overwritten, though nobody had released it.`];
    case 'deleted':
      return [`${contender}'s key was deleted from ${nodes}. ${culprits(gone)}`];
    default:
      return [`${contender}'s key disappeared from ${nodes}. ${culprits(gone)}`];
  }
};

/** `redis-1 and redis-2 went down at 1.60 s and redis-3 at 4.62 s`. */
const whenEach = (losses: readonly KeyLoss[], deed: string, facts: Facts): string => {
  const nodes = new Map<string, string[]>();
  for (const { node, at } of losses) nodes.set(facts.at(at), [...(nodes.get(facts.at(at)) ?? []), node]);
  return list([...nodes].map(([when, names], index) => `${list(names)}${index === 0 ? ` ${deed}` : ''} ${when}`));
};

/** The most likely first. Failed attempts happen all the time. */
const DEEDS: readonly Suspect['deed'][] = ['released the lock', 'tried to release the lock', 'undid a failed attempt'];

const culprits = (gone: readonly KeyLoss[]): string => {
  const suspects = gone.flatMap(({ suspects: some }) => some);
  const [first, ...others] = DEEDS.flatMap((deed) => {
    const names = new Set(suspects.flatMap((suspect) => (suspect.deed === deed ? suspect.who : [])));
    return names.size > 0 ? `${list([...names].toSorted())} ${deed}` : [];
  });
  if (first === undefined) return 'No fault removed it, and no contender says that it did.';
  return [`${first} at that time, and may have deleted it.`, ...others.map((other) => `${other} then, too.`)].join(' ');
};
