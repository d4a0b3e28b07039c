/**
 * Fills in the placeholders that the user may write in their program's command, in `--load`, in the
 * values of `--env`, and in the files that `--env NAME=@file` names. For example,
 * `--env 'URL=redis://{host}:{port}'` gets the address of the test's server, and `{listen}` becomes
 * a free port. All other braces stay as they are.
 *
 * Each instance of the program gets its own values. A *template* is a variable or a file before it
 * is filled in.
 */

import { isUtf8 } from 'node:buffer';
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  type CustomLockAssignment,
  type Source,
  serviceOptionsOf,
  type Templates,
} from '../../model/custom-lock.ts';
import { DATA_NODE } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { hasPlaceholder, placeholderNamesIn, withPlaceholders } from '../../model/placeholder.ts';
import { rolesOf } from '../../model/roles.ts';
import { appRequestsOf, LISTEN, type ServiceOptions } from '../../model/service.ts';
import type { LockServers, TopologyKind } from '../../model/topology.ts';
import { writeClientFiles } from '../../servers/client-files.ts';
import type { ClientAddresses } from '../../servers/kind.ts';

type Variables = Readonly<Record<string, string>>;
type Values = ReadonlyMap<string, string>;

/** `listen`, `listen2`, `listen3`, … */
export const isFreePort = (name: string): boolean => /^listen([2-9]|[1-9]\d)?$/.test(name);

/**
 * The placeholders of servers. `hasDefault`: `{server}`, `{host}` and `{port}` stand for one of
 * them.
 */
export const serverPlaceholders = (servers: readonly string[], hasDefault: boolean): string[] => [
  ...servers.flatMap((name) => [name, `${name}.host`, `${name}.port`]),
  ...(hasDefault ? ['server', 'host', 'port'] : []),
];

/** Undefined if there is no readable file at this path. */
const fileOf = (path: string): Templates['files'][string] | undefined => {
  try {
    const stat = statSync(path);
    if (!stat.isFile()) return undefined;
    const bytes = readFileSync(path);
    // Latin-1 has a character for each byte, so the copy keeps the bytes of any other encoding.
    const encoding = isUtf8(bytes) ? undefined : 'latin1';
    const text = bytes.toString(encoding);
    return { name: basename(path), text, mode: stat.mode & 0o777, ...(encoding && { encoding }) };
  } catch {
    return undefined;
  }
};

/**
 * Sorts the variables of `--env` into plain values and the files that `@path` names.
 * @param hasUsersServers True with `--server` or `--stack`, where `@` always names a file. With
 *   `--on` it does only if that file exists and has a placeholder, so that `@daily` or Java's
 *   `@argfile` is passed on as it is.
 * @throws UsageError if a file is missing
 */
export const templatesOf = (userVariables: Variables, hasUsersServers: boolean): Templates => {
  const variables: Record<string, string> = {};
  const files: Record<string, Templates['files'][string]> = {};
  for (const [name, value] of Object.entries(userVariables)) {
    // `--env NAME` passes on a variable of the user's shell. That may be a secret with any
    // characters, so it reaches the program unchanged, unless it has `{listen}`.
    const isPassedByName = process.env[name] === value;
    if (isPassedByName && !hasPlaceholder(value, LISTEN)) continue;
    const file = value.startsWith('@') ? fileOf(value.slice(1)) : undefined;
    if (file && (hasUsersServers || placeholderNamesIn([file.text]).length > 0)) {
      files[name] = file;
    } else if (!hasUsersServers || !value.startsWith('@')) {
      variables[name] = value;
    } else {
      throw new UsageError(
        `--env ${name}: its value begins with @, and there is no file of that name`,
        {
          hint: `To pass on a value that begins with @, set ${name} in the environment, and give its name alone: --env ${name}.`,
        },
      );
    }
  }
  return { variables, files };
};

/** All texts that the program itself gets. */
export const templateTextsOf = (
  source: Source | undefined,
  { variables, files }: Templates,
): string[] => [
  ...(source?.kind === 'program' ? source.command : []),
  ...(source ? rolesOf(source).flatMap(({ command }) => command ?? []) : []),
  ...Object.values(variables),
  ...Object.values(files).map(({ text }) => text),
];

/**
 * The shell commands that send or prepare requests, and the one that prints the data after them.
 */
export const requestScriptsOf = (options: ServiceOptions): string[] =>
  [
    options.client,
    options.prepare,
    ...appRequestsOf(options).flatMap((request) => [
      request.prepare,
      'command' in request ? request.command : undefined,
    ]),
    options.state,
  ].filter((script) => script !== undefined);

