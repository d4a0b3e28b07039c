/**
 * What each part of a command that `--shard` splits records about its options, so that `merge` can
 * check that all parts agree. Reports become artifacts of CI jobs, so they must hold no secret.
 */
import { hash } from 'node:crypto';
import type { Source } from '../../model/custom-lock.ts';
import { isRecord } from '../../model/is-record.ts';
import {
  OPTIONS,
  type OptionName,
  type OptionWith,
  optionsWhere,
} from '../../model/options/table.ts';
import { DIGEST, type Shard } from '../../model/shard.ts';
import { PRODUCTS } from '../../model/topology.ts';
import { isServerCommand } from '../../servers/kinds/other/server-command.ts';
import { readHeaders } from '../requests/read-headers.ts';
import { readRequests } from '../requests/read-requests.ts';
import type { RunFlags } from '../run-flags.ts';
import { isPlainVariable } from '../stored-runs/secrets.ts';

/** Each machine may have the project in another folder, so that folder is left out of paths. */
const textOf = (value: unknown): string => {
  const sorted = isRecord(value) ? Object.fromEntries(Object.entries(value).sort()) : value;
  const text = typeof sorted === 'string' ? sorted : JSON.stringify(sorted);
  return text.replaceAll(`${process.cwd()}/`, './');
};

const digestOf = (value: unknown): string => DIGEST + hash('sha256', textOf(value)).slice(0, 12);

/**
 * A value from the machine's environment, or a value that may be secret, counts only by its name.
 */
const comparedVariable = ([name, value]: readonly [string, string]): string =>
  process.env[name] !== value && isPlainVariable(name, value) ? `${name}=${value}` : name;

type PartlyCompared = {
  readonly [Name in OptionWith<{ changesVerdict: 'in part' }>]: (
    value: NonNullable<RunFlags[Name]>,
  ) => unknown;
};

/**
 * The part of each of these options on which the machines must agree. Addresses and secret values
 * are left out, since each machine may have tokens and running servers of its own.
 */
const PARTLY_COMPARED: PartlyCompared = {
  data: (data) => PRODUCTS.find((name) => name === data) ?? digestOf(data),
  server: (servers) => digestOf(servers.map((text) => isServerCommand(text) && text)),
  ownRedis: (addresses) => addresses.length,
  env: (variables) => digestOf(Object.entries(variables).map(comparedVariable).sort()),
  request: (requests) => digestOf(readRequests(requests)),
  header: (headers) => Object.keys(readHeaders('--header', headers)).sort().join(),
};

const recordOf = (name: OptionName, value: unknown): unknown => {
  switch (OPTIONS[name].changesVerdict) {
    case 'digest':
      return digestOf(value);
    case 'as a set':
      return [...new Set(value as string[])].sort().join();
    case 'in part':
      return PARTLY_COMPARED[name as keyof PartlyCompared](value as never);
    default:
      return value;
  }
};

/** `source` is the user's program or module, if the command has one. */
export const shardOptionsOf = (flags: RunFlags, source: Source | undefined): Shard['options'] => {
  const typed = { ...flags, ...flags.typedNames };
  const options = optionsWhere(({ changesVerdict }) => changesVerdict)
    .filter((name) => typed[name] !== undefined)
    .map((name) => [name, textOf(recordOf(name, typed[name]))])
    .filter(([, text]) => text !== '' && text !== '{}');
  return {
    ...Object.fromEntries(options),
    ...(source?.kind === 'program' && { program: digestOf(source.command) }),
  };
};
