/** Concludes from a comparison which locks and leases fit which purpose. */

import { grouped } from '../../model/grouped.ts';
import { anyOf } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import { type Comparison, type Holders, LOSSES, type LockFigures } from './figures.ts';
import { timeInWords, waitInWords } from './table.ts';

export interface Choices {
  /** Says what the entries have in common, or that there is none. */
  readonly lead: string;
  readonly locks: readonly string[];
}

/**
 * A lock that a dead holder blocks for good suits no purpose. A lease with which a bug has shown is
 * named only if the bug leaves no other choice.
 */
const suitableLeasesOf = ({ leases, bugs }: LockFigures) => {
  const working = leases
    .filter(({ work, holderDies }) => work.kind === 'one' && holderDies.kind !== 'stuck')
    .map(({ lease }) => lease);
  const withoutBug = working.filter((lease) => bugs.every((bug) => bug.lease !== lease));
  return withoutBug.length > 0 ? withoutBug : working;
};

const withLeases = (lock: LockFigures): string => {
  const leases = suitableLeasesOf(lock).flatMap((lease) =>
    lease === undefined ? [] : timeInWords(lease),
  );
  const lease = leases.length > 0 ? `, with a lease of ${anyOf(leases)}` : '';
  return `${lock.name} (${waitInWords(lock.speed.medianWait)})${lease}`;
};

const warningOn = ({ leases, bugs }: LockFigures): string => {
  if (bugs.length > 0) return ', although it has a bug';
  const isStuck = leases.some((figures) => LOSSES.some((loss) => figures[loss].kind === 'stuck'));
  return isStuck ? ', although it stayed unusable after a fault' : '';
};

const leavesDataRight = (holders: Holders): boolean =>
  holders.kind === 'one' || (holders.kind === 'two' && holders.data === 'protected');

/**
 * A failover that loses the lock loses the latest writes too, so a run that has kept them was lucky.
 * Servers without a failover must survive their restart.
 */
const protectsData = ({ failover, restart, pause, bugs }: LockFigures): boolean => {
  const survivesServers =
    failover.kind === 'one'
      ? restart.kind === 'untested' || leavesDataRight(restart)
      : failover.kind === 'untested' && leavesDataRight(restart);
  return survivesServers && leavesDataRight(pause) && bugs.length === 0;
};

const bugsInWords = ({ name, bugs }: LockFigures): string[] =>
  [...grouped(bugs, ({ title }) => title)].map(([title, alike]) => {
    const leases = alike.flatMap(({ lease }) => (lease === undefined ? [] : timeInWords(lease)));
    const when = leases.length > 0 ? `, with a lease of ${anyOf(leases)}` : '';
    return `${name}${when}: ${title}. The proof: \`npx redlock-chaos report ${shellWords([alike[0].folder])}\``;
  });

/** The bugs that the runs have proved. The choices leave out what these have spoiled. */
export const bugListOf = ({ locks }: Comparison): Choices[] => {
  const bugs = locks.flatMap(bugsInWords);
  return bugs.length > 0 ? [{ lead: 'The runs have also proved bugs.', locks: bugs }] : [];
};

/** For a lock that only saves work, and for one that protects data. */
export const choicesOf = ({ locks, work }: Comparison): Choices[] => {
  const savers = locks
    .filter((lock) => suitableLeasesOf(lock).length > 0)
    .toSorted((one, other) => one.speed.medianWait - other.speed.medianWait);
  const protectors = savers.filter(protectsData);
  const duringWork = `during ${timeInWords(work)} of work`;
  const forSaving =
    savers.length > 0
      ? `These have one holder ${duringWork}, the quickest first. The shortest lease frees a dead holder's lock soonest.`
      : `But none of these was seen both to keep one holder ${duringWork}, and to outlive a dead one. Give the lock a lease, and renew it or make it longer than the work.`;
  const forProtecting =
    protectors.length > 0
      ? 'These kept it correct under each fault that was tested.'
      : 'None of these locks was seen to ensure that. Use a fencing token from etcd, or lock the row in the transaction that changes it.';
  const renewal = savers.flatMap(suitableLeasesOf).some((lease = work) => lease < work)
    ? ' A lease that is shorter than the work is enough only because that lock renews it. Without renewal, it must be longer than your slowest work.'
    : '';
  return [
    {
      lead: `If the lock only saves work, a second holder under a fault is harmless. ${forSaving}${renewal}`,
      locks: savers.map((lock) => `${withLeases(lock)}${warningOn(lock)}`),
    },
    {
      lead: `If the lock protects data, the data must stay correct under every fault. ${forProtecting}`,
      locks: protectors.map(
        (lock) =>
          `${withLeases(lock)}${lock.isFenced ? ', if your data checks its fencing token' : ''}`,
      ),
    },
  ];
};
