/**
 * Tells a log of attempts from work that an interruption has repeated. Both have a second row, so a
 * further round lets another write of the same request fail.
 */

import { effectsIn, isSameTrap } from '../../../../model/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import { Failover } from '../../play/failovers/failover.ts';
import { interruption } from '../../play/failovers/failover-scripts.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import { changesIn, isAmong } from '../account/usual-work.ts';
import type { Reading } from '../serial/serial-answer.ts';
import { type Examination, readWork } from './examination.ts';

export interface Doubt {
  /** The data of the trial, in which the tables have too many rows. */
  readonly reading: Reading;
  /** Only the lost reply to their own write suggests that they hold work. */
  readonly isOnlyResent: boolean;
}

const ownEffectsOf = ({ trial, request }: Examination): CallQuery[] =>
  effectsIn(request.requests).filter(
    (at) => at.worker === trial.data.at?.worker && !at.isQueue && !at.isFirstOnly,
  );

/** The write whose outcome these tables may record, since it comes just before their first. */
const earlierWriteOf = (tables: readonly string[], examination: Examination) => {
  const { requests: places } = examination.request;
  const first = places.findIndex(
    ({ writes, touches = [] }) => writes && tables.some((table) => isAmong(table, touches)),
  );
  return ownEffectsOf(examination).findLast((at) => places.indexOf(at) < first);
};

/** The last write of the same sender to the same server, unless that is the interrupted one. */
const laterWriteOf = (examination: Examination): CallQuery | undefined => {
  const held = examination.trial.data.at as CallQuery;
  const last = ownEffectsOf(examination).findLast(({ node }) => node === held.node);
  return last && !isSameTrap(last, held) ? last : undefined;
};

/** Whether these tables get as many rows as in the trial if that write fails. Undefined if it never comes. */
const growAgain = async (
  tables: readonly string[],
  at: CallQuery,
  { evidence }: Reading,
  examination: Examination,
): Promise<boolean | undefined> => {
  const { bed, starter, step, trial, request } = examination;
  const script = interruption({ at, holds: 'request' });
  const round = await starter.start(`${step}-serial`, script, trial.data);
  const failover = new Failover({ bed, round, request });
  if (!(await playScript(script, round, failover))) return undefined;
  const haveGrown = async (): Promise<boolean> => {
    const again = (await readWork(examination, round))?.evidence.trial;
    return tables.every((table) => {
      const { length } = changesIn(evidence.trial, table);
      return again !== undefined && length > 1 && changesIn(again, table).length >= length;
    });
  };
  // A job may be tried again only once its lease has ended, so it gets as long as in the trial.
  return failover.isInJob ? (await failover.awaitLate(haveGrown)) === undefined : haveGrown();
};

/**
 * Whether the second row in these tables may only record an attempt. It may if the tables also get
 * that row when the write before theirs fails, since a failed attempt has done no work.
 *
 * If no other write was repeated, the same experiment is first made with a later write. The service
 * then knows that its first row is stored, so it adds the second on purpose. If that experiment
 * cannot be made, the row proves no bug.
 */
export const mayLogAttempts = async (
  tables: readonly string[],
  { reading, isOnlyResent }: Doubt,
  examination: Examination,
): Promise<boolean> => {
  const { starter, trial } = examination;
  const isCounted = tables.some((table) => reading.evidence.counted?.includes(table));
  // The closed connection before a real failover has settled the doubt.
  if (trial.fault !== undefined || isCounted) return false;
  const later = isOnlyResent ? laterWriteOf(examination) : undefined;
  if (starter.isCold) return later !== undefined;
  if (later && (await growAgain(tables, later, reading, examination)) !== false) return true;
  const earlier = earlierWriteOf(tables, examination);
  return earlier !== undefined && (await growAgain(tables, earlier, reading, examination)) === true;
};
