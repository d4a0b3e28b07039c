/**
 * Turns a collection of requests, in Postman, Bruno or Hurl, into a client. The client's command
 * sets the variables in the most frequent origin, such as `{{baseUrl}}`, to the test's address.
 * This file then checks that every request would really go to the test.
 */
import { posix } from 'node:path';
import {
  addressVariables,
  expanded,
  leadsToTest,
  originsOf,
  type Variables,
  variablesIn,
} from './address-variables.ts';
import { addressWord, type Client, captures, firstFew } from './client.ts';
import { isBelow, readText } from './client-files.ts';
import { isLocal, originOf, recordPortFor } from './url-parts.ts';

export interface Environment {
  /** The words that select it on the runner's command line. */
  readonly option: string;
  readonly values: Variables;
}

export interface Collection {
  readonly name: string;
  readonly folder: string;
  readonly requests: readonly { readonly url: string; readonly path: string }[];
  /** The text of its requests, in which variables are used. */
  readonly text: string;
  readonly defaults: Variables;
  readonly environments: readonly Environment[];
  /** The variables that it sets while it runs, which overrides the command line. */
  readonly assigned: readonly string[];
  readonly changes: readonly string[];
  /** The runner's option that sets a variable. */
  readonly variableOption: string;
  command(options: readonly string[]): string;
}

const README_OR_SCRIPT = /(^|\/)(Makefile|justfile|package\.json|readme\.md|[^/]+\.sh)$/i;
/** Matches `host=http://localhost/api` as well as `URL=${URL:-http://localhost/api}`. */
const URL_ASSIGNMENT = /\b([\w-]{1,64})(?:=|:-)["']?(https?:\/\/[\w.:/-]+)/g;

/** The addresses that the scripts and the READMEs around a collection give to its variables. */
const documentedAddresses = (folder: string, paths: readonly string[]): Variables =>
  new Map(
    paths
      .filter((path) => README_OR_SCRIPT.test(path) && isBelow(posix.dirname(path), `${folder}/`))
      .flatMap((path) => [...(readText(path) ?? '').matchAll(URL_ASSIGNMENT)])
      .map(([, name = '', url = '']) => [name, url]),
  );

/**
 * Later layers win. Empty values are ignored, because an exported collection often declares a
 * variable without a value.
 */
const merged = (...layers: readonly (Variables | undefined)[]): Variables =>
  new Map(layers.flatMap((layer) => [...(layer ?? [])].filter(([, value]) => value !== '')));

/** The variables that scripts set, as in `pm.environment.set('token', …)` or `bru.setVar(…)`. */
export const assignedByScripts = (scripts: string): string[] =>
  captures(scripts, /\.set(?:\w*Var\w*)?\(\s*["'`]([^"'`\n]+)/g);

/** A script may compute an address in any way, so only the user can tell where it leads. */
export const scriptChanges = (path: string, scripts: string): string[] => {
  const [call] = captures(
    scripts,
    /\b(sendRequest|setUrl|axios|fetch(?=\()|request\.url(?= ?=[^=]))\b/g,
  );
  const change = `A script in ${path} uses ${call}. Make sure that it takes its address from a variable that \`client\` sets.`;
  return call === undefined ? [] : [change];
};

const changesForOtherOrigins = (
  collection: Collection,
  values: Variables,
  variablesToSet: Variables,
): string[] => {
  const requestsElsewhere = collection.requests.filter(({ url }) => !leadsToTest(url, values));
  if (requestsElsewhere.length === 0) return [];
  const files = firstFew(requestsElsewhere.map(({ path }) => path));
  const origins = firstFew(originsOf(requestsElsewhere.map(({ url }) => url)));
  const [name] = [...variablesToSet].find(([, value]) => value.startsWith('{url}')) ?? [];
  const replacement = name
    ? `{{${name}}}, which \`client\` sets to ${variablesToSet.get(name)}`
    : `{{appUrl}}, and add \`${collection.variableOption} appUrl={url}\` to \`client\``;
  return [
    `In ${files}, requests go to ${origins}. If that is your application, let them begin with ${replacement}. Otherwise remove those requests.`,
  ];
};

const unsetAdvice = ({ text, assigned, variableOption }: Collection, known: readonly string[]) => {
  const unset = [...new Set(variablesIn(text))].filter(
    (name) => /^[\w-]+$/.test(name) && !known.includes(name) && !assigned.includes(name),
  );
  const advice = `Your requests have no value for ${firstFew(unset)}. Add each to \`client\`, as in \`${variableOption} ${unset[0]}=VALUE\`.`;
  return unset.length > 0 ? [advice] : [];
};

export const collectionClient = (collection: Collection, paths: readonly string[]): Client => {
  const { name, defaults, assigned, variableOption } = collection;
  const urls = collection.requests.map(({ url }) => url);
  const mainOrigin = originsOf(urls).find((candidate) => candidate.includes('{{')) ?? '';
  const environmentsWithAddress = collection.environments.filter(({ values }) =>
    variablesIn(mainOrigin).some((variable) => values.has(variable)),
  );
  // Only an environment that points to this machine is passed to the runner. Any other may have the
  // credentials of production, so we take only the path of its address, such as `/api`.
  const localEnvironment = environmentsWithAddress.find(({ values }) =>
    isLocal(expanded(mainOrigin, merged(defaults, values))),
  );
  const documented = documentedAddresses(collection.folder, paths);
  const usualValues = merged(
    documented,
    environmentsWithAddress[0]?.values,
    defaults,
    localEnvironment?.values,
  );
  const recordPort = recordPortFor(urls);
  const foundAddresses = addressVariables(urls, usualValues);
  const variablesToSet =
    foundAddresses.size > 0 || recordPort ? foundAddresses : new Map([['baseUrl', '{url}']]);
  const values = new Map([...defaults, ...(localEnvironment?.values ?? []), ...variablesToSet]);
  const overridden = assigned.filter((variable) => variablesToSet.has(variable));
  const removeAssignment = `The requests or their scripts set ${firstFew(overridden)} themselves, which overrides the test's address. Remove that assignment.`;
  const isPathUnknown =
    originOf(expanded(mainOrigin, usualValues)).endsWith('}}') && foundAddresses.size > 0;
  const pathAdvice = `Found no usual value for ${mainOrigin}. If it should end in a path such as /api, add that in \`client\`.`;
  return {
    name,
    recordPort,
    command: collection.command([
      ...(localEnvironment ? [localEnvironment.option] : []),
      ...[...variablesToSet].map((entry) => `${variableOption} ${addressWord(entry.join('='))}`),
    ]),
    changes: [
      ...collection.changes,
      ...(recordPort ? [] : changesForOtherOrigins(collection, values, variablesToSet)),
      ...(overridden.length > 0 ? [removeAssignment] : []),
    ],
    advice: [
      ...(isPathUnknown ? [pathAdvice] : []),
      ...unsetAdvice(collection, [...values.keys()]),
    ],
  };
};
