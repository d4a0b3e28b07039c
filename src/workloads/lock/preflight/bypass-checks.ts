/**
 * Two checks by which a preflight refuses a lock that bypasses its links. Network faults act on
 * links, so a lock that connects to a server directly would pass without having been tested.
 */

import { BypassError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import { FIRST_INSTANCE, type PreflightBed } from './preflight-bed.ts';

/**
 * Looks at the sockets that the first instance has open.
 * @throws BypassError if one of them leads directly to a server
 */
export const checkLinksAreUsed = async (
  { contenders, servers }: PreflightBed,
  name: string,
  say: (line: string) => void,
): Promise<void> => {
  const connections = await contenders.connections();
  if (!connections) {
    say(
      'Without lsof, the test cannot check that your program connects only through the proxy that injects the faults.',
    );
  }
  const directServer = servers.reachedDirectly(connections?.get(FIRST_INSTANCE));
  if (directServer === undefined) return;
  throw new BypassError(
    `${name} is connected to ${directServer}, but not by the address that it was given, so no fault would reach it`,
    {
      hint: 'Let its client use only the addresses in its environment. Some clients ask servers for the addresses of others: with --server, let each server announce {announce}.',
    },
  );
};

/**
 * Must be called after the lock was granted.
 * @throws BypassError if no link has carried a byte
 */
export const checkBytesWereSent = (
  { usedServers, blocked, variableNames }: PreflightBed,
  name: string,
): void => {
  if (usedServers.size > 0) return;
  const closedLinksInWords =
    blocked.size === 0 ? '' : ` while its routes to ${list([...blocked])} were closed, and`;
  throw new BypassError(
    `${name} got its lock${closedLinksInWords} without sending a byte to the test's servers, so no fault would reach it`,
    {
      hint: `Does it read ${list(variableNames) || 'its addresses'}? Check the spelling, and that it falls back to no default address.`,
    },
  );
};
