/**
 * Refuses a placeholder for a server that the test does not start. The program would get the braces
 * as its address, and the test would blame it for the errors.
 *
 * Braces also belong to JSON, to scripts and to the hash tags of Redis, which may have any name.
 * So a name counts only where an address belongs.
 */

import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { DATA_NODE } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { placeholderNamesIn } from '../../model/placeholder.ts';
import { rolesOf } from '../../model/roles.ts';
import { appRequestsOf } from '../../model/service.ts';
import {
  KEY_STORING_ROLES,
  PRODUCT_NAMES,
  productOfOn,
  SENTINEL_NAMES,
} from '../../model/topology.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { isFreePort, serverPlaceholders, templatesOf } from '../../testbed/drivers/placeholders.ts';
import { serverNamesOf } from '../../testbed/users-servers.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { type RunFlags, serverOrStackOption } from '../run-flags.ts';

interface Template {
  /** Where the user has written it, such as `--env DB`. */
  readonly place: string;
  readonly text: string;
  /** A file of settings may have a syntax of its own, such as Caddy's `{upstream.host}`. */
  readonly isFile?: true;
}

const DEFAULT_NAMES = serverPlaceholders([], true);
const DATA_NAMES = serverPlaceholders([DATA_NODE], false);
const OTHER_NAMES = ['folder', 'work', 'job'];

