/**
 * Finds a lock that reaches its servers past its links, by the bytes that the links have carried.
 * Unlike a look at its sockets, this misses no short connection.
 */

import type { Source } from '../../../model/custom-lock.ts';
import { sourceInWords } from '../../../model/custom-lock.ts';
import { list } from '../../../model/phrases.ts';
import type { ContenderSettings } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { serverNamesOf, sharesLinks } from '../../../testbed/users-servers.ts';
import { checkBytesWereSent } from './bypass-checks.ts';
import { endHold, isEnter } from './observe-lock.ts';
import { FIRST_COPY, PreflightBed, type PreflightOptions } from './preflight-bed.ts';

/** A copy gets this long for a grant, and twice the time that it took before. */
const GRANT_MARGIN: Millis = 2_000;
const HOLD_LIMIT: Millis = 60_000;

/** What the first preflight has seen. */
export interface LinkUse {
  readonly usedServers: ReadonlySet<string>;
  readonly workload: ContenderSettings;
  readonly timeToGrant: Millis;
}

/**
 * A lock may never need some of its servers, or it may reach them by other addresses. So it is run
 * once more, with the links that it has used closed. A correct client turns to the other links, or
 * gets no lock.
 * @throws BypassError
 */
export const checkUnusedLinks = async (
  source: Source,
  { usedServers, workload, timeToGrant }: LinkUse,
  options: PreflightOptions,
): Promise<void> => {
  const { usersServers } = options.deployment;
  const unused = serverNamesOf(usersServers).filter((server) => !usedServers.has(server));
  // Clients of these learn the addresses of their links from the servers, and go past the tap.
  if (unused.length === 0 || sharesLinks(usersServers) || usersServers?.kind === 'compose') return;
  const name = sourceInWords(source);
  await using bed = await PreflightBed.open(options);
  bed.blocked = usedServers;
  await bed.restartingPrograms(async () => {
    await bed.prepare(source, 'other', workload);
    await bed.contenders.gate(FIRST_COPY, 'exit', 'closed', HOLD_LIMIT);
    bed.contenders.go();
    if (
      !(await bed.next(
        `its first copy to turn to ${list(unused)}`,
        isEnter,
        GRANT_MARGIN + 2 * timeToGrant,
      ))
    ) {
      return;
    }
    await endHold(bed, name, bed.lockName);
    checkBytesWereSent(bed, name, options);
  });
  if (bed.usedServers.size === 0) {
    options.say(
      `${name} sent nothing to ${list(unused)} in the preflight. If it should have, check its variables: no fault reaches another address.`,
    );
  }
};
