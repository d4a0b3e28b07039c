/** Finds Postman collections by their content, and proposes to run them with newman. */
import { posix } from 'node:path';
import { isRecord } from '../../../model/is-record.ts';
import type { Variables } from './address-variables.ts';
import { type Client, pathWord } from './client.ts';
import { readText, unreadable } from './client-files.ts';
import {
  assignedByScripts,
  type Collection,
  collectionClient,
  type Environment,
  scriptChanges,
} from './collection.ts';

type Json = Readonly<Record<string, unknown>>;

/** A project may have thousands of JSON files, so only their beginnings are searched. */
const SEARCHED_BYTES = 4_096;
const POSTMAN_MARK = /"_postman_id"\s*:|"schema"\s*:\s*"https:\/\/schema\.(get)?postman\.com/;
const POSTMAN_LIST = /"(item|values)"\s*:\s*\[/;

const recordsIn = (value: unknown): Json[] => [value].flat().filter(isRecord);

const readJson = (path: string): Json | undefined => {
  try {
    const [json] = recordsIn(JSON.parse(readText(path) ?? ''));
    // Postman's API wraps what it exports.
    return recordsIn(json?.['collection'] ?? json?.['environment'])[0] ?? json;
  } catch {
    return undefined;
  }
};

const variablesOf = (entries: unknown): Variables =>
  new Map(
    recordsIn(entries)
      .filter(({ enabled, disabled }) => enabled !== false && disabled !== true)
      .map(({ key, value }) => [String(key), String(value ?? '')]),
  );

/** newman builds a URL from its parts, and ignores the field `raw`. */
const urlOf = (request: unknown): string => {
  const url = isRecord(request) ? request['url'] : request;
  if (!isRecord(url)) return String(url ?? '').trim();
  const { protocol, host, port } = url;
  return [protocol && `${protocol}://`, [host].flat().join('.'), port && `:${port}`].join('');
};

/** The collection itself, with all its folders and requests. */
const itemsOf = (collection: Json | undefined): Json[] => {
  const items = recordsIn(collection);
  // The loop also visits the children that it appends.
  for (const { item } of items) for (const child of recordsIn(item)) items.push(child);
  return items;
};

/** The values in an exported environment, or in a file of global variables. */
export const postmanVariablesIn = (path: string): Variables =>
  variablesOf(readJson(path)?.['values']);

export const postmanCollections = (paths: readonly string[]): Collection[] => {
  const files = paths
    .filter((path) => /\.(json|postman_(collection|environment))$/i.test(path))
    .flatMap((path) => {
      const beginning = readText(path, SEARCHED_BYTES) ?? '';
      const isMarked = POSTMAN_MARK.test(beginning);
      const mayFit = isMarked || POSTMAN_LIST.test(beginning) || /postman/i.test(path);
      return mayFit ? [{ path, isMarked, json: readJson(path) }] : [];
    });
  const environmentsNear = (folder: string): Environment[] => {
    const distanceOf = (path: string): number => posix.relative(folder, path).split('/').length;
    return files
      .toSorted((one, other) => distanceOf(one.path) - distanceOf(other.path))
      .map(({ path, json }) => ({
        option: `--environment ${pathWord(path)}`,
        values: variablesOf(json?.['values']),
      }));
  };
  return files.flatMap(({ path, isMarked, json }) => {
    const items = itemsOf(json);
    const urls = items.map(({ request }) => urlOf(request)).filter((url) => url !== '');
    // A file that cannot be parsed still counts if it has Postman's mark, so that `init` can say
    // what is wrong with it.
    const isCollection = json ? isRecord(json['info']) && urls.length > 0 : isMarked;
    if (!isCollection) return [];
    const scripts = items
      .flatMap(({ event }) => recordsIn(event))
      .flatMap(({ script }) => (isRecord(script) ? script['exec'] : script))
      .join('\n');
    const folder = posix.dirname(path);
    return {
      name: `the Postman collection ${path}`,
      folder,
      requests: urls.map((url) => ({ url, path })),
      text: JSON.stringify(items.map(({ request, auth }) => [request, auth])),
      defaults: variablesOf(json?.['variable']),
      environments: environmentsNear(folder),
      assigned: assignedByScripts(scripts),
      changes: json ? scriptChanges(path, scripts) : [unreadable(path)],
      // newman also has --global-var, but a variable of the collection would override that.
      variableOption: '--env-var',
      command: (options) => ['npx newman run', pathWord(path), ...options].join(' '),
    };
  });
};

export const postmanClients = (paths: readonly string[]): Client[] =>
  postmanCollections(paths).map((collection) => collectionClient(collection, paths));