/** The start of a value, of an option's argument, of a setting, or of a URL's host or port. */
const BEFORE_ADDRESS = /(?:^|\/\/|[@=]["']?|[\w}]:|\w"?: +["']?|(?:^|\s)--?[\w-]+ )$/;
const BEFORE_DATABASE_HOST =
  /\b(?:redis|valkey|postgres|mysql|mariadb|mongodb)[\w+]*:\/\/(?:\S*@)?$/;
const AFTER_ADDRESS = /^(?:$|[/?,\s"']|:\d|:\{[\w.-]*port\})/;
/** As in `cache:{data}`, which is a key and no host with its port. */
const BEFORE_KEY_PART = /[\w}]:$/;

const standsForAddress = (name: string, { text, isFile }: Template): boolean => {
  const isOurs = [...DEFAULT_NAMES, ...DATA_NAMES].includes(name);
  const isPartOfAddress = /\.(?:host|port)$/.test(name);
  if (isOurs && isPartOfAddress) return true;
  const pieces = text.split(`{${name}}`);
  return pieces.slice(1).some((after, index) => {
    const before = pieces[index] ?? '';
    if (!AFTER_ADDRESS.test(after)) return false;
    if (BEFORE_DATABASE_HOST.test(before)) return true;
    if (BEFORE_KEY_PART.test(before) && !name.endsWith('port')) return false;
    return (isOurs || (isPartOfAddress && !isFile)) && BEFORE_ADDRESS.test(before);
  });
};

const templatesIn = (source: Source, flags: RunFlags): Template[] => {
  const options = serviceOptionsOf(source);
  const hasOwnServers = serverOrStackOption(flags) !== undefined;
  const { variables, files } = templatesOf(flags.env ?? {}, hasOwnServers);
  const at = (place: string, ...texts: readonly (string | undefined)[]): Template[] =>
    texts.flatMap((text) => (text === undefined ? [] : { place, text }));
  return [
    ...Object.entries(variables).flatMap(([name, text]) => at(`--env ${name}`, text)),
    ...Object.values(files).map(({ name, text }) => ({ place: name, text, isFile: true as const })),
    ...rolesOf(source).flatMap(({ name, command }) => at(`the process "${name}"`, command)),
    ...at('the command of your program', ...(source.kind === 'program' ? source.command : [])),
    ...at('--setup', source.setup),
    ...at('--prepare', options.prepare),
    ...at('--verify', ...[options.verify ?? []].flat()),
    ...at('--state', options.state),
    ...at('--load', options.load),
    ...at('--client', options.client),
    ...appRequestsOf(options).flatMap((request) => {
      const command = 'command' in request ? request.command : undefined;
      return at(`the request "${request.name}"`, request.prepare, command);
    }),
  ];
};

/**
 * An HTTP request gets no address but `{listen}`. Its body may carry a template of the application,
 * so only these forms count.
 */
const ADDRESSES_IN_REQUEST = [
  /(?<![$#%{])\{(?:data\.host|data\.port|listen[2-9])\}/,
  /(?<=\/\/)\{(?:data|server)\}/,
  /(?<![$#%{])\{work\}(?=\/)|(?<=")\{work\}(?=")/,
];

const checkHttpRequests = (source: Source): void => {
  for (const request of appRequestsOf(serviceOptionsOf(source))) {
    if (!('http' in request)) continue;
    const { path, headers = {}, body = '' } = request.http;
    const text = [path, ...Object.values(headers), body].join('\n');
    const [found] = ADDRESSES_IN_REQUEST.flatMap((pattern) => pattern.exec(text) ?? []);
    if (found === undefined) continue;
    throw new UsageError(
      `nothing fills ${found} in the request "${request.name}", since an HTTP request gets only {listen} and {job}`,
      { hint: `Add --env 'ADDRESS=${found}', and write \${ADDRESS} in the request.` },
    );
  }
};

interface Servers {
  /** Undefined if only a module will say which servers it needs. */
  readonly names: readonly string[] | undefined;
  /** Whether `{server}`, `{host}` and `{port}` stand for one of them. */
  readonly hasDefault: boolean;
}

const serversOf = (source: Source, flags: RunFlags): Servers => {
  if (serverOrStackOption(flags)) {
    const names = serverNamesOf(usersServersIn(flags, source));
    return { names, hasDefault: names.length === 1 };
  }
  if (flags.on === undefined) return { names: undefined, hasDefault: true };
  const { nodes } = planCluster(readBuiltInServers(flags), { topologies: [flags.on], apart: [] });
  const names = nodes.flatMap(({ name, role }) => (KEY_STORING_ROLES.includes(role) ? name : []));
  const sentinels = flags.on === 'sentinel' ? SENTINEL_NAMES : [];
  return { names: [...names, ...sentinels], hasDefault: true };
};

const isFilled = (name: string, { data }: Source, { names, hasDefault }: Servers): boolean => {
  if (DATA_NAMES.includes(name) && data !== undefined) return true;
  if (!names) return !DATA_NAMES.includes(name);
  // With only one member of a cluster, `{etcd-2}` stands for `{etcd-1}`.
  const known = serverPlaceholders(names, hasDefault);
  return known.includes(name) || known.includes(name.replace(/-\d+\b/, '-1'));
};

const hintForData = ({ on, server, stack }: RunFlags): string => {
  if (stack) return 'Write the name of a service of your compose file in the braces.';
  const option = on ?? server?.join();
  const product = productOfOn(option);
  if (product === undefined || product === 'redis') {
    return 'Start that server with --data, as in --data postgresql.';
  }
  const name = PRODUCT_NAMES[product];
  return `For ${name} with a Redis beside it, use --on ${option} --data redis. For ${name} alone, write {server}, {host} and {port}.`;
};

const hintForServer = ({ data }: Source, { names = [], hasDefault }: Servers): string => {
  const known = [...(hasDefault ? ['server'] : names), ...(data === undefined ? [] : [DATA_NODE])];
  const further = data === undefined && hasDefault ? ' For a second server, add --data.' : '';
  return `The servers of this test are at ${list(known.map((name) => `{${name}}`))}.${further}`;
};

/** @throws UsageError naming the first placeholder that nothing would fill */
export const checkPlaceholdersFilled = (source: Source, flags: RunFlags): void => {
  checkHttpRequests(source);
  const addresses = templatesIn(source, flags).flatMap((template) =>
    placeholderNamesIn([template.text])
      .filter((name) => !isFreePort(name) && !OTHER_NAMES.includes(name))
      .filter((name) => standsForAddress(name, template))
      .map((name) => ({ name, place: template.place })),
  );
  if (addresses.length === 0) return;
  const servers = serversOf(source, flags);
  const { name, place } = addresses.find((one) => !isFilled(one.name, source, servers)) ?? {};
  if (name === undefined) return;
  const isData = DATA_NAMES.includes(name);
  const whyNoServer = DEFAULT_NAMES.includes(name) ? 'several servers' : 'no server of that name';
  const why = isData ? 'no server of --data' : whyNoServer;
  throw new UsageError(`nothing fills {${name}} in ${place}, since this test has ${why}`, {
    hint: isData ? hintForData(flags) : hintForServer(source, servers),
  });
};
