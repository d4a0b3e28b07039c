/** `--watch` watches the files on the command line, and nearby files in the same languages. */
import { existsSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, extname, relative, resolve } from 'node:path';
import { watch } from 'chokidar';
import type { Millis } from '../../model/time.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { CONFIGURATION_FILES } from '../configuration/read-configuration.ts';
import { isModule } from '../options.ts';
import type { RunFlags } from '../run-flags.ts';

/** They import each other. */
const JAVASCRIPT = ['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts', '.jsx', '.tsx'];

/**
 * The languages that locks are written in, and what their compilers make for `java -jar` and
 * `dotnet`.
 */
const SOURCES = [
  ...JAVASCRIPT,
  ...[
    '.py',
    '.rb',
    '.php',
    '.pl',
    '.lua',
    '.sh',
    '.go',
    '.rs',
    '.c',
    '.h',
    '.cc',
    '.cpp',
    '.hpp',
    '.cs',
    '.fs',
    '.swift',
  ],
  ...['.java', '.kt', '.scala', '.groovy', '.clj', '.ex', '.exs', '.erl', '.jar', '.dll'],
];

/** Others are folders, which programs make and remove as they run. */
const CHANGES_OF_FILES: readonly string[] = ['add', 'change', 'unlink'];

/**
 * What others have written, or programs have made of the sources. Folders that begin with a dot are
 * left out too.
 */
const FOREIGN_FOLDERS = ['node_modules', 'vendor', 'venv', '__pycache__', 'target'];

export interface WatchedFiles {
  /** A change of these counts, whatever they are. */
  readonly named: readonly string[];
  /** The folders with the files around them. */
  readonly folders: readonly string[];
  /** The endings that count there. So what a program writes, such as its log, starts no run. */
  readonly endings: readonly string[];
}

export const isConfiguration = (file: string): boolean =>
  CONFIGURATION_FILES.includes(basename(file));

const isSource = (file: string): boolean => SOURCES.includes(extname(file));

const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/**
 * `cwd`: the whole tree below it is watched, unless the source lies elsewhere. Of the command's
 * files only the program or script counts, since the others may be written by it, such as its log.
 * `python -m shop.worker` and `go run .` name no source: any may belong to them.
 */
export const filesToWatch = (
  { lock = [], scenario = [] }: Pick<RunFlags, 'lock' | 'scenario'>,
  command: readonly string[],
  cwd: string,
): WatchedFiles => {
  const filesIn = (words: readonly string[]): string[] =>
    words.map((word) => resolve(cwd, word)).filter(isFile);
  const ofCommand = filesIn(command);
  const script = ofCommand.find(isSource);
  const program = script ?? ofCommand.find((file) => extname(file) === '');
  const ofLock = [...(program === undefined ? [] : [program]), ...filesIn(lock.filter(isModule))];
  const others = [...scenario.filter(isScenarioFile), ...CONFIGURATION_FILES]
    .map((file) => resolve(cwd, file))
    .filter(existsSync);
  const sources = ofLock.filter(isSource);
  const namesNoSource = command.length > 0 && script === undefined;
  const endings = new Set(namesNoSource ? SOURCES : sources.map((file) => extname(file)));
  if (JAVASCRIPT.some((ending) => endings.has(ending))) {
    for (const ending of JAVASCRIPT) endings.add(ending);
  }
  const folderOf = (file: string): string =>
    relative(cwd, file).startsWith('..') ? dirname(file) : cwd;
  const folders = new Set([...(namesNoSource ? [cwd] : []), ...sources.map(folderOf)]);
  return { named: [...ofLock, ...others], folders: [...folders], endings: [...endings] };
};

interface FileWatcher extends AsyncDisposable {
  /** Resolves once every file is watched. */
  readonly ready: Promise<void>;
}

/** Editors write several files at once, or one in steps. */
const QUIET: Millis = 100;

/**
 * `onChange` gets the files that changed together, in their order.
 * @returns what ends it
 */
export const watchFiles = (
  { named, folders, endings }: WatchedFiles,
  onChange: (files: readonly string[]) => void,
  onError: (error: unknown) => void,
): FileWatcher => {
  const isIgnored = (path: string, stats?: Stats): boolean => {
    if (named.includes(path) || folders.includes(path)) return false;
    if (stats?.isFile()) return !endings.includes(extname(path));
    const name = basename(path);
    return name.startsWith('.') || FOREIGN_FOLDERS.includes(name);
  };
  const watcher = watch([...folders, ...named], { ignored: isIgnored, ignoreInitial: true });
  let changed: string[] = [];
  let timer: NodeJS.Timeout | undefined;
  watcher.on('all', (event, path) => {
    if (!CHANGES_OF_FILES.includes(event)) return;
    changed.push(path);
    clearTimeout(timer);
    timer = setTimeout(() => {
      const files = changed;
      changed = [];
      onChange(files);
    }, QUIET);
  });
  watcher.on('error', onError);
  return {
    ready: new Promise((resolve) => watcher.once('ready', resolve)),
    [Symbol.asyncDispose]: async () => {
      clearTimeout(timer);
      await watcher.close();
    },
  };
};
