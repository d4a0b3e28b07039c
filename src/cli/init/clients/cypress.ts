/** Finds Cypress suites. The test sets CYPRESS_BASE_URL, which overrides their `baseUrl`. */
import { posix } from 'node:path';
import {
  addressChanges,
  environmentVariablesIn,
  firstUrlIn,
  frontEndAdvice,
  readCode,
  SCRIPT,
  suitesIn,
  valuesOf,
} from './browser-suite.ts';
import { addressWord, type Client, nameIn, runIn } from './client.ts';
import { isBelow } from './client-files.ts';
import { pathOf } from './url-parts.ts';

const CONFIGURATION = /^cypress\.(config\.[cm]?[jt]s|json)$/;

export const isSuiteFile = (folder: string, path: string): boolean => {
  const isTest =
    isBelow(posix.join(folder, 'cypress'), path) ||
    (isBelow(folder, path) && path.includes('.cy.'));
  return (isTest && SCRIPT.test(path)) || path === posix.join(folder, 'cypress.env.json');
};

export const cypressClients = (paths: readonly string[]): Client[] =>
  suitesIn(paths, CONFIGURATION, 'cypress').flatMap(({ folder, configuration }) => {
    const { path, text } = configuration ? readCode(configuration) : { path: '', text: '' };
    const code = text ?? '';
    const testsOnlyComponents = /\bcomponent:/.test(code) && !/\be2e\b/.test(code);
    if (testsOnlyComponents) return [];
    const [baseUrl = ''] = valuesOf('baseUrl', code);
    const basePath = pathOf(firstUrlIn(baseUrl) ?? '').replace(/\/$/, '');
    // The command sets the suite's own variables for `baseUrl`. It sets CYPRESS_BASE_URL only to
    // keep a path such as `/shop`, which the test's own value lacks.
    const variablesToSet = [
      ...environmentVariablesIn(baseUrl).filter(
        (name) => /URL$/.test(name) && !/^(CYPRESS_)?BASE_URL$/.test(name),
      ),
      ...(basePath ? ['CYPRESS_BASE_URL'] : []),
    ];
    const files = [
      // `baseUrl` is overridden, so it is left out of the search for other addresses.
      { path, text: text?.replace(baseUrl, '') },
      ...paths.filter((candidate) => isSuiteFile(folder, candidate)).map(readCode),
    ];
    const overrides = files
      .filter((file) => /\.baseUrl *=[^=]|Cypress\.config\(["']baseUrl["'],/.test(file.text ?? ''))
      .map(
        (file) =>
          `${file.path} assigns \`baseUrl\`, which overrides the test's address. Skip that if CYPRESS_BASE_URL is set.`,
      );
    return {
      name: nameIn(folder, 'the Cypress suite'),
      command: runIn(folder, [
        ...variablesToSet.map((name) => `${name}=${addressWord(`{url}${basePath}`)}`),
        'npx cypress run',
      ]),
      changes: [...overrides, ...addressChanges(files, { variables: variablesToSet })],
      advice: frontEndAdvice(folder),
    };
  });
