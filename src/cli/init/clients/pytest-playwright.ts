/** Finds Playwright tests in Python, which take their address from pytest's `--base-url`. */
import { posix } from 'node:path';
import { filesInFolder } from '../../../testbed/project-files.ts';
import { localPython } from '../frameworks.ts';
import { addressChanges, readCode } from './browser-suite.ts';
import { addressWord, type Client, nameIn, pathWord, runIn } from './client.ts';
import { isBelow, readText } from './client-files.ts';
import { pathOf } from './url-parts.ts';

const MANIFEST =
  /(^|\/)([\w-]*requirements[\w.-]*(\/[\w-]+)?\.(txt|in)|pyproject\.toml|Pipfile|setup\.(cfg|py))$/;
const SETTINGS = ['pytest.ini', 'pyproject.toml', 'tox.ini', 'setup.cfg'];
const TEST_FILE = /(^|\/)(test_[^/]*|[^/]*_test)\.py$/;
export const USES_BROWSER = /\b(from|import) playwright\b|\bpage\.goto\(/;

export const configuredBaseUrl = (folder: string): { url: string; path: string } | undefined =>
  SETTINGS.map((name) => posix.join(folder, name)).flatMap((path) => {
    const [, url] = /^[^#;\n]*base[-_]url[ ="']+(http[^\s"']+)/m.exec(readText(path) ?? '') ?? [];
    return url ? [{ url, path }] : [];
  })[0];

const pytestClient = (folder: string, paths: readonly string[]): Client[] => {
  const sources = paths.filter((path) => isBelow(folder, path) && path.endsWith('.py'));
  const allTests = sources.filter((path) => TEST_FILE.test(path));
  const browserTests = allTests.filter((path) => USES_BROWSER.test(readText(path) ?? ''));
  if (browserTests.length === 0) return [];
  // Tests without a browser send nothing that could be recorded, and may empty the test's database.
  // So pytest gets a whole subfolder only if it has none of them, and otherwise single files.
  const otherTests = allTests.filter((path) => !browserTests.includes(path));
  const targets = browserTests.map((path) => {
    const parent = posix.dirname(path);
    return parent === folder || otherTests.some((other) => isBelow(parent, other)) ? path : parent;
  });
  const isLoaded = (path: string): boolean =>
    targets.some((target) => path === target || isBelow(target, path)) ||
    (path.endsWith('conftest.py') &&
      browserTests.some((test) => isBelow(posix.dirname(path), test)));
  const files = sources.filter(isLoaded).map(readCode);
  const overrides = files.flatMap(({ path, text = '' }) => {
    const [fixture] = /\blive_server\w*|(?<=def )base_url\b/.exec(text) ?? [];
    return fixture
      ? [
          `${path} takes its address from its own \`${fixture}\`. Use the value of --base-url instead.`,
        ]
      : [];
  });
  const baseUrl = configuredBaseUrl(folder)?.url ?? '';
  const { prefix, program } = localPython(filesInFolder('.').within(folder));
  const command = runIn(folder, [
    `${prefix}${program} -m pytest --base-url`,
    addressWord(`{url}${pathOf(baseUrl)}`),
    ...new Set(targets.map((target) => pathWord(posix.relative(folder, target)))),
  ]);
  const changes = [...overrides, ...addressChanges(files)];
  return [{ name: nameIn(folder, 'the pytest-playwright suite'), command, changes, advice: [] }];
};

export const pytestPlaywrightClients = (paths: readonly string[]): Client[] => {
  const folders = paths
    .filter(
      (path) => MANIFEST.test(path) && /^[^#\n]*pytest[-_]playwright/im.test(readText(path) ?? ''),
    )
    .map((path) => path.replace(MANIFEST, '') || '.');
  return [...new Set(folders)].flatMap((folder) => pytestClient(folder, paths));
};
