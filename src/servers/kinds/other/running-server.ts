/**
 * Parses the values of `--server` that are addresses of servers that run already, such as
 * `127.0.0.1:6443` or `mongo-1=127.0.0.1:27017`. They may be of any kind. A server on another
 * machine may be in real use, so it needs the user's explicit consent.
 */
import { UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import type { ExternalServer } from '../redis/external/external-server.ts';
import { namedServers } from './server-name.ts';

const isOnThisMachine = (host: string): boolean =>
  host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);

const readAddress = ({
  name,
  value: address,
}: {
  readonly name: string;
  readonly value: string;
}): ExternalServer => {
  const refuse = (what: string): never => {
    throw new UsageError(`--server ${address}: ${what}`, {
      hint: 'Such as --server 127.0.0.1:6443, or --server mongo-1=127.0.0.1:27017.',
    });
  };
  // An IPv6 host may stand in brackets.
  const [, host, port] = /^\[?([^\s/@[\]]+?)\]?:(\d{1,5})$/.exec(address) ?? [];
  if (host === undefined) return refuse('not host:port');
  if (Number(port) < 1 || Number(port) > 65_535) refuse(`${port} is no port`);
  return {
    label: `${host}:${port}`,
    endpoint: { host: host === 'localhost' ? '127.0.0.1' : host, port: Number(port) },
    // `other` marks a server whose protocol is unknown, as opposed to a Redis.
    other: { name },
  };
};

/** @throws UsageError */
export const readRunningServers = (
  texts: readonly string[],
  allowsRemote: boolean,
): readonly ExternalServer[] => {
  const servers = namedServers(texts).map(readAddress);
  const remote = servers
    .filter(({ endpoint }) => !isOnThisMachine(endpoint.host))
    .map(({ label }) => label);
  if (remote.length > 0 && !allowsRemote) {
    throw new UsageError(`${list(remote)}: not on this machine, so others may be using it`, {
      hint: 'The test lets your program write to it, and then pauses and kills that program. Add --yes if nobody minds.',
    });
  }
  return servers;
};
