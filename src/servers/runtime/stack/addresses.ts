/**
 * Finds the addresses in a service's variables, such as the host `db` in
 * `DATABASE_URL=postgres://app@db/shop`. They show which other services it uses, also where the
 * compose file has no `depends_on`.
 */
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

const FORMS = [
  // postgres://app:secret@db:5432/shop
  /(?<scheme>[a-z][\w+]*):\/\/(?:[^\s/]*@)?(?<host>[\w.-]+)(?::\d+)?(?:\/(?<database>[\w$-]+))?/gi,
  // app:secret@tcp(db:3306)/shop, as Go's MySQL driver has it
  /tcp\((?<host>[\w.-]+)(?::\d+)?\)(?:\/(?<database>[\w$-]+))?/g,
  // host=db dbname=shop, or Server=db;Database=shop
  /\b(?:host|server|data source)=(?<host>[\w.-]+)(?:.*\b(?:dbname|database)=(?<database>[\w$-]+))?/gi,
  // kafka-1:9092,kafka-2:9092
  /(?:^|[\s,;=])(?<host>[a-z][\w.-]*|\d+(?:\.\d+){3}):\d{2,5}(?=$|[\s,;/])/gi,
];

/** A variable whose whole value may be a host. `POSTGRES_USER=postgres` does not match. */
const HOST_VARIABLE = /host(name)?(_|$)|(server|addr|address|endpoint|url|uri|seeds|nodes)$/i;

export const addressesIn = (variables: Variables): Address[] =>
  Object.entries(variables).flatMap(([variable, value]): Address[] => {
    if (HOST_VARIABLE.test(variable) && /^[\w.-]+$/.test(value)) return [{ variable, host: value }];
    return FORMS.flatMap((form) =>
      [...value.matchAll(form)].map(({ groups = {} }) => {
        const { host = '', scheme, database } = groups;
        return { variable, host, scheme, database };
      }),
    );
  });

const otherServices = (project: Project, name: string): string[] =>
  Object.keys(project.services).filter((other) => other !== name);

/** The services whose host names stand in the variables or in the command of this one. */
export const servicesAddressedBy = (project: Project, name: string): string[] => {
  const hosts = addressesIn({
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
