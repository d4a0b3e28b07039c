/** Decides which hosts outside the stack a container may reach, and reports the others. */

import { isIP } from 'node:net';
import type { Source } from '../../model/custom-lock.ts';
import type { InstanceOptions, Variables } from '../../servers/runtime/application.ts';
import { hostNamesOf, type Project } from '../../servers/runtime/stack/project.ts';
import { type HostAddress, isLocalhost, WEB_PORTS } from '../guard/address.ts';
import { hostAddressIn } from '../guard/database-urls.ts';
import type { Refusals } from '../guard/refusals.ts';
import { addressesInVariables, isWebUrl } from '../guard/variable-addresses.ts';

/** A lookup may also be for an address, or for a record such as `_mongodb._tcp.db`. */
const HOST_NAME = /^(?!.*\.arpa$)[a-z\d][\w.-]*$/;

/** @param variables those of the container, which tell the ports of a host */
export const outsideHostsOf = (
  { allowServer = [], allowDatabase = [] }: Source,
  { project, variables }: { project: Project; variables: Variables },
  refusals: Refusals,
): Pick<InstanceOptions, 'allowedHosts' | 'onRefusedHost'> => {
  const services = Object.keys(project.services).flatMap((name) => hostNamesOf(project, name));
  const mentionsOf = (host: string) =>
    addressesInVariables(variables).filter(({ address }) => address.host.toLowerCase() === host);
  const allowedHosts = new Map<string, number[]>();
  for (const text of [...allowServer, ...allowDatabase]) {
    const address = hostAddressIn(text.toLowerCase());
    if (!address || 'path' in address) continue;
    const { host, port } = address;
    if (isIP(host) || isLocalhost(host) || services.includes(host)) continue;
    const mentioned = mentionsOf(host).flatMap(({ address }) => address.port ?? []);
    const ports = port === undefined ? [...WEB_PORTS, ...mentioned] : [port];
    allowedHosts.set(host, [...new Set([...(allowedHosts.get(host) ?? []), ...ports])]);
  }
  return {
    allowedHosts,
    onRefusedHost(host) {
      if (!HOST_NAME.test(host) || services.includes(host)) return;
      const mentions = mentionsOf(host);
      const addresses: HostAddress[] =
        mentions.length > 0 ? mentions.map(({ address }) => address) : [{ host }];
      for (const address of addresses) {
        const same = mentions.filter((other) => other.address.port === address.port);
        refusals.add({
          by: 'your application',
          address,
          variables: same.map(({ variable }) => variable),
          isWeb: same.length === 0 || same.some(isWebUrl),
        });
      }
    },
  };
};