/** The shell commands that run beside the program. */
export const scriptsOf = (source: Source): string[] =>
  [
    source.setup ?? [],
    requestScriptsOf(serviceOptionsOf(source)),
    serviceOptionsOf(source).verify ?? [],
  ].flat();

/**
 * Turns `redis://db:6379/0` into `db:6379`, `db` and `6379`. Of a list, the first address counts.
 */
const addressHostAndPortOf = (address: string): string[] =>
  /([^/@,]+):(\d+)(?=$|[/,?])/.exec(address)?.slice(0, 3) ?? [];

/**
 * Returns a function that gives the value of a server's placeholder, or undefined for any other
 * name.
 */
const serverValues = (
  on: TopologyKind,
  serverAddresses: ServerAddresses,
): ((name: string) => string | undefined) => {
  const { servers, addresses } = serverAddresses;
  // To the user, a server of theirs and its replica are one.
  const replicas = on === 'other' ? servers.pairs?.map(({ replica }) => replica) : undefined;
  const names = servers.nodes.map(({ name }) => name).filter((name) => !replicas?.includes(name));
  const sentinels = addresses.sentinels.map(({ host, port }) => `${host}:${port}`);
  const sentinelNames = sentinels.map((_, index) => `sentinel-${index + 1}`);
  // Three values for each server and three for the default, in the order of `serverPlaceholders`.
  const parts = [
    ...names.map((_, index) => addresses.nodes[index] ?? addresses.url),
    ...sentinels,
    addresses.url,
  ].flatMap(addressHostAndPortOf);
  // Our own servers always have a default address. The user's (`other`) do only if there is one
  // server.
  const hasDefault = on !== 'other' || names.length === 1;
  const values: Values = new Map(
    serverPlaceholders([...names, ...sentinelNames], hasDefault)
      .map((name, index) => [name, parts[index] ?? ''] as const)
      .reverse(), // in a Map the last entry wins, so after reversing, a server called `host` overrides the default
  );
  // Some scenarios of `--on etcd` start only one member. There `{etcd-2}` stands for that one.
  const hasOneMember = on !== 'other' && names.length === 1;
  // `{data}`, `{data.host}` and `{data.port}` stand for the database of `--data`.
  const { data } = addresses;
  const dataValues = new Map(
    data &&
      serverPlaceholders([DATA_NODE], false).map((name, index) => [
        name,
        addressHostAndPortOf(`${data.host}:${data.port}`)[index],
      ]),
  );
  return (name) =>
    dataValues.get(name) ??
    values.get(name) ??
    (hasOneMember ? values.get(name.replace(/-\d+\b/, '-1')) : undefined);
};

interface ServerAddresses {
  readonly servers: Pick<LockServers, 'nodes' | 'pairs'>;
  readonly addresses: ClientAddresses;
}

export interface FilledIn {
  /** The lock's environment, with the paths of its files. */
  readonly environment: Variables;
  readonly fill: (text: string) => string;
}

/**
 * Fills in the variables of one instance, and writes its files. It may be called for each start,
 * since the address of a forwarder changes.
 */
export const fillPlaceholders = (
  lock: Pick<CustomLockAssignment, 'on' | 'environment' | 'resources'>,
  serverAddresses: ServerAddresses,
): FilledIn => {
  const { environment, resources: instance } = lock;
  const serverValueOf = serverValues(lock.on, serverAddresses);
  // The instance's own values are `{folder}` and its free ports.
  const values = new Map([...Object.entries(instance.values), ['work', environment['WORK_URL']]]);
  const fill = (text: string): string =>
    withPlaceholders(text, (name) => serverValueOf(name) ?? values.get(name));
  const write = (
    variable: string,
    { name, text, mode, encoding }: Templates['files'][string],
  ): string => {
    const path = join(instance.fileFolder, variable, name);
    mkdirSync(dirname(path), { recursive: true });
    rmSync(path, { force: true }); // it may be read-only
    writeFileSync(path, fill(text), { mode, encoding: encoding ?? 'utf8' });
    return path;
  };
  const filled = [
    ...Object.entries(instance.variables).map(([name, value]) => [name, fill(value)]),
    ...Object.entries(instance.files).map(([name, file]) => [name, write(name, file)]),
  ];
  // Some clients read their addresses from a file, such as that in KUBECONFIG.
  const clientFiles = writeClientFiles(serverAddresses.addresses, instance.fileFolder, 'client');
  return { environment: { ...environment, ...Object.fromEntries(filled), ...clientFiles }, fill };
};
