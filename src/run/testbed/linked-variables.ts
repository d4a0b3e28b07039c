/**
 * Tells a program where its servers are, through the contender's own links. In a variable, `{server}` becomes the address of a link. `@kubeconfig.yml` becomes the
 * path of a copy of that file, in which the addresses are filled in too. All other braces stay as they are.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import type { Address, LockServers } from '../../model/topology.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';

type Variables = Readonly<Record<string, string>>;

interface NamedAddress {
  readonly name: string;
  readonly address: Address;
}

const NAME = /\{([\w.-]+)\}/g;

/** The values of all names: `{mongo-1}`, `{mongo-1.host}`, `{mongo-1.port}`; of a single server also `{server}`, `{host}` and `{port}`. */
const valuesOf = (servers: readonly NamedAddress[]): ReadonlyMap<string, string> => {
  const [only, ...others] = servers;
  const values = servers.flatMap(({ name, address: { host, port } }) => [
    [name, `${host}:${port}`] as const,
    [`${name}.host`, host] as const,
    [`${name}.port`, String(port)] as const,
  ]);
  if (!only || others.length > 0) return new Map(values);
  const { host, port } = only.address;
  return new Map([...values, ['server', `${host}:${port}`], ['host', host], ['port', String(port)]]);
};

const filledIn = (text: string, values: ReadonlyMap<string, string>): string =>
  text.replace(NAME, (whole, name) => values.get(name) ?? whole);

/** What is passed on by its name alone, with the value that it has here, is not ours to change. */
const isPassedOn = ([name, value]: readonly [string, string]): boolean => process.env[name] === value;

const templatesIn = (variables: Variables): (readonly [name: string, value: string])[] =>
  Object.entries(variables).filter((one) => !isPassedOn(one));

const fileIn = (value: string): string | undefined => (value.startsWith('@') ? value.slice(1) : undefined);

/** All names in braces. @throws UsageError if a file is missing */
const placeholdersIn = (variables: Variables): string[] => {
  const texts = templatesIn(variables).map(([name, value]) => {
    const file = fileIn(value);
    if (file === undefined) return value;
    // The value may be a password, so it is not in the message.
    if (!existsSync(file))
      throw new UsageError(`--env ${name}: its value begins with @, and there is no file of that name`, {
        hint: `To pass on a value that begins with @, set ${name} in the environment, and give its name alone: --env ${name}.`,
      });
    return readFileSync(file, 'utf8');
  });
  return texts.flatMap((text) => [...text.matchAll(NAME)].map(([, name = '']) => name));
};

/** Those of the servers whose address, host or port a variable asks for by name. @throws UsageError if a file is missing */
export const serversNamedIn = (variables: Variables, servers: readonly string[]): string[] => {
  const placeholders = placeholdersIn(variables);
  return servers.filter((name) => [name, `${name}.host`, `${name}.port`].some((one) => placeholders.includes(one)));
};

const knownNames = (servers: readonly string[]): string[] => [
  ...valuesOf(servers.map((name) => ({ name, address: { host: '', port: 0 } }))).keys(),
];

const usedNames = (variables: Variables, servers: readonly string[]): string[] =>
  placeholdersIn(variables).filter((name) => knownNames(servers).includes(name));

/** @throws UsageError if a file is missing, or the program would never hear of a server */
export const checkVariables = (variables: Variables, names: readonly string[]): void => {
  if (usedNames(variables, names).length > 0) return;
  const [first = 'server'] = names;
  throw new UsageError('the program is not told where its server is, and no fault would reach it', {
    hint: `Write {${first}} in the place of the address: --env 'URL=http://{${first}}', or in a file that --env names: --env 'CONFIG=@config.yml'. There are ${list(knownNames(names).map((name) => `{${name}}`))}.`,
  });
};

/** A program that gets only ports expects them on 127.0.0.1, where local links are not. */
export const namesOnlyPorts = (variables: Variables, names: readonly string[]): boolean => {
  const used = usedNames(variables, names);
  return used.length > 0 && used.every((name) => /(^|\.)port$/.test(name));
};

export class LinkedVariables implements Disposable {
  readonly #variables: Variables;
  /** Files may have secrets, so they are in no run folder. */
  readonly #folder: string;

  constructor(variables: Variables, project: string) {
    this.#variables = variables;
    this.#folder = makeTempFolder(project);
  }

  /** `nodes`: the contender's links. */
  of(contender: string, { nodes }: Pick<LockServers, 'nodes'>): Variables {
    const values = valuesOf(nodes);
    const folder = join(this.#folder, contender);
    return Object.fromEntries(
      templatesIn(this.#variables).map(([name, value]) => {
        const file = fileIn(value);
        if (file === undefined) return [name, filledIn(value, values)];
        const copy = join(folder, name, basename(file));
        mkdirSync(join(folder, name), { recursive: true });
        writeFileSync(copy, filledIn(readFileSync(file, 'utf8'), values), { mode: 0o600 });
        return [name, copy];
      }),
    );
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
