/** Finds the addresses of any kind of server in variables, such as an API, a broker or a relay for mail. */

import { relative } from 'node:path';
import { productOfScheme } from '../../servers/product-signs.ts';
import { envFilesOfProject, variablesInFile } from '../env-files.ts';
import { type Destination, type HostAddress, isLocalhost, leadsTo } from './address.ts';

const URL_START =
  /\b([a-z][\w+]*):\/\/(?:[^\s/"'`]*@)?(\[[\da-f:]+\]|[\w.-]+)(?::(\d+))?(?![\w.:{$-])/gi;
const HOST_AND_PORT = /(?:^|,)\s*([a-z][\w.-]*|\d+(?:\.\d+){3}):(\d{2,5})(?=$|[,/])/gi;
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

/** A database's URL without a port stands for its whole host, since DNS may supply the port. */
const usualPortOf = (scheme: string): number | undefined => {
  const known = productOfScheme(scheme);
  return known?.category === 'web' || known?.category === 'broker' ? known.port : undefined;
};

/** A URL with a placeholder or a variable for its host or its port is left out. */
export const urlsIn = (text: string): Omit<VariableAddress, 'variable'>[] =>
  [...text.matchAll(URL_START)].flatMap(([, scheme = '', host = '', port]) =>
    hostAt(host.replace(/[[\]]/g, ''), Number(port ?? usualPortOf(scheme.toLowerCase()))).map(
      (address) => ({ address, scheme: scheme.toLowerCase() }),
    ),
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
      : [...value.matchAll(HOST_AND_PORT)].flatMap(([, host = '', its]) =>
          hostAt(host, Number(its)),
        );
    return [...urlsIn(value), ...bare.map((address) => ({ address, scheme: '' }))].map((found) => ({
      ...found,
      variable,
    }));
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
