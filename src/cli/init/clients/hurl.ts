/** Finds Hurl files. The files in one folder and its subfolders make up one client. */
import { posix } from 'node:path';
import { variablesIn } from './address-variables.ts';
import { type Client, captures, nameIn, pathWord } from './client.ts';
import { isBelow, readFile, readText, unreadableAmong } from './client-files.ts';
import { type Collection, collectionClient, type Environment } from './collection.ts';
import { originOf } from './url-parts.ts';

const REQUEST = /^[ \t]*(?!HTTP\b)[A-Z]+[ \t]+((?:\{\{[^{}\n]*\}\}|\S)+)/gm;
const CAPTURES_SECTION = /^[ \t]*\[Captures\].*((?:\n(?![ \t]*(?:\[|[A-Z]+ )).*)*)/gm;
const VARIABLES_FILE = /(\.(env|properties|vars)|(^|\/)(vars|variables)(\.txt)?)$/;
const BUILT_IN_FUNCTIONS = ['newUuid', 'newDate'];

export const hurlEnvironmentOf = (path: string): Environment => ({
  option: `--variables-file ${pathWord(path)}`,
  values: new Map(
    [...(readText(path) ?? '').matchAll(/^([\w-]+)="?([^"\n]*)/gm)].map(
      ([, name = '', value = '']) => [name, value.trim()],
    ),
  ),
});

const capturedIn = (text: string): string[] =>
  captures(text, CAPTURES_SECTION).flatMap((lines) => captures(lines, /^[ \t]*([\w-]+) *:/gm));

/**
 * The URLs of a file's requests. A URL that was captured from an earlier reply is left out, since
 * that reply comes from the test.
 */
const urlsIn = (text: string): string[] => {
  const captured = capturedIn(text);
  const isCaptured = (name = ''): boolean => captured.includes(name);
  return captures(text.replace(/```.*?```/gs, ''), REQUEST)
    .filter((url) => !(url.startsWith('{{') && isCaptured(variablesIn(url)[0])))
    .map((url) => {
      // In `{{host}}{{location}}`, the captured part is the path.
      const [host, path] = variablesIn(originOf(url));
      return url.startsWith('{{') && isCaptured(path) ? `{{${host}}}` : url;
    });
};

export const hurlCollections = (folder: string, paths: readonly string[]): Collection[] => {
  const ownPaths = paths.filter((path) => isBelow(folder, path));
  const files = ownPaths.filter((path) => path.endsWith('.hurl')).map(readFile);
  const requests = files.flatMap(({ path, text = '' }) =>
    urlsIn(text).map((url) => ({ url, path })),
  );
  if (requests.length === 0) return [];
  const text = files.map((file) => file.text).join('\n');
  // Given a folder, Hurl would also run the files in node_modules, which we have not checked.
  const patterns = new Set(files.map(({ path }) => `${pathWord(posix.dirname(path))}/*.hurl`));
  return [
    {
      name: nameIn(folder, 'the Hurl files'),
      folder,
      requests,
      text,
      defaults: new Map(),
      environments: ownPaths.filter((path) => VARIABLES_FILE.test(path)).map(hurlEnvironmentOf),
      assigned: [
        ...BUILT_IN_FUNCTIONS,
        ...capturedIn(text),
        ...captures(text, /^[ \t]*variable *: *([\w-]+)/gm),
      ],
      changes: unreadableAmong(files),
      variableOption: '--variable',
      // With --test, Hurl would run the files in parallel, so each recording would differ.
      command: (options) => ['hurl --no-output', ...options, ...patterns].join(' '),
    },
  ];
};

export const hurlClients = (paths: readonly string[]): Client[] => {
  const folders = [...new Set(paths.filter((path) => path.endsWith('.hurl')).map(posix.dirname))];
  return folders
    .filter((folder) => !folders.some((outer) => outer !== folder && isBelow(outer, folder)))
    .flatMap((folder) => hurlCollections(folder, paths))
    .map((collection) => collectionClient(collection, paths));
};
