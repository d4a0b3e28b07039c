/**
 * Lists the servers that `clean` and `down` do not remove, with the command that removes them. Live
 * runs are not listed.
 */

import { findLeftovers, isLeftToUser, type Leftover } from '../../servers/runtime/leftovers.ts';
import { ownerInWords, ownerState } from '../../servers/runtime/owner.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';

const reason = (leftover: Leftover): string | undefined => {
  const { kept, owner } = leftover;
  if (isLeftToUser(leftover)) return 'was left running on purpose';
  if (ownerState(owner) === 'alive') return undefined;
  if (kept) return `was left running on purpose by ${ownerInWords(owner)}`;
  return `is of ${ownerInWords(owner)}, and this machine cannot tell whether that has ended`;
};

export const listRemainingServers = async (mode: Runtime['mode']): Promise<void> => {
  const lines = (await findLeftovers(mode)).flatMap((leftover) => {
    const why = reason(leftover);
    return why === undefined
      ? []
      : [`${leftover.project} ${why}. To remove it: redlock-chaos down ${leftover.project}\n`];
  });
  for (const line of new Set(lines)) process.stdout.write(line);
};
