/**
 * Notes in the history until when the servers held no data. The judge needs that for work that is
 * due once in each period.
 *
 * A scheduler that starts may catch up on the periods that it has missed since its schedule was
 * stored. No schedule is older than the last moment at which the servers were empty, so that moment
 * limits how many jobs it may rightly run at its start.
 */

import { pause } from '../model/deadline.ts';
import { runsInContainers } from '../model/roles.ts';
import type { Millis, Nanos } from '../model/time.ts';
import type { SqlStore } from '../servers/store.ts';
import type { UsersProgram } from './instance-resources.ts';
import type { LiveHistory } from './live-history.ts';

const LOOK_INTERVAL: Millis = 250;

/**
 * Only our servers are known to start empty. The user's servers and containers may bring a schedule
 * with them.
 */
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
