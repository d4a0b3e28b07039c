/** Fills a command's variables into the URLs of its Postman, Bruno or Hurl requests. */
import { existsSync } from 'node:fs';
import { expanded, type Variables, variablesIn } from '../init/clients/address-variables.ts';
import { brunoCollections, brunoVariablesIn } from '../init/clients/bruno.ts';
import type { Collection } from '../init/clients/collection.ts';
import { hurlCollections, hurlEnvironmentOf } from '../init/clients/hurl.ts';
import { filesNamedBy } from '../init/clients/named-files.ts';
import { postmanCollections, postmanVariablesIn } from '../init/clients/postman.ts';
import { originOf } from '../init/clients/url-parts.ts';
import {
  assignmentsIn,
  type Invocation,
  isComputed,
  optionValues,
  pathFrom,
} from '../init/invocations.ts';
import { type Destinations, IN_COMMAND, isFixed, type Reader } from './destinations.ts';

/** One source of a collection's variables. */
interface Layer {
  readonly path: string;
  readonly values: Variables;
}

/** These options bring variables from files that are not read here. */
const UNREAD_OPTION =
  /^(-d|--iteration-data|--(csv|json)-file-path|--global-env|--secrets-file)(=|$)/;

const SETS_VARIABLE = /^(--[\w-]+=)?\w[\w.-]*=/;

const typedLayer = ({ words }: Invocation, ...options: string[]): Layer => ({
  path: IN_COMMAND,
  values: new Map(assignmentsIn(optionValues(words, ...options))),
});

const fileLayers = (
  { folder }: Invocation,
  names: readonly string[],
  read: (path: string) => Variables,
): Layer[] =>
  names.map((name) => pathFrom(folder, name)).map((path) => ({ path, values: read(path) }));

/** @param layers of which later ones win */
const destinationsOf = (
  collection: Collection,
  { words }: Invocation,
  layers: readonly Layer[],
): Destinations => {
  const { name, requests, assigned, changes, variableOption, text } = collection;
  const values = new Map(
    layers.flatMap((layer) => [...layer.values]).filter(([key]) => !assigned.includes(key)),
  );
  const fixed = requests
    .map(({ url, path }) => {
      const [variable = ''] = variablesIn(originOf(url));
      return {
        // Postman and Bruno add a missing scheme.
        url: expanded(url, values).replace(/^(?!\w+:\/\/)/, 'http://'),
        path: layers.findLast((layer) => layer.values.has(variable))?.path ?? path,
        wholeVariable: /^\{\{([^{}]+)\}\}$/.exec(originOf(url))?.[1],
      };
    })
    .filter(({ url }) => isFixed(url));
  // The test's address may also be in an option such as --connect-to, or in a header or a body.
  const hasComputedOption = words.some((word) => isComputed(word) && !SETS_VARIABLE.test(word));
  const usesComputedValue = variablesIn(text).some((key) =>
    /\{(url|listen)\}|\$\{?(BASE_URL|PORT)/.test(values.get(key) ?? ''),
  );
  const isUnsure = changes.length > 0 || words.some((word) => UNREAD_OPTION.test(word));
  const variable = fixed[0]?.wholeVariable;
  return {
    name,
    fixed,
    mayReachTest:
      fixed.length < requests.length || hasComputedOption || usesComputedValue || isUnsure,
    remedy: variable
      ? `Give the runner \`${variableOption} ${variable}={url}\`, followed by any path such as /api.`
      : `Let the requests begin with {{appUrl}}, and give the runner \`${variableOption} appUrl={url}\`.`,
  };
};

export const newmanDestinations: Reader = (invocation) => {
  const [collection] = postmanCollections(filesNamedBy(invocation));
  if (!collection) return undefined;
  const files = (...options: string[]) =>
    fileLayers(invocation, optionValues(invocation.words, ...options), postmanVariablesIn);
  return destinationsOf(collection, invocation, [
    ...files('-g', '--globals'),
    typedLayer(invocation, '--global-var'),
    { path: collection.requests[0]?.path ?? '', values: collection.defaults },
    ...files('-e', '--environment'),
    typedLayer(invocation, '--env-var'),
  ]);
};

export const brunoDestinations: Reader = (invocation) => {
  const { folder, words } = invocation;
  const isYaml = existsSync(pathFrom(folder, 'opencollection.yml'));
  const manifest = pathFrom(folder, isYaml ? 'opencollection.yml' : 'bruno.json');
  const [collection] = existsSync(manifest) ? brunoCollections(manifest) : [];
  if (!collection) return undefined;
  const named = filesNamedBy(invocation);
  const chosen = collection.requests.filter(({ path }) => named.includes(path));
  const environments = [
    ...optionValues(words, '--env-file'),
    ...optionValues(words, '--env').map((name) => `environments/${name}.${isYaml ? 'yml' : 'bru'}`),
  ];
  return destinationsOf(
    chosen.length > 0 ? { ...collection, requests: chosen } : collection,
    invocation,
    [
      { path: isYaml ? manifest : pathFrom(folder, 'collection.bru'), values: collection.defaults },
      ...fileLayers(invocation, environments, brunoVariablesIn),
      typedLayer(invocation, '--env-var'),
    ],
  );
};

export const hurlDestinations: Reader = (invocation) => {
  const { words, variables } = invocation;
  const [collection] = hurlCollections('.', filesNamedBy(invocation));
  if (!collection) return undefined;
  const inherited = Object.entries(variables)
    .filter(([name]) => name.startsWith('HURL_'))
    .map(([name, value]) => [name.replace(/^HURL_(VARIABLE_)?/, ''), value] as const);
  return destinationsOf(collection, invocation, [
    { path: IN_COMMAND, values: new Map(inherited) },
    ...fileLayers(
      invocation,
      optionValues(words, '--variables-file'),
      (path) => hurlEnvironmentOf(path).values,
    ),
    typedLayer(invocation, '--variable', '--secret'),
  ]);
};
