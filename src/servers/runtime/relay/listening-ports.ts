/** Finds the ports on which a network namespace listens, for a service that names none. */

/**
 * A line of the table has a number, the local and the remote address, and the state, in which `0A`
 * means listening.
 */
const LISTENING = /^\s*\d+: ([\dA-F]+):([\dA-F]{4}) \S+ 0A /gm;
/** Docker's name server listens on 127.0.0.11 in every container. The bytes are reversed. */
const NAME_SERVER = '0B00007F';

/**
 * The ports in ascending order, since debuggers and metrics usually get higher ones than HTTP.
 * @param table the text of /proc/net/tcp
 */
export const listeningPortsIn = (table: string): number[] =>
  [...table.matchAll(LISTENING)]
    .flatMap(([, address, port = '']) => (address === NAME_SERVER ? [] : Number.parseInt(port, 16)))
    .toSorted((one, other) => one - other);
