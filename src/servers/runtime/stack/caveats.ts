/**
 * Finds the ways in which an application's compose file keeps the test from seeing its queries, or
 * keeps the application from working in the test. For example, an address outside the stack cannot
 * be reached, since the test's network is closed. Each caveat is a sentence for the user. It names
 * variables, and never shows their values.
 */

import { UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import { productOfScheme } from '../../product-signs.ts';
import {
  type Address,
  hostsInVariables,
  servicesAddressedBy,
  servicesUsedBy,
} from './addresses.ts';
import { hasOpenNetwork } from './check-isolable.ts';
import { emptiedFoldersInWords } from './data-folders.ts';
import { isIntermediary } from './products.ts';
import { hostNamesOf, type Project, type Service } from './project.ts';
import { programOf, variablesOf } from './service-program.ts';
import type { Stack } from './stack.ts';

const THIS_CONTAINER = /^(localhost|127\.[\d.]+|0\.0\.0\.0|0)$|\.localhost$/;
export const THIS_MACHINE = /^(host|gateway)\.(docker|containers)\.internal$|^172\.17\.0\.1$/;
const SERVER_VARIABLE = /(^|_)(DB|DATABASE|POSTGRES(QL)?|MYSQL|REDIS|MONGO(DB)?)_?HOST|^PGHOST$/i;
/**
 * Variables for an API that the application calls. Other URLs are often its own public address, or
 * hyperlinks for its pages.
 */
const API_VARIABLE = /(API|ENDPOINT|WEBHOOK|GATEWAY|PAYMENTS?|SMTP)(_(BASE|URL|URI|HOST))*$/i;
/** Addresses in these variables are for the browser, so the container need not reach them. */
const BROWSER_VARIABLE = /PUBLIC|^(VITE|REACT_APP)_/;

const leadsOutside = (project: Project, { variable, host, scheme = '' }: Address): boolean => {
  const isInside = Object.keys(project.services).some((name) =>
    hostNamesOf(project, name).includes(host),
  );
  if (isInside || THIS_CONTAINER.test(host) || BROWSER_VARIABLE.test(variable)) return false;
  const category = productOfScheme(scheme.replace(/\+.*/, ''))?.category;
  if (THIS_MACHINE.test(host) || (category !== undefined && category !== 'web')) return true;
  return SERVER_VARIABLE.test(variable) || (API_VARIABLE.test(variable) && host.includes('.'));
};

/** The names of the variables with which these services would connect to something outside. */
export const outsideVariablesOf = (project: Project, names: readonly string[]): string[] => {
  const addresses = names
    .map((name) => project.services[name] as Service)
    .filter((service) => !hasOpenNetwork(service))
    .flatMap((service) => hostsInVariables(variablesOf(service)))
    .filter((address) => leadsOutside(project, address));
  return [...new Set(addresses.map(({ variable }) => variable))];
};

const outsideCaveats = ({ project, application }: Stack): string[] => {
  const roles = application.map(({ name }) => name);
  const variables = outsideVariablesOf(project, roles);
  if (variables.length === 0) return [];
  return [
    `${list(variables)} ${variables.length === 1 ? 'points' : 'point'} outside the stack, which the test's closed network cannot reach. If your request needs that, replace the value with --env ${variables[0]}=…, where {work} is a stand-in for an HTTP API.`,
  ];
};

/**
 * A pooler connects to its database by itself, so those queries do not pass the test's proxy. We do
 * not quietly leave the pooler out, because it changes what sessions and their locks mean.
 * @throws UsageError if the test would see no query to a server
 */
const poolerCaveats = (
  { project, application, servers, support }: Stack,
  namedServers: readonly string[],
) => {
  const addressed = application.flatMap(({ name }) => servicesAddressedBy(project, name));
  const used = application.flatMap(({ name }) => servicesUsedBy(project, name));
  const poolers = support.filter((name) => used.includes(name) && isIntermediary(project, name));
  return poolers.flatMap((pooler) => {
    const pooledServer = servers.find(({ name }) => servicesUsedBy(project, pooler).includes(name));
    const server = pooledServer?.name ?? 'the server';
    const addressesServer = addressed.includes(server) || namedServers.includes(server);
    const addressesPooler = addressed.includes(pooler);
    if (addressesServer && !addressesPooler) return [];
    // With both addresses, or with neither, some queries may still go straight to the server.
    if (addressesServer === addressesPooler) {
      return [`The test cannot see or delay the queries that go through ${pooler}.`];
    }
    const variable = application
      .flatMap(({ name }) => hostsInVariables(variablesOf(project.services[name] as Service)))
      .find(({ host }) => hostNamesOf(project, pooler).includes(host))?.variable;
    throw new UsageError(
      `${project.file}: the application reaches ${server} only through ${pooler}, where the test cannot see or delay its queries`,
      {
        hint: `For the test, give it the address of ${server} itself, by setting ${variable ?? 'its variable'} with --env.`,
        suggests: '--env',
      },
    );
  });
};

const fastCgiCaveats = ({ project, application: [webRole] }: Stack): string[] => {
  if (webRole === undefined) return [];
  const { image, tag, command } = programOf(project, webRole.name);
  // Without a command the image's default runs, which is PHP-FPM in `php:8.3-fpm`.
  const runsFpm =
    command === '' ? image === 'php' && /fpm/.test(tag) : /php-fpm\S*( -\S+)*$/.test(command);
  if (!runsFpm) return [];
  return [
    `${webRole.name} runs PHP-FPM, which does not speak HTTP, and the test sends its requests straight to each instance. Give it a command that serves HTTP in a second compose file, such as \`php -S 0.0.0.0:8000 -t public\`.`,
  ];
};

/**
 * @param namedServers the servers that a placeholder in `--env` names, such as `db` for `{db}`
 * @throws UsageError if the test could see nothing of a server's traffic
 */
export const caveatsOf = (stack: Stack, namedServers: readonly string[]): string[] => [
  ...poolerCaveats(stack, namedServers),
  ...fastCgiCaveats(stack),
  ...outsideCaveats(stack),
  ...emptiedFoldersInWords(stack),
];
