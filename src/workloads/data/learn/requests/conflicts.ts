/** Says whether two requests can affect each other, by the tables and keys that they use. */

import type { CallProfile } from '../../../../model/stored/call-profile.ts';

/** Whether a call with this profile may write any of these tables or keys. */
export const mayWriteAny = ({ access }: CallProfile, names: readonly string[]): boolean =>
  !access || access.isOpen === true || names.some((name) => access.writes.includes(name));

export const usedBy = ({ access }: CallProfile): string[] => [
  ...(access?.reads ?? []),
  ...(access?.writes ?? []),
];

export const writesAnything = ({ access, requests: places }: CallProfile): boolean =>
  !access || access.writes.length > 0 || places.some(({ writes }) => writes);

export const affects = (writer: CallProfile, other: CallProfile): boolean =>
  writesAnything(writer) && (other.access?.isOpen === true || mayWriteAny(writer, usedBy(other)));

/** Two requests that each change nothing by themselves (`isIdle`) cannot conflict. */
export const canConflict = (one: CallProfile, other: CallProfile): boolean =>
  !(one.access?.isIdle && other.access?.isIdle) && (affects(one, other) || affects(other, one));
