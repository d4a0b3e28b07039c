/**
 * Finds the addresses in a service's variables, such as the host `db` in
 * `DATABASE_URL=postgres://app@db/shop`. They show which other services it uses, also where the
 * compose file has no `depends_on`.
 */
import { addressesIn } from '../../addresses.ts';
import { hostNamesOf, type Project, type Service } from './project.ts';
import { programOf, type Variables, variablesOf } from './service-program.ts';

export interface Address {
  /** The name of the variable in which the address stands. */
  readonly variable: string;
  readonly host: string;
  /** The scheme of a URL, such as `postgres`. */
  readonly scheme?: string | undefined;
  /** What follows the host in a URL or a connection string, which is usually a database's name. */
  readonly database?: string | undefined;
}

/** As in `--host=db` or `--redis-server=cache`. */
const HOST_OPTION = /(?<=-(?:host|server)=)[\w.-]+/gi;
/** A variable whose whole value may be a host. `POSTGRES_USER=postgres` does not match. */
const HOST_VARIABLE = /host(name)?(_|$)|(server|addr|address|endpoint|url|uri|seeds|nodes)$/i;

export const hostsInVariables = (variables: Variables): Address[] =>
  Object.entries(variables).flatMap(([variable, value]): Address[] => {
    if (HOST_VARIABLE.test(variable) && /^[\w.-]+$/.test(value)) return [{ variable, host: value }];
    return [
      ...addressesIn(value).flatMap(({ hosts, scheme, database }) =>
        hosts
          .filter(({ name }) => /^[\w.-]+$/.test(name))
          .map(({ name }) => ({ variable, host: name, scheme, database })),
      ),
      ...(value.match(HOST_OPTION) ?? []).map((host) => ({ variable, host })),
    ];
  });

const otherServices = (project: Project, name: string): string[] =>
  Object.keys(project.services).filter((other) => other !== name);

/** The services whose host names stand in the variables or in the command of this one. */
export const servicesAddressedBy = (project: Project, name: string): string[] => {
  const hosts = hostsInVariables({
    ...variablesOf(project.services[name] as Service),
    command: programOf(project, name).command,
  }).map(({ host }) => host);
  return otherServices(project, name).filter((other) =>
    hostNamesOf(project, other).some((host) => hosts.includes(host)),
  );
};

/** The services that this one names in `depends_on` or `links`. */
export const servicesDeclaredBy = (project: Project, name: string): string[] => {
  const { depends_on, links } = project.services[name] as Service;
  return otherServices(project, name).filter(
    (other) => other in depends_on || links.some((link) => link.split(':')[0] === other),
  );
};

/** The services that this one uses directly, as far as the file tells. */
export const servicesUsedBy = (project: Project, name: string): string[] => [
  ...new Set([...servicesDeclaredBy(project, name), ...servicesAddressedBy(project, name)]),
];
