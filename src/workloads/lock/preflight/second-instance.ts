/**
 * The checks of a preflight in which the second instance asks for the lock while the first holds
 * it. They show whether both ask for the same lock, whether the second is kept out, and whether it
 * gives up or joins a queue.
 */

import { hasOneHolder } from '../../../model/contract.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { PREFLIGHT_TTL } from '../../../model/custom-lock.ts';
import { ProgramError, UsageError } from '../../../model/errors.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { list } from '../../../model/phrases.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import type { Millis } from '../../../model/time.ts';
import { lastErrorIn } from '../../../run/conductor/last-error.ts';
import { refusedLeaseError } from '../../../run/conductor/refused-lease.ts';
import { HANDOVER_LIMIT, handTo, letAsk, release } from './moves.ts';
import { valueIn } from './observed-keys.ts';
import { FIRST_INSTANCE, type PreflightBed, SECOND_INSTANCE } from './preflight-bed.ts';
import { entriesOfHolders, type LockEntries } from './shared-lock.ts';

/**
 * A lock that does not keep the second instance out lets it in within this time, plus twice the
 * time that the first instance took.
 */
const GRANT_MARGIN: Millis = 300;
/** The longest wait for the second instance to get in, however slow the first one was. */
const GRANT_LIMIT: Millis = 10_000;

/** Whether an acquire has ended without the lock, rather than going on waiting. */
export const isRefusedAcquire = (event: HistoryEvent): boolean =>
  event.type === 'fail' && event.f === 'acquire' && !event.waits;

/**
 * Waits until the second instance prints `try`, and checks that it names the same lock as the
 * first. Its acquire gate is closed, so it makes no attempt yet.
 */
export const checkSecondInstanceAsks = async (
  bed: PreflightBed,
  name: string,
  printedName: string,
): Promise<void> => {
  const isAtGate = (event: HistoryEvent): boolean =>
    event.writer === SECOND_INSTANCE && event.type === 'gate' && event.gate === 'acquire';
  if (
    !(await bed.nextWhileActive('its second instance to print `try`', SECOND_INSTANCE, isAtGate))
  ) {
    throw new ProgramError(
      `${name}: the first instance printed \`try ${printedName}\`, but the second one did not`,
      {
        hint: `Its last line: ${bed.lastLineOf(SECOND_INSTANCE) ?? 'none'}. Can two instances run at the same time?`,
      },
    );
  }
  const secondPrintedName = (await bed.contenders.traits(SECOND_INSTANCE)).word;
  if (secondPrintedName !== printedName) {
    throw new UsageError(
      `${name}: ${FIRST_INSTANCE} calls its lock ${printedName}, but ${SECOND_INSTANCE} calls it ${secondPrintedName}, so they never compete`,
      {
        hint: 'Let all instances ask for the lock that LOCK_KEY names.',
      },
    );
  }
};

export const SEMAPHORE_QUESTION = 'Is this a semaphore? Give its number of permits: --permits 2.';

type EntriesByNode = ReadonlyMap<string, LockEntries>;

/**
 * Both instances are inside, so this checks whether the lock is an undeclared semaphore. They
 * release it one after the other, and the servers are read each time.
 * @param first the entries on the servers while only the first instance held it
 * @throws UsageError if the servers knew of both holders, as for a semaphore
 */
const checkIsNoSemaphore = async (
  bed: PreflightBed,
  name: string,
  first: EntriesByNode,
): Promise<void> => {
  const both = await bed.servers.entries();
  await release(bed, FIRST_INSTANCE);
  const second = await bed.servers.entries();
  await release(bed, SECOND_INSTANCE);
  const nobody = await bed.servers.entries();
  for (const [node, entries] of both) {
    const entriesIn = (reading: EntriesByNode): LockEntries => reading.get(node) ?? new Map();
    // A semaphore's server knows of both holders: one entry counts 1, 2, 1 and 0 in these four
    // readings, or each holder has an entry of its own. A mutex that has failed shows neither, and
    // its bug is left for the runs to prove.
    const holderEntries = entriesOfHolders({
      first: entriesIn(first),
      both: entries,
      second: entriesIn(second),
      nobody: entriesIn(nobody),
    });
    if (holderEntries.length === 0) continue;
    const isCount = holderEntries.length === 1;
    const otherCause = isCount
      ? ''
      : " Or do the instances give their lock different names, as Python's hash() does in each process?";
    throw new UsageError(
      `${name} let two instances hold the lock at once, and ${node} ${isCount ? 'counts them' : 'has an entry for each'} ` +
        `(${list(holderEntries.map(shorten))}), as for a semaphore or a read lock`,
      { hint: `${SEMAPHORE_QUESTION}${otherCause}` },
    );
  }
};

