/** Finds the addresses of any kind of server in variables, such as an API, a broker or a relay for mail. */

import { relative } from 'node:path';
import {
  bareHostsIn,
  type Host,
  hostOf,
  type UrlAddress,
  urlsIn,
} from '../../servers/addresses.ts';
import { productOfScheme } from '../../servers/product-signs.ts';
import { envFilesOfProject, variablesInFile } from '../env-files.ts';
import { type Destination, type HostAddress, isLocalhost, leadsTo } from './address.ts';

const HOST_VARIABLE = /^(.+?)_?(?:HOST(?:NAME)?|SERVER|ADDRESS|ENDPOINT)$/i;

export interface VariableAddress {
  readonly variable: string;
  readonly address: HostAddress;
  /** That of its URL in lower case, or empty. */
  readonly scheme: string;
}

/** The work address can stand in for such a server. */
export const isWebUrl = ({ scheme }: Pick<VariableAddress, 'scheme'>): boolean =>
  /^https?$/.test(scheme);

/** On this machine, any port would include the developer's databases. */
const hostAt = (host: string, port: number | undefined): HostAddress[] => {
  if (port) return [{ host, port }];
  return isLocalhost(host) ? [] : [{ host, isAnyPort: true }];
};

/**
 * Without a port, the first host of a database's URL stands for all its ports, since DNS or the
 * server itself may name another. Any further host gets only the usual port.
 */
const portOf = ({ scheme, authority }: UrlAddress, { name, port }: Host): number | undefined => {
  if (typeof port === 'number') return port;
  const known = productOfScheme(scheme);
  const isDatabase = known?.category === 'database' || known?.category === 'redis';
  const isFirst = hostOf(authority.replace(/,.*/, ''))?.name === name;
  if (!isDatabase) return known?.port;
  // On this machine, `database-urls.ts` alone decides what such a URL allows.
  return isFirst || isLocalhost(name) ? undefined : known.port;
};

/** A URL with a placeholder or a variable for its host or its port is left out. */
export const urlHostsIn = (text: string): Omit<VariableAddress, 'variable'>[] =>
  urlsIn(text).flatMap((url) =>
    url.hosts
      .filter(({ name, port }) => /^[^/@]/.test(name) && port !== 'unknown')
      .flatMap((host) => hostAt(host.name, portOf(url, host)))
      .map((address) => ({ address, scheme: url.scheme })),
  );

export const addressesInVariables = (
  variables: Readonly<Record<string, string>>,
): VariableAddress[] =>
  Object.entries(variables).flatMap(([variable, value]) => {
    const [, prefix] = HOST_VARIABLE.exec(variable) ?? [];
    const port = variables[`${prefix}_PORT`] ?? variables[`${prefix}PORT`];
    const isHost = prefix !== undefined && /^[\w.-]+$/.test(value) && !/[{$]/.test(port ?? '');
    const bare = isHost
      ? hostAt(value, Number(port))
      : bareHostsIn(value).flatMap((host) => hostAt(host.name, Number(host.port)));
    return [...urlHostsIn(value), ...bare.map((address) => ({ address, scheme: '' }))].map(
      (found) => ({
        ...found,
        variable,
      }),
    );
  });

export const addressesInEnvFiles = (): (VariableAddress & { readonly file: string })[] =>
  envFilesOfProject(process.cwd()).flatMap((path) =>
    addressesInVariables(variablesInFile(path)).map((found) => ({
      ...found,
      file: relative('.', path),
    })),
  );

export const mentionsInEnvFiles = async (destination: Destination): Promise<VariableAddress[]> => {
  const all = addressesInEnvFiles();
  const fits = await Promise.all(all.map(({ address }) => leadsTo(address, destination)));
  return all.filter((_, index) => fits[index]);
};
