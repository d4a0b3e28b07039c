/**
 * For work that is due once in each period, notes in the history until when the servers held no
 * data. No schedule can be older than that, which limits how many ticks a scheduler can have to
 * catch up on when it starts. The judge counts its first jobs against that limit.
 */

import { pause } from '../model/deadline.ts';
import { runsInContainers } from '../model/roles.ts';
import type { Millis, Nanos } from '../model/time.ts';
import type { SqlStore } from '../servers/store.ts';
import type { UsersProgram } from './instance-resources.ts';
import type { LiveHistory } from './live-history.ts';

const LOOK_INTERVAL: Millis = 250;

/** The user's own servers and containers may bring a schedule with them. */
export const shouldNoteEmptyServers = (
  { watch }: LiveHistory,
  { source }: UsersProgram,
): boolean => {
  const { contract, topology, infra } = watch.run.begin;
  const areOurs = topology !== 'other' && infra !== 'external' && !runsInContainers(source);
  return contract?.oncePer !== undefined && areOurs;
};

export const noteEmptyServers = ({ writer }: LiveHistory, at: Nanos): void => {
  const detail = 'the servers hold no data yet';
  writer.append({ type: 'milestone', step: 'start', what: 'empty', detail }, at);
};

/**
 * Watches a database while `--setup` runs, since that may take several periods before it creates
 * its first table. Only the catalogue is read, so no migration is blocked.
 */
export const noteWhileEmpty = async (
  history: LiveHistory,
  database: Pick<SqlStore, 'isEmpty'>,
  setupEnd: AbortSignal,
): Promise<void> => {
  let emptyAt: Nanos | undefined;
  while (!setupEnd.aborted) {
    const askedAt = history.clock.now();
    if (!(await database.isEmpty().catch(() => false))) break;
    emptyAt = askedAt;
    await pause(LOOK_INTERVAL);
  }
  if (emptyAt !== undefined) noteEmptyServers(history, emptyAt);
};
