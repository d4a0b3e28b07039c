/**
 * Lists the tables and keys that a call reads and writes, from its recorded queries. Two calls can
 * race only if one of them writes something that the other uses, so the test skips all other pairs.
 */

import { mayWrite } from '../../../../history/call-effects.ts';
import { useOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { DataAccess } from '../../../../model/stored/call-profile.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';

/** The tables of a query, or its keys with `*` in place of their ids. */
export const namesIn = (query: Exchange): string[] => {
  const { target = [], writes = [], reads = [] } = query.traits;
  return usesRows(query)
    ? [...new Set([target, writes, reads].flat())]
    : (query.keys ?? []).map((key) => keyFamilyOf({ keys: [key] }));
};

/**
 * The tables or keys that a write may change. A plain INSERT, UPDATE or DELETE only reads the other
 * tables that it names. Any other write may change all that it names.
 */
const writtenBy = (write: Exchange): readonly string[] => {
  const { use, writes, hasUnknownEffects } = write.traits;
  return use === 'write' && writes && !hasUnknownEffects ? writes : namesIn(write);
};

const isKeyValueRead = (query: Exchange): boolean =>
  useOf(query) === 'read' && !usesRows(query) && query.node !== WORK_NODE;

/**
 * Whether the query may use tables or keys that it does not name. Besides a query with unknown
 * effects, that is a script or a SCAN without a key, or a query in an unknown protocol.
 */
const mayUseUnnamedData = (query: Exchange): boolean =>
  query.traits.hasUnknownEffects ??
  (namesIn(query).length === 0 && (useOf(query) === 'unknown' || isKeyValueRead(query)));

/** @param indirectNames the views, and the tables whose changes cause further changes */
export const accessOf = (
  queries: readonly Exchange[],
  indirectNames: readonly string[],
): DataAccess => {
  const names = [...new Set(queries.flatMap(namesIn))];
  const writes = [...new Set(queries.filter(mayWrite).flatMap(writtenBy))];
  // An open access may reach further tables or keys than those that it lists.
  const isOpen =
    queries.some(mayUseUnnamedData) || names.some((name) => indirectNames.includes(name));
  return {
    reads: names.filter((name) => !writes.includes(name)),
    writes,
    ...(isOpen && { isOpen }),
  };
};

/**
 * WATCH counts as a lock: its answer never changes, but a later write to its key fails the
 * transaction.
 */
export const concernsLock = ({ traits }: Exchange): boolean =>
  Boolean(traits.rowLock ?? traits.takesLock ?? traits.releasesLock) || traits.verb === 'WATCH';

export const isPlainRead = (query: Exchange): boolean =>
  useOf(query) === 'read' && !mayWrite(query) && !concernsLock(query);

/**
 * Whether the query is a plain INSERT. Two of those can collide only in a constraint, and that
 * shows in the reply.
 */
export const onlyAdds = ({ traits }: Exchange): boolean =>
  traits.verb === 'INSERT' && !traits.hasSubquery && !traits.updatesOnConflict;
