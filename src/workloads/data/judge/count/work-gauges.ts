/**
 * Chooses the gauges that show the *work* of a request: the rows that it leaves, and their last
 * state. Much else moves in even steps too, and may rightly differ after a failover.
 */

import { plainName } from '../../../../history/queries/sql-names.ts';
import { coversKey, KEY_PREFIX } from '../../../../model/data-names.ts';
import type { QueryTraits } from '../../../../model/stored/query-traits.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { Gauge } from './gauges.ts';
import { sharesRequest } from './measures.ts';
import { isOfKeys } from './quantities.ts';

export interface WorkEvidence {
  /** The queries that have written to a table. */
  readonly writes: readonly QueryTraits[];
  readonly isWrittenByWorker: (table: string) => boolean;
  /** The application has a queue, whose keys would be taken for its work. */
  readonly hasJobs: boolean;
  /** The values of `--ignore`, such as `column:orders.views` or `key:visits:*`. */
  readonly ignored: readonly string[];
  /** The tables of `--count`. */
  readonly named: readonly string[] | undefined;
}

const isIgnored = (gauge: Gauge, ignored: readonly string[]): boolean => {
  const { name, kind, table } = gauge;
  if (kind === 'calls') return ignored.includes(`table:${WORK_NODE}`);
  if (isOfKeys(gauge)) {
    const key = name.slice(KEY_PREFIX.length).replaceAll('*', '1');
    return ignored.some((pattern) => coversKey(pattern, key));
  }
  return [`table:${table}`, `column:${name}`].some((value) =>
    ignored.includes(value.toLowerCase()),
  );
};

/**
 * A column that is written only with its row says no more than that row does. It may note how the
 * work was done, such as whether a price came from the cache.
 */
const isFixedAtInsert = ({ table = '', column = '' }: Gauge, { writes }: WorkEvidence): boolean => {
  const name = plainName(table);
  const onTable = writes.filter((write) => write.writes?.includes(name));
  const mayChangeColumn = ({ verb, sets, updatesOnConflict }: QueryTraits): boolean =>
    (verb !== 'INSERT' || updatesOnConflict === true) &&
    verb !== 'DELETE' &&
    (sets?.includes(column.toLowerCase()) ?? true);
  return onTable.length > 0 && !onTable.some(mayChangeColumn);
};

export const workGaugesAmong = (all: readonly Gauge[], evidence: WorkEvidence): Gauge[] => {
  const { hasJobs, ignored, named } = evidence;
  const gauges = all.filter(
    (gauge) => !isIgnored(gauge, ignored) && (named?.includes(gauge.table ?? '') ?? true),
  );
  const hasOwnRows = ({ table }: Gauge): boolean =>
    all.some((other) => other.kind === 'rows' && other.table === table);
  const showsElsewhere = (request: string): boolean =>
    all.some(
      ({ kind, table, requests }) =>
        requests.includes(request) && (table !== undefined || (kind === 'calls' && hasJobs)),
    );
  // The rows of a job show that it is done, so a column such as `enqueued_at` is only bookkeeping.
  const hasRowsOfJob = (gauge: Gauge): boolean =>
    gauges.some(
      (other) =>
        other.kind === 'rows' &&
        other.table !== gauge.table &&
        sharesRequest(gauge, other) &&
        (!other.isPrompt || evidence.isWrittenByWorker(other.table ?? '')),
    );
  return gauges.filter((gauge) => {
    // Where each request has its own row, a sum is at best a count of attempts.
    if (gauge.kind === 'sum') return !hasOwnRows(gauge);
    if (gauge.kind === 'state') {
      return !hasOwnRows(gauge) || !(isFixedAtInsert(gauge, evidence) || hasRowsOfJob(gauge));
    }
    // A queue's statistics and a session may be behind without any harm.
    return !isOfKeys(gauge) || !gauge.requests.some(showsElsewhere);
  });
};
