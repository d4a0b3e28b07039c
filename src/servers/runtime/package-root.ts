/**
 * Finds the files that ship with this package, such as its docker-compose.yml, its templates and
 * its own programs. The paths are right both in the built package (dist/) and when tests run from
 * the source.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The nearest parent folder with a package.json, from source as from dist/. */
const packageRoot = (): string => {
  for (let folder = dirname(fileURLToPath(import.meta.url)); ; folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder;
    if (folder === dirname(folder)) {
      throw new Error('redlock-chaos is installed without its package.json');
    }
  }
};

/**
 * Our programs that run as a process or thread of their own. Each is an entry of vite.config.ts.
 */
type ProgramName =
  | 'bin/redlock-chaos'
  | 'bin/run-for-test'
  | 'src/testbed/contender/main'
  | 'src/testbed/contender/supervisor'
  | 'src/testbed/contender/clock-steps'
  | 'src/testbed/docker-guard/stand-in'
  | 'src/testbed/privacy/store-after-kill'
  | 'src/cli/server-host/main'
  | 'src/servers/proxy-thread'
  | 'src/logs/log-thread';

/** The path of the built program, or of its source in tests. */
export const programOf = (name: ProgramName): string =>
  join(packageRoot(), import.meta.url.endsWith('.ts') ? `${name}.ts` : `dist/${name}.js`);

/** The files of the code that is running, without its tests. */
export const codeFiles = (): string[] =>
  (import.meta.url.endsWith('.ts') ? ['src', 'chaos'] : ['dist']).flatMap((folder) =>
    readdirSync(join(packageRoot(), folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => /(?<!\.test|\.fixture|\.d)\.[jt]s$/.test(name))
      .map((name) => join(packageRoot(), folder, name)),
  );

export const packageVersion = (): string =>
  (JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as { version: string })
    .version;

/** The path of the preload library, which may not exist for this architecture. */
export const preloadPath = (architecture: string): string =>
  join(packageRoot(), 'native', `preload-${architecture}.so`);

/** The path of a program in native/, which may not exist for this architecture. */
export const nativeProgramPath = (
  name: 'guard' | 'overlay' | 'drop-packets',
  architecture: string,
): string => join(packageRoot(), 'native', `${name}-${architecture}`);

/** A template of `redlock-chaos init`. */
export const starterFile = (language: string, file: string): string =>
  join(packageRoot(), 'starters', language, file);

export const configurationSchemaPath = (): string =>
  join(packageRoot(), 'docs', 'configuration.schema.json');

export const composePath = (): string => join(packageRoot(), 'docker-compose.yml');

/** Our compose file, as the build has parsed it. */
export const builtComposePath = (): string => join(packageRoot(), 'dist', 'docker-compose.json');

/** The program of a relay container, from the build. */
export const relayScriptPath = (): string => join(packageRoot(), 'dist', 'relay.cjs');

/** Script and style of the HTML report, from the build. */
export const reportPagePath = (kind: 'js' | 'css'): string =>
  join(packageRoot(), 'dist', 'report-page', `page.${kind}`);

/**
 * The path of the package's docs/: relative to `folder` if it lies within that, and otherwise
 * absolute.
 */
export const docsFrom = (folder: string): string => {
  const docs = join(packageRoot(), 'docs');
  const path = relative(folder, docs);
  return path.startsWith('..') ? docs : path;
};
