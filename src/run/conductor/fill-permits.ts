/**
 * Checks that a semaphore has lost no permit during a run. After the faults, each holder is
 * detained for a while. All permits should then be taken at once, and a further contender should be
 * kept out. The outcome goes into the history as a milestone, which the judge reads.
 */

import { ALL_PERMITS } from '../../history/recovery.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { duration } from '../../model/phrases.ts';
import type { Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { Contenders } from '../../testbed/contenders.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';

const LONGEST_DETENTION: Millis = 2_000;
/** A holder stays for at most this share of its lease, so that the lease does not run out. */
const SHARE_OF_LEASE = 0.4;
/**
 * The permit of a dead holder may outlast it by two sessions (`2 * ttl`). After that, programs get
 * this time to start and to ask.
 */
const PATIENCE: Millis = 10_000;

interface FillOptions {
  readonly story: Story;
  /**
   * Undefined for programs that lock on their own schedule. Their holders cannot be kept inside, so
   * their own work must fill the semaphore.
   */
  readonly contenders: Contenders | undefined;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly signal: AbortSignal;
}

export const fillPermits = async ({
  story,
  contenders,
  watch,
  log,
  signal,
}: FillOptions): Promise<void> => {
  const { ttl } = story.workload;
  const { turns, contract } = watch.run;
  const setExitGates = (state: 'open' | 'closed'): Promise<unknown> =>
    Promise.all(
      contenders?.askers.map((name) =>
        contenders.gate(name, 'exit', state, Math.min(LONGEST_DETENTION, SHARE_OF_LEASE * ttl)),
      ) ?? [],
    );
  const waitFor = (wanted: (event: HistoryEvent) => boolean, limit: Millis) =>
    unlessLate(watch.next(wanted, limit, signal), undefined, signal);
  // An acquire has ended while enough others were inside to keep its caller (`writer`) out.
  const isAnswerWhileFull = (event: HistoryEvent): boolean =>
    'f' in event &&
    event.f === 'acquire' &&
    event.type !== 'invoke' &&
    turns.blockersOf(event.writer, contract).length > 0;
  const limit = 2 * ttl + PATIENCE;
  watch.mark();
  log.milestone(
    ALL_PERMITS,
    'triggered',
    `${contenders ? 'holders stay' : 'the work goes on'} until ${contract.permits} are inside`,
  );
  await setExitGates('closed');
  if (await waitFor(() => turns.isFull(contract), limit)) {
    log.milestone(ALL_PERMITS, 'recovered', `${contract.permits} holders were inside at once`);
    watch.mark();
    if (contenders && contenders.askers.length > (contract.permits ?? 1)) {
      // A contender that is left over shows that the full semaphore refuses it.
      await waitFor(isAnswerWhileFull, PATIENCE);
    }
  } else {
    log.milestone(
      ALL_PERMITS,
      'missed',
      `the semaphore did not fill within ${duration(limit)}. A self-driven program needs enough work to use all permits`,
    );
  }
  await setExitGates('open');
};
