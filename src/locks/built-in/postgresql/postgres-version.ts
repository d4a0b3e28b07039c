/**
 * Optimistic locking on PostgreSQL, as a built-in lock. Nobody is kept out: `acquire` only reads
 * the row and returns its version as the token. A write is stored only if the row still has that
 * version, and `release` does nothing. The broken variant leaves the comparison out, and so loses
 * updates.
 */

import type { Lock, LockContext, LockDefinition } from '../../../model/lock.ts';
import { makeRow, quoted } from '../../../servers/kinds/postgresql/schema.ts';
import { withMistake } from '../with-mistake.ts';
import {
  POSTGRES_OPTIONS,
  POSTGRES_TOPOLOGIES,
  PostgresNode,
  unansweredOutcome,
} from './postgres-node.ts';

const readSql = (key: string): string =>
  `${makeRow(key)}; select value, version from redlock_chaos.resource where name = ${quoted(key)}`;
/**
 * `replaced` gets the value before this update, even if another transaction has just changed it.
 */
const CHANGE =
  'update redlock_chaos.resource set value = $2, replaced = value, version = version + 1 where name = $1';
const RETURNING = 'returning replaced as value';

const connectWith =
  ({ checksVersion }: { readonly checksVersion: boolean }) =>
  async (context: LockContext): Promise<Lock> => {
    const node = await PostgresNode.connect(context);
    /** The value that was read with the version. */
    let value = '';
    return {
      async acquire(key) {
        const reply = await node.askOrEndSession(readSql(key));
        if (reply.rows === undefined) return unansweredOutcome(reply);
        const [row] = reply.rows;
        value = String(row?.['value']);
        return {
          outcome: 'granted',
          token: String(row?.['version']),
          answers: [node.said('granted')],
        };
      },
      release: async () => ({ outcome: 'done', answers: [] }),
      resource: {
        // Tells the test that this is optimistic locking. The broken variant claims that too.
        compares: true,
        read: async () => ({ outcome: 'done', value }),
        async write(key, version, newValue) {
          const reply = await (checksVersion
            ? node.askOrEndSession(
                `${CHANGE} and version = $3 ${RETURNING}`,
                key,
                newValue,
                version,
              )
            : node.askOrEndSession(`${CHANGE} ${RETURNING}`, key, newValue));
          if (reply.rows === undefined) return unansweredOutcome(reply);
          const [row] = reply.rows;
          if (row) return { outcome: 'done', value: String(row['value']) };
          return {
            outcome: 'refused',
            reason: `another has changed it since version ${version}`,
            answers: [node.said('refused')],
          };
        },
      },
      [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
    };
  };

export const postgresVersion: LockDefinition = {
  name: 'postgres-version',
  sentence:
    'No lock, but a version beside a row on PostgreSQL: a change is stored only where the version is still the one that was read.',
  topologies: POSTGRES_TOPOLOGIES,
  lease: false,
  stores: 'compare',
  options: POSTGRES_OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: connectWith({ checksVersion: true }),
};

/** What happens with an ORM that reads the version, but updates by id only. */
export const postgresVersionUnchecked = withMistake(
  postgresVersion,
  'A version beside a row on PostgreSQL',
)(
  'postgres-version-unchecked',
  'the version is counted, and nobody looks at it',
  connectWith({ checksVersion: false }),
);
