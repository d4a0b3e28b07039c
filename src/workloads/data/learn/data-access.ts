/**
 * Lists the tables and keys that a call reads and writes, from its recorded queries. Two calls can
 * race only if one of them writes something that the other uses, so the test skips all other pairs.
 */

import { callsFunction, mayWrite, targetOf } from '../../../history/call-effects.ts';
import { isSqlWork, useOf } from '../../../history/call-requests.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { DataAccess } from '../../../model/data.ts';
import { keyFamilyOf } from '../../../model/trap.ts';

/** Its tables, or its keys with `*` in place of their ids. */
export const namesIn = (request: Exchange): string[] => {
  const { tables = [], keys = [] } = request;
  return isSqlWork(request)
    ? [...new Set([targetOf(request) ?? [], tables].flat())]
    : keys.map((key) => keyFamilyOf({ keys: [key] }));
};

/** A plain INSERT, UPDATE or DELETE only reads the other tables that it names. */
const writtenBy = (write: Exchange): string[] =>
  isSqlWork(write) && useOf(write) === 'write' ? namesIn(write).slice(0, 1) : namesIn(write);

/** A function, a procedure or an unknown protocol may write anything. `WITH` names its tables. */
const hidesItsTables = (request: Exchange): boolean => {
  if (useOf(request) !== 'unknown') return callsFunction(request);
  return isSqlWork(request) ? !request.shape.startsWith('WITH') : namesIn(request).length === 0;
};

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
