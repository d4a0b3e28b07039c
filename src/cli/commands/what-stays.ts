/**
 * Lists the servers that are still there after `clean` or `down`, each with the reason and the
 * command that removes it. The servers of runs in progress are not listed.
 */

import { findLeftovers, isLeftToUser, type Leftover } from '../../servers/runtime/leftovers.ts';
import { ownerInWords, ownerState } from '../../servers/runtime/owner.ts';
import type { Runtime } from '../../servers/runtime/runtime.ts';

/** The rest of a sentence about the leftover, or undefined if a live run is using it. */
const whyItRemains = (leftover: Leftover): string | undefined => {
  const { kept, owner } = leftover;
  if (isLeftToUser(leftover)) return 'was left running on purpose';
  if (ownerState(owner) === 'alive') return undefined;
  // The owner's state is unknown, for example because it ran on another machine or before a reboot.
  if (kept) return `was left running on purpose by ${ownerInWords(owner)}`;
  return `is of ${ownerInWords(owner)}, and this machine cannot tell whether that has ended`;
};

export const listRemainingServers = async (mode: Runtime['mode']): Promise<void> => {
  const lines = (await findLeftovers(mode)).flatMap((leftover) => {
    const why = whyItRemains(leftover);
    return why === undefined
      ? []
      : [`${leftover.project} ${why}. To remove it: npx redlock-chaos down ${leftover.project}\n`];
  });
  for (const line of new Set(lines)) process.stdout.write(line);
};
