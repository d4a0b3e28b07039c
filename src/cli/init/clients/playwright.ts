/**
 * Finds Playwright suites in JavaScript or TypeScript. Playwright uses the test's address only if
 * its configuration has no `baseURL`, or takes that from a variable.
 */
import { posix } from 'node:path';
import {
  addressChanges,
  environmentVariablesIn,
  firstUrlIn,
  frontEndAdvice,
  readCode,
  SCRIPT,
  suitesIn,
  VARIABLES_OF_TEST,
  valuesOf,
} from './browser-suite.ts';
import { addressWord, type Client, captures, nameIn, pathWord, runIn } from './client.ts';
import { isBelow, type TextFile, unreadableAmong } from './client-files.ts';
import { originOf, pathOf, recordPortFor } from './url-parts.ts';

const CONFIGURATION = /^playwright(\.(?!ct\.)[\w-]+)?\.config\.[cm]?[jt]s$/;
const FROM_VARIABLE = /^process\.env(\.\w+|\[["']\w+["']\])!?\s*($|\?\?|\|\||as\b)/;
/** Other ways in which a configuration can lead elsewhere: dotenv, or an option like `apiUrl`. */
const OTHER_ADDRESS = /dotenv[^;]{0,20}\.config\([^}]*|\b(?!baseURL)\w+url:[^,}]*|\.baseURL *=.*/gi;
const USUAL_TEST_FOLDERS = ['e2e', 'tests', 'playwright'];
const IMPORT = /\b(?:from |require\()["']([^"'\n]+)/g;
const USUAL_IMPORT =
  /^(@playwright\/test|playwright\/test|dotenv.*|node:.*|path|url|fs|os|process)$/;

/** The files that the configuration names, such as a shared configuration or a global setup. */
const namedFiles = (folder: string, code: string, paths: readonly string[]): TextFile[] => {
  const names = captures(code, /["'](\.\.?\/[^"'\n]+)/g).map((name) =>
    posix.join(folder, name).replace(SCRIPT, ''),
  );
  return paths
    .filter((path) => SCRIPT.test(path) && names.includes(path.replace(SCRIPT, '')))
    .map(readCode);
};

const testFiles = (folder: string, code: string, paths: readonly string[]): TextFile[] => {
  const named = captures(code, /\btestDir:\s*["']([^"'\n]+)/g);
  const testFolders = (named.length > 0 ? named : USUAL_TEST_FOLDERS).map((name) =>
    posix.join(folder, name, '.'),
  );
  const isInTestFolder = (path: string): boolean => testFolders.some((one) => isBelow(one, path));
  return paths
    .filter((path) => SCRIPT.test(path) && !CONFIGURATION.test(posix.basename(path)))
    .filter((path) => isBelow(folder, path) || isInTestFolder(path))
    .map(readCode)
    .filter(({ path, text }) => isInTestFolder(path) || text?.includes('playwright/test'));
};

const webServerChanges = (
  { path, text = '' }: TextFile,
  variables: readonly string[],
): string[] => {
  const isTurnedOff = (value: string): boolean =>
    variables.includes(/^process\.env\.(\w+)\s*\?\s*(undefined|\[\])/.exec(value)?.[1] ?? '');
  const startsServer =
    !valuesOf('webServer', text).every(isTurnedOff) || /\.webServer *=/.test(text);
  const change = `In ${path}, \`webServer\` starts an application of its own, which may use your own data. Write \`webServer: process.env.BASE_URL ? undefined : { … }\`.`;
  return startsServer ? [change] : [];
};

const playwrightClient = (folder: string, file: TextFile, paths: readonly string[]): Client => {
  const { path, text: code = '' } = file;
  const baseUrls = valuesOf('baseURL', code);
  const addresses = new Map(
    baseUrls
      .filter((value) => FROM_VARIABLE.test(value))
      .map((value) => [
        environmentVariablesIn(value)[0] ?? '',
        `{url}${pathOf(firstUrlIn(value) ?? '')}`,
      ]),
  );
  const variables = [...VARIABLES_OF_TEST, ...addresses.keys()];
  const named = namedFiles(folder, code, paths);
  const serverChanges = [file, ...named].flatMap((one) => webServerChanges(one, variables));
  const literals = baseUrls.map((value) => /^["'`]([^"'`]*)["'`]$/.exec(value)?.[1] ?? '');
  const recordPort = recordPortFor(literals);
  const isFixed = !recordPort && baseUrls.some((value) => !FROM_VARIABLE.test(value));
  const mayInherit =
    baseUrls.length === 0 && captures(code, IMPORT).some((name) => !USUAL_IMPORT.test(name));
  const fixedUrls = baseUrls.filter((value) => !FROM_VARIABLE.test(value)).map(firstUrlIn);
  const prefix = pathOf(fixedUrls[0] ?? '').replace(/^\/$/, '');
  if (isFixed && prefix) addresses.set('BASE_URL', `{url}${prefix}`);
  const assignments = [...addresses]
    .filter(([name, value]) => value !== '{url}' || !VARIABLES_OF_TEST.includes(name))
    .map(([name, value]) => `${name}=${addressWord(value)}`);
  const fileName = posix.basename(path);
  const option = fileName.startsWith('playwright.config.') ? [] : ['--config', pathWord(fileName)];
  const covered = { variables, origins: recordPort ? literals.map(originOf) : [] };
  const otherOptions = { path, text: code.match(OTHER_ADDRESS)?.join('\n') ?? '' };
  return {
    name: nameIn(folder, 'the Playwright suite'),
    command: runIn(folder, [...assignments, 'npx playwright test', ...option]),
    recordPort,
    changes: [
      ...unreadableAmong([file]),
      ...(isFixed
        ? [
            `In ${path}, change each \`baseURL\` to \`process.env.BASE_URL ?? (its present value)\`.`,
          ]
        : []),
      ...(mayInherit
        ? [
            `${path} may import its address. Add \`baseURL: process.env.BASE_URL\` at the end of its \`use\`.`,
          ]
        : []),
      ...serverChanges,
      ...addressChanges([otherOptions, ...named, ...testFiles(folder, code, paths)], covered),
    ],
    advice: frontEndAdvice(folder),
  };
};

export const playwrightClients = (paths: readonly string[]): Client[] =>
  suitesIn(paths, CONFIGURATION, '@playwright/test').map(({ folder, configuration }) => {
    const empty = { path: posix.join(folder, 'playwright.config.js'), text: '' };
    return playwrightClient(folder, configuration ? readCode(configuration) : empty, paths);
  });
