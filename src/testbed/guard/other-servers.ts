/**
 * Keeps the user's HTTP clients away from other web servers on this machine. Such a server is often
 * the developer's own copy of the application. Requests to it would change its data, and the test
 * would pass without having seen them.
 */

import { BypassError } from '../../model/errors.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  type Destination,
  destinationsOf,
  isOfThisMachine,
} from './database-address.ts';
import { hostAddressIn } from './database-urls.ts';
import type { Trespass } from './guard-server.ts';
import { mayExist } from './listeners.ts';

const USE_LISTEN = 'Let the command use 127.0.0.1:{listen}, which is the address of an instance.';
/**
 * The commands whose requests are meant for the application, and how each gets its address. Any
 * other command may call whatever it needs, such as a mock of an API.
 */
const ADVICE_BY_CLIENT: Readonly<Record<string, string>> = {
  '--client':
    'Let the client use the address in BASE_URL, or write {url} in its command. If it or your front end has a fixed address, stop your own server, and add --record-port with its port.',
  '--load': USE_LISTEN,
  '--prepare': USE_LISTEN,
};
const REDIRECT_ADVICE =
  "If the application gives that address as its own in a redirect or a link, set the variable that holds it, as in --env 'APP_URL=http://localhost:{listen}'.";

export const isClient = (command: string): boolean => command in ADVICE_BY_CLIENT;

const howToAllow = (address: string): string =>
  `If the client is meant to use that server, such as a login provider or a front end, add --allow-server ${address}.`;

/** @param allowed the values of `--allow-server`. A host without a port stands for all its ports. */
export const isAllowedServer = async (
  allowed: readonly string[],
  destination: Destination,
): Promise<boolean> =>
  'port' in destination &&
  anyLeadsTo(
    allowed.flatMap((text) => hostAddressIn(text, destination.port) ?? []),
    destination,
  );

interface OtherServersOptions {
  /** The values of `--allow-server`. */
  readonly allowed: readonly string[];
  /** With `--record-port`, another server may be a front end that passes its requests on to us. */
  readonly mayHaveFrontEnd: boolean;
  /** The addresses that the commands of clients name on purpose. */
  readonly passed: readonly DatabaseAddress[];
  readonly isOfTest: (destination: Destination) => Promise<boolean>;
}

export class OtherServers {
  readonly #options: OtherServersOptions;
  /** The addresses on this machine to which a client has sent requests past the test. */
  readonly #reached = new Set<string>();
  /** The addresses outside the test to which the application has redirected a client. */
  readonly #redirects = new Set<string>();

  constructor(options: OtherServersOptions) {
    this.#options = options;
  }

  /** A client may read from another server, as from a mock of a mailbox, but not write to it. */
  async refusalOfRequest({
    by,
    protocol,
    destination,
  }: Trespass): Promise<BypassError | undefined> {
    const { allowed, passed, mayHaveFrontEnd, isOfTest } = this.#options;
    if (!isClient(by) || 'path' in destination || !isOfThisMachine(destination.host)) return;
    if ((await isAllowedServer(allowed, destination)) || (await isOfTest(destination))) return;
    const address = addressInWords(destination);
    this.#reached.add(address);
    if (mayHaveFrontEnd && by === '--client') return;
    if (protocol === 'HTTP read' || (await anyLeadsTo(passed, destination))) return;
    return new BypassError(
      `${by} tried to send a request that may change data to ${address}, a server that the test did not start. The test stopped that request`,
      { hint: `${ADVICE_BY_CLIENT[by]} ${REDIRECT_ADVICE} ${howToAllow(address)}` },
    );
  }

  /** This needs no guard, so it also holds for the user's browser, and on every system. */
  async refusalOfRedirect(target: URL): Promise<BypassError | undefined> {
    const { allowed, isOfTest } = this.#options;
    const port = Number(target.port) || (target.protocol === 'https:' ? 443 : 80);
    const address = `${target.hostname}:${port}`;
    if (allowed.includes(address) || allowed.includes(target.hostname)) return;
    const host = target.hostname.replace(/^\[|\]$/g, '');
    for (const destination of await destinationsOf({ host, port })) {
      if ((await isAllowedServer(allowed, destination)) || (await isOfTest(destination))) return;
      const isLocal = 'host' in destination && isOfThisMachine(destination.host);
      if (!isLocal || !(await mayExist(destination))) continue;
      return new BypassError(
        `your application redirects its client to ${address}, a server that the test did not start. The test stopped before the client could follow`,
        { hint: `${REDIRECT_ADVICE} ${howToAllow(address)}` },
      );
    }
    this.#redirects.add(address);
    return undefined;
  }

  get warnings(): string[] {
    return [
      ...[...this.#reached].map(
        (address) =>
          `Your client sent requests to ${address}, which is no instance of the test. Whatever they did there was neither tested nor undone. ${howToAllow(address)}`,
      ),
      ...[...this.#redirects].map(
        (address) =>
          `Your application redirects its client to ${address}, and no request to that address was tested. ${REDIRECT_ADVICE} ${howToAllow(address)}`,
      ),
    ];
  }
}
