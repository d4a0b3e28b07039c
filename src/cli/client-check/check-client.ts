/**
 * Checks where the command of `--client` would send its requests, before anything starts. It is
 * refused only if no request can reach the test. Such a command would change the data of another
 * server, and then fail for having sent nothing. Any other fixed address gets a warning.
 */
import { UsageError } from '../../model/errors.ts';
import { LISTEN } from '../../model/service.ts';
import { destinationsOf } from '../../testbed/guard/address.ts';
import { mayExist } from '../../testbed/guard/listeners.ts';
import { VARIABLES_SET_BY_TEST } from '../init/clients/browser-suite.ts';
import { firstFew } from '../init/clients/client.ts';
import { isLocal, originOf } from '../init/clients/url-parts.ts';
import { type Invocation, invocationsOf } from '../init/invocations.ts';
import type { RunFlags } from '../run-flags.ts';
import {
  brunoDestinations,
  hurlDestinations,
  newmanDestinations,
} from './collection-destinations.ts';
import type { Destination, Reader } from './destinations.ts';
import {
  cypressDestinations,
  playwrightDestinations,
  pytestDestinations,
} from './suite-destinations.ts';

const READERS = new Map<string, Reader>([
  ['playwright', playwrightDestinations],
  ['cypress', cypressDestinations],
  ['pytest', pytestDestinations],
  ['newman', newmanDestinations],
  ['bru', brunoDestinations],
  ['hurl', hurlDestinations],
]);

/** `host:port`, with one name for all the addresses of this machine. */
const serverOf = (address: string): string => {
  const [, host = '', port] = /^(?:\w+:\/\/)?(.*?)(?::(\d+))?$/.exec(originOf(address)) ?? [];
  const usualPort = address.startsWith('https:') ? 443 : 80;
  return `${isLocal(address) ? 'localhost' : host.toLowerCase()}:${port ?? usualPort}`;
};

/** A suite cannot start its own server on a port where that of the user is running. */
const isTaken = async ([first]: readonly Destination[]): Promise<boolean> => {
  if (!first || !isLocal(first.url)) return false;
  const port = Number(serverOf(first.url).split(':').at(-1));
  const destinations = await destinationsOf({ host: 'localhost', port });
  return (await Promise.all(destinations.map(mayExist))).includes(true);
};

/** Any other program beside the runner may send requests, or write the address into a file. */
const isHarmless = ({ program, words }: Invocation): boolean =>
  /^(true|sleep|exit|set|tee|(npm|playwright) (ci|install))( |$)/.test(
    [program, ...words].join(' '),
  );

/**
 * @param allowedServers the servers that the client may use besides the test, as `--allow-server` names them
 * @returns the warnings
 * @throws UsageError if all requests would go past the test
 */
export const checkClient = async (
  { client = '', env, recordPort }: Pick<RunFlags, 'client' | 'env' | 'recordPort'>,
  allowedServers: readonly string[],
): Promise<string[]> => {
  const ofTest = Object.fromEntries(VARIABLES_SET_BY_TEST.map((name) => [name, '{url}']));
  const variables = { PORT: LISTEN, ...env, ...ofTest };
  const invocations = invocationsOf(client, { folder: '.', variables }).filter(
    (one) => !isHarmless(one),
  );
  const allowed = [...allowedServers, ...(recordPort ? [`localhost:${recordPort}`] : [])];
  const isAllowed = (url: string): boolean => {
    const server = serverOf(url);
    const port = server.slice(server.lastIndexOf(':'));
    // A host without a port stands for all its ports.
    return allowed.some((one) => serverOf(/:\d+$/.test(one) ? one : one + port) === server);
  };
  const warnings = invocations.map(async (invocation) => {
    const destinations = READERS.get(invocation.program)?.(invocation);
    if (!destinations) return [];
    const { name, fixed, mayReachTest, mayStartFrontEnd, remedy } = destinations;
    const elsewhere = fixed.filter(({ url }) => !isAllowed(url));
    if (elsewhere.length === 0) return [];
    const places = firstFew(elsewhere.map(({ url, path }) => `${originOf(url)} (in ${path})`));
    // With a record port, the other server may be a front end that passes requests on to that port.
    const mayBeForwarded =
      recordPort !== undefined ||
      (mayStartFrontEnd && !(await isTaken(elsewhere))) ||
      Object.keys(invocation.variables).some((key) => /^(http|all)_proxy$/i.test(key));
    const isAlone = invocations.length === 1 && elsewhere.length === fixed.length;
    if (mayReachTest || mayBeForwarded || !isAlone) {
      return `--client: ${name} may send requests to ${places}, which is not the test. If that is your application, they can change your own data. ${remedy} If it is another service, allow it with --allow-server.`;
    }
    const [, port] =
      /^http:\/\/(?:localhost|127\.0\.0\.1):(\d{4,5})$/.exec(originOf(elsewhere[0]?.url ?? '')) ??
      [];
    throw new UsageError(
      `--client: ${name} would send every request to ${places}, and none to the test`,
      {
        hint: port ? `${remedy} Or stop your own server, and add --record-port ${port}.` : remedy,
      },
    );
  });
  return (await Promise.all(warnings)).flat();
};
