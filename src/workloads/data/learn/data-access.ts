/**
 * Lists the tables and keys that a call reads and writes, from its recorded queries. Two calls can
 * race only if one of them writes something that the other uses, so the test skips all other pairs.
 */

import { mayWrite } from '../../../history/call-effects.ts';
import { isSqlWork, useOf } from '../../../history/call-requests.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { DataAccess } from '../../../model/data.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import { WORK_NODE } from '../../../model/work-route.ts';

/** The tables of a query, or its keys with `*` in place of their ids. */
export const namesIn = (request: Exchange): string[] => {
  const { target = [], writes = [], reads = [] } = request.traits;
  return isSqlWork(request)
    ? [...new Set([target, writes, reads].flat())]
    : (request.keys ?? []).map((key) => keyFamilyOf({ keys: [key] }));
};

/** A plain INSERT, UPDATE or DELETE only reads the other tables that it names. */
const writtenBy = (write: Exchange): readonly string[] => {
  const { use, writes, hasUnknownEffects } = write.traits;
  return use === 'write' && writes && !hasUnknownEffects ? writes : namesIn(write);
};

const readsAnyKey = (request: Exchange): boolean =>
  useOf(request) === 'read' && !isSqlWork(request) && request.node !== WORK_NODE;

/** A script or a SCAN that names no key, or an unknown protocol, may use anything too. */
const hidesItsTables = (request: Exchange): boolean =>
  request.traits.hasUnknownEffects ??
  (namesIn(request).length === 0 && (useOf(request) === 'unknown' || readsAnyKey(request)));

/** @param indirectNames the views, and the tables whose changes cause further changes */
export const accessOf = (
  requests: readonly Exchange[],
  indirectNames: readonly string[],
): DataAccess => {
  const names = [...new Set(requests.flatMap(namesIn))];
  const writes = [...new Set(requests.filter(mayWrite).flatMap(writtenBy))];
  const isOpen =
    requests.some(hidesItsTables) || names.some((name) => indirectNames.includes(name));
  return {
    reads: names.filter((name) => !writes.includes(name)),
    writes,
    ...(isOpen && { isOpen }),
  };
};
