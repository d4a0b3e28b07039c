/** Finds Bruno collections, whose files are either in Bruno's own language (`.bru`) or in YAML. */
import { posix } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import type { Variables } from './address-variables.ts';
import { type Client, captures, nameIn, pathWord, runIn } from './client.ts';
import {
  collectionPaths,
  isBelow,
  readFile,
  type TextFile,
  unreadableAmong,
} from './client-files.ts';
import {
  assignedByScripts,
  type Collection,
  collectionClient,
  scriptChanges,
} from './collection.ts';

interface BrunoFile extends TextFile {
  readonly urls: readonly string[];
  readonly variables: Variables;
}

const MANIFEST = /(^|\/)(bruno\.json|opencollection\.yml)$/;
const REQUEST_BLOCK =
  /^(?:get|post|put|patch|delete|head|options|trace|connect|http|auth:oauth2) *\{(.*?)^\}/gms;
const VARIABLES_BLOCK = /^vars(?::[\w-]+)? *\{(.*?)^\}/gms;

const entriesIn = (text: string, block: RegExp): [string, string][] =>
  captures(text, block)
    .flatMap((lines) => [...lines.matchAll(/^[ \t]*@?([\w.-]+) *:(.*)/gm)])
    .map(([, key = '', value = '']) => [key, value.trim()]);

const parseBru = (file: TextFile): BrunoFile => ({
  ...file,
  urls: entriesIn(file.text ?? '', REQUEST_BLOCK).flatMap(([key, value]) =>
    key === 'url' || key === 'access_token_url' ? [value] : [],
  ),
  variables: new Map(entriesIn(file.text ?? '', VARIABLES_BLOCK)),
});

const parseYaml = (file: TextFile): BrunoFile => {
  const variable = z.looseObject({ name: z.string() });
  const scope = z.object({ variables: z.array(variable).nullish() });
  const target = z.object({ url: z.string().nullish() });
  const schema = scope.extend({ http: target, graphql: target, request: scope, runtime: scope });
  try {
    const yaml = schema.partial().parse(parse(file.text ?? '', { logLevel: 'error' }) ?? {});
    const entries = [yaml, yaml.request, yaml.runtime]
      .flatMap((section) => section?.variables ?? [])
      .filter(({ disabled }) => disabled !== true)
      .map(({ name, value }) => [name, String(value ?? '')] as const);
    const urls = [yaml.http, yaml.graphql].flatMap((section) => section?.url ?? []);
    return { ...file, urls, variables: new Map(entries) };
  } catch {
    // A file without a text is reported to the user as unreadable.
    return { ...file, text: undefined, urls: [], variables: new Map() };
  }
};

export const brunoVariablesIn = (path: string): Variables =>
  (path.endsWith('.bru') ? parseBru : parseYaml)(readFile(path)).variables;

export const brunoCollections = (manifest: string): Collection[] => {
  const folder = posix.dirname(manifest);
  const isYaml = manifest.endsWith('.yml');
  const files = collectionPaths(folder)
    .filter((path) => path.endsWith(isYaml ? '.yml' : '.bru'))
    .map(readFile)
    .map(isYaml ? parseYaml : parseBru);
  const environments = files.filter(({ path }) =>
    isBelow(posix.join(folder, 'environments'), path),
  );
  const collectionFiles = files.filter((file) => !environments.includes(file));
  const rootPath = isYaml ? manifest : posix.join(folder, 'collection.bru');
  const rootFile = collectionFiles.find(({ path }) => path === rootPath);
  const requests = collectionFiles.flatMap(({ urls, path }) =>
    urls.filter(Boolean).map((url) => ({ url, path })),
  );
  if (requests.length === 0) return [];
  const text = collectionFiles.map((file) => file.text).join('\n');
  return [
    {
      name: nameIn(folder, 'the Bruno collection'),
      folder,
      requests,
      text,
      defaults: rootFile?.variables ?? new Map(),
      environments: environments.map(({ path, variables }) => ({
        option: `--env-file ${pathWord(posix.relative(folder, path))}`,
        values: variables,
      })),
      assigned: [
        ...assignedByScripts(text),
        ...collectionFiles
          .filter((file) => file !== rootFile)
          .flatMap(({ variables }) => [...variables.keys()]),
      ],
      changes: [
        ...unreadableAmong(collectionFiles),
        ...collectionFiles.flatMap((file) => scriptChanges(file.path, file.text ?? '')),
      ],
      variableOption: '--env-var',
      // Without a local installation, `npx bru` would fetch an unrelated package.
      command: (options) => runIn(folder, ['npx @usebruno/cli run', ...options]),
    },
  ];
};

export const brunoClients = (paths: readonly string[]): Client[] =>
  paths
    .filter((path) => MANIFEST.test(path))
    .flatMap(brunoCollections)
    .map((collection) => collectionClient(collection, paths));
