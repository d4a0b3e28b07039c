/**
 * Finds out whether an application has migrated its database while it started. Later runs can then
 * begin with a copy of that database, as the instances of a restarted application do.
 */

import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import { isSql } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { grouped } from '../../../../model/grouped.ts';
import { nanosToMillis } from '../../../../model/time.ts';
import type { StartMigration } from '../../../../testbed/setup-dump.ts';
import { changesSchema } from '../../service/calls/readiness.ts';

const isInsert = ({ traits }: Exchange): boolean => traits.verb === 'INSERT';

/**
 * A table in which an instance registers itself, or takes the lead. In a copy, its row would stand
 * for an instance that does not exist. It shows in what the other instances do, which have nothing
 * to migrate: they add a row too, or try in vain to change one.
 */
const tableOfInstancesIn = (sent: readonly Exchange[], migrator: string): string | undefined => {
  const lasting = new Set(lastingWrites(sent));
  const filled = [...lasting].filter(isInsert).flatMap(({ traits }) => traits.writes ?? []);
  return sent
    .filter((query) => query.by !== migrator && isSql(query) && !changesSchema(query))
    .filter((query) => isInsert(query) || !lasting.has(query))
    .flatMap(({ traits }) => traits.writes ?? [])
    .find((table) => filled.includes(table));
};

/**
 * @param sent the queries of all instances until they were ready, in order
 * @returns undefined if no instance has changed the schema
 */
export const migrationIn = (sent: readonly Exchange[]): StartMigration | undefined => {
  const [changes] = [...grouped(sent.filter(changesSchema), ({ by }) => by).values()].sort(
    (one, other) => other.length - one.length,
  );
  if (!changes) return undefined;
  const [{ by: migrator, node, at: from }] = changes;
  const { at: lastAt, reply } = changes.at(-1) as Exchange;
  const own = sent.filter(({ by }) => by === migrator);
  const began = own.find((query) => query.node === node)?.at ?? from;
  const took = nanosToMillis((reply?.at ?? lastAt) - began);
  const writesElsewhere = own.some(
    (query) => query.node !== node && mayWrite(query) && from <= query.at && query.at <= lastAt,
  );
  if (writesElsewhere) return { took, obstacle: 'it also writes to another server' };
  const table = tableOfInstancesIn(sent, migrator);
  return { took, ...(table && { obstacle: `the running instances keep a state in ${table}` }) };
};
