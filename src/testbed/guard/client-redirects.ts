/**
 * Keeps a recorded client from following a redirect to another web server on this machine, which is
 * often the developer's own copy of the application. This needs no guard, so it also holds for the
 * user's browser, and on every system.
 */

import { BypassError } from '../../model/errors.ts';
import { anyLeadsTo, type Destination, destinationsOf, isOfThisMachine } from './address.ts';
import type { Allowances } from './allowances.ts';
import { mayExist } from './listeners.ts';

export const REDIRECT_ADVICE =
  "If the application gives that address as its own in a redirect or a link, set the variable that holds it, as in --env 'APP_URL=http://localhost:{listen}'.";

export const howToAllow = (address: string): string =>
  `If the client is meant to use that server, such as a login provider or a front end, add --allow-server ${address}.`;

export class ClientRedirects {
  readonly #allowed: Allowances['servers'];
  readonly #isOfTest: (destination: Destination) => Promise<boolean>;
  /** The addresses outside the test to which the application has redirected a client. */
  readonly #untested = new Set<string>();

  constructor(
    allowed: Allowances['servers'],
    isOfTest: (destination: Destination) => Promise<boolean>,
  ) {
    this.#allowed = allowed;
    this.#isOfTest = isOfTest;
  }

  async refusalOf(target: URL): Promise<BypassError | undefined> {
    const port = Number(target.port) || (target.protocol === 'https:' ? 443 : 80);
    const address = `${target.hostname}:${port}`;
    const host = target.hostname.replace(/^\[|\]$/g, '');
    if (await anyLeadsTo(this.#allowed, { host, port })) return;
    for (const destination of await destinationsOf({ host, port })) {
      if (await this.#isOfTest(destination)) return;
      const isLocal = 'host' in destination && isOfThisMachine(destination.host);
      if (!isLocal || !(await mayExist(destination))) continue;
      return new BypassError(
        `your application redirects its client to ${address}, a server that the test did not start. The test stopped before the client could follow`,
        { hint: `${REDIRECT_ADVICE} ${howToAllow(address)}` },
      );
    }
    this.#untested.add(address);
    return undefined;
  }

  get warnings(): string[] {
    return [...this.#untested].map(
      (address) =>
        `Your application redirects its client to ${address}, and no request to that address was tested. ${REDIRECT_ADVICE} ${howToAllow(address)}`,
    );
  }
}