const LONGEST_NAME = 32;
const shorten = (entry: string): string =>
  entry.length > LONGEST_NAME ? `${entry.slice(0, LONGEST_NAME)}…` : entry;

/** @throws ProgramError if the second instance, which has a shorter lease, only prints errors */
const checkLeaseIsAccepted = (bed: PreflightBed): void => {
  const lease = bed.leaseOfSecondInstance ?? PREFLIGHT_TTL;
  const hasAsked = bed.run.traffic.lockQueriesOf(SECOND_INSTANCE, 0, bed.now).length > 0;
  const error = lastErrorIn(bed.linesOf(SECOND_INSTANCE).join('\n'));
  if (lease < PREFLIGHT_TTL && !hasAsked && error) throw refusedLeaseError(lease, error);
};

interface Competition {
  /** How long the first instance took to get the lock. */
  readonly acquireTime: Millis;
  readonly key: string;
  /** The second instance gets the lock after the first one, so that its value is seen. */
  readonly handOver: boolean;
  /** The least time for which the preflight watches whether the second instance gives up. */
  readonly minWatchTime: Millis;
  readonly contract: Contract;
  readonly say: (line: string) => void;
}

export interface SecondInstanceTraits extends Pick<LockTraits, 'givesUp' | 'queues'> {
  /** The key's value while the second instance held the lock, after a hand-over. */
  readonly value?: string | undefined;
}

/** Lets the second instance ask for the lock while the first one holds it. */
export const competeForLock = async (
  bed: PreflightBed,
  name: string,
  { acquireTime, key, handOver, minWatchTime, contract, say }: Competition,
): Promise<SecondInstanceTraits> => {
  const entriesOfFirstHolder = await bed.servers.entries();
  const askedAt = bed.now;
  await letAsk(bed, SECOND_INSTANCE);
  const answer = await bed.next(
    'its second instance to be refused',
    (event) =>
      event.writer === SECOND_INSTANCE && (event.type === 'enter' || isRefusedAcquire(event)),
    Math.max(minWatchTime, Math.min(GRANT_LIMIT, GRANT_MARGIN + 2 * acquireTime)),
  );
  if (answer?.type === 'enter') {
    // Two holders are fine for a semaphore or a read lock. In a mutex they are a bug for the runs
    // to prove.
    if (!hasOneHolder(contract)) return {};
    await checkIsNoSemaphore(bed, name, entriesOfFirstHolder);
    say(`${name} let two instances in at once without a fault. ${SEMAPHORE_QUESTION}`);
    return {};
  }
  await bed.catchUp();
  // A waiter in a queue gets an entry of its own.
  const queues = bed.run.entries.all.some(
    ({ owner, created }) =>
      owner === SECOND_INSTANCE && created.what === 'created' && created.at > askedAt,
  );
  // The second instance has not entered. It was refused if there is an answer, and is still waiting
  // otherwise.
  const traits = { ...(answer && { givesUp: true as const }), ...(queues && { queues }) };
  if (!handOver) return traits;
  if ((await handTo(bed, SECOND_INSTANCE, GRANT_LIMIT)) === undefined) checkLeaseIsAccepted(bed);
  const secondEnteredAt = await handTo(bed, SECOND_INSTANCE, HANDOVER_LIMIT);
  if (secondEnteredAt === undefined) {
    throw new ProgramError(
      `${name}: the second instance did not get the lock within ${HANDOVER_LIMIT / 1_000} s after the first released it`,
    );
  }
  const value = valueIn(await bed.servers.keys(), key);
  await release(bed, SECOND_INSTANCE);
  return { ...traits, value };
};
