/**
 * Catches a lock that bypasses its links, and so would escape every network fault. This check is
 * for servers whose protocol is unknown. It goes by the bytes that the links have carried, and so,
 * unlike a look at the program's sockets, it misses no short connection.
 */

import type { Source } from '../../../model/custom-lock.ts';
import { sourceInWords } from '../../../model/custom-lock.ts';
import { list } from '../../../model/phrases.ts';
import type { ContenderSettings } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { serverNamesOf, sharesLinks } from '../../../testbed/users-servers.ts';
import { checkBytesWereSent } from './bypass-checks.ts';
import { isEnter } from './first-instance.ts';
import { endHold, keepInside } from './moves.ts';
import { FIRST_INSTANCE, PreflightBed, type PreflightOptions } from './preflight-bed.ts';

/** The program has this long to get the lock, plus twice the time that it took before. */
const GRANT_MARGIN: Millis = 2_000;

/** What the preflight has seen with all links open. */
export interface LinkUse {
  readonly usedServers: ReadonlySet<string>;
  readonly workload: ContenderSettings;
  readonly timeToGrant: Millis;
}

/**
 * If some links carried nothing, the lock either never needs those servers, or reaches them by
 * other addresses. So it is run once more, with the links that it has used closed. A correct client
 * then turns to the other links, or gets no lock.
 * @throws BypassError if it gets the lock without using any link
 */
export const checkUnusedLinks = async (
  source: Source,
  { usedServers, workload, timeToGrant }: LinkUse,
  options: PreflightOptions,
): Promise<void> => {
  const { usersServers } = options.deployment;
  const unused = serverNamesOf(usersServers).filter((server) => !usedServers.has(server));
  // With shared links or a Compose stack, clients learn the addresses of their links from the
  // servers. Their traffic then skips the proxy that counts the bytes, so a link may look unused
  // although it is used.
  if (unused.length === 0 || sharesLinks(usersServers) || usersServers?.kind === 'compose') return;
  const name = sourceInWords(source);
  await using bed = await PreflightBed.open(options);
  // This closes the links to the servers that the lock has used. A program that ends because of
  // that is restarted.
  bed.blocked = usedServers;
  await bed.restartingPrograms(async () => {
    await bed.prepare(source, 'other', workload);
    await keepInside(bed, FIRST_INSTANCE);
    bed.contenders.go();
    const limit = GRANT_MARGIN + 2 * timeToGrant;
    const enter = await bed.next(`its first instance to turn to ${list(unused)}`, isEnter, limit);
    // A program that gets no lock has bypassed nothing.
    if (!enter) return;
    await endHold(bed, name, bed.lockName);
    checkBytesWereSent(bed, name);
  });
  if (bed.usedServers.size === 0) {
    options.say(
      `${name} sent nothing to ${list(unused)} in the preflight. If it should have, check its variables: no fault reaches another address.`,
    );
  }
};
