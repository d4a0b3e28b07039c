/**
 * Chooses and watches the files for `run --watch`: the files that the command line names, and
 * nearby source files in the same language. For `-- python worker.py`, that is every `.py` file
 * below the working folder, and the configuration.
 */
import { existsSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, extname, relative, resolve } from 'node:path';
import { watch } from 'chokidar';
import { isModule } from '../../model/options/parsers.ts';
import type { Millis } from '../../model/time.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { CONFIGURATION_FILES } from '../configuration/read-configuration.ts';
import type { RunFlags } from '../run-flags.ts';

/** These count as one language, because such files import each other. */
const JAVASCRIPT = ['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts', '.jsx', '.tsx'];

/** The extensions of source files, and of the compiled files that `java -jar` and `dotnet` run. */
const SOURCE_EXTENSIONS = [
  ...JAVASCRIPT,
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
  '.java',
  '.kt',
  '.scala',
  '.groovy',
  '.clj',
  '.ex',
  '.exs',
  '.erl',
  '.jar',
  '.dll',
];

/** The other events are about folders, which programs create and remove as they run. */
const FILE_EVENTS: readonly string[] = ['add', 'change', 'unlink'];

/** Folders of dependencies and build output. Folders that begin with a dot are ignored too. */
const IGNORED_FOLDERS = ['node_modules', 'vendor', 'venv', '__pycache__', 'target'];

export interface WatchedFiles {
  /** Files that are watched whatever their extension. */
  readonly named: readonly string[];
  /** Folders that are watched recursively. */
  readonly folders: readonly string[];
  /**
   * The extensions that count in those folders. Other files, such as a program's log, start no run.
   */
  readonly endings: readonly string[];
}

export const isConfiguration = (file: string): boolean =>
  CONFIGURATION_FILES.includes(basename(file));

const isSource = (file: string): boolean => SOURCE_EXTENSIONS.includes(extname(file));

const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/**
 * The whole tree below `cwd` is watched. For a source file outside it, that file's folder is
 * watched instead. Of the files in `command`, only the program or script counts, because the
 * program may write the others. Commands such as `python -m shop.worker` and `go run .` name no
 * source file, so all languages count for them.
 */
export const filesToWatch = (
  { lock = [], scenario = [] }: Pick<RunFlags, 'lock' | 'scenario'>,
  command: readonly string[],
  cwd: string,
): WatchedFiles => {
  const filesIn = (words: readonly string[]): string[] =>
    words.map((word) => resolve(cwd, word)).filter(isFile);
  const commandFiles = filesIn(command);
  const script = commandFiles.find(isSource);
  // Without a script, a file without an extension is taken for a compiled program.
  const program = script ?? commandFiles.find((file) => extname(file) === '');
  const lockFiles = [
    ...(program === undefined ? [] : [program]),
    ...filesIn(lock.filter(isModule)),
  ];
  const settingsFiles = [...scenario.filter(isScenarioFile), ...CONFIGURATION_FILES]
    .map((file) => resolve(cwd, file))
    .filter(existsSync);
  const sources = lockFiles.filter(isSource);
  const namesNoSource = command.length > 0 && script === undefined;
  const endings = new Set(namesNoSource ? SOURCE_EXTENSIONS : sources.map((file) => extname(file)));
  if (JAVASCRIPT.some((ending) => endings.has(ending))) {
    for (const ending of JAVASCRIPT) endings.add(ending);
  }
  const folderOf = (file: string): string =>
    relative(cwd, file).startsWith('..') ? dirname(file) : cwd;
  const folders = new Set([...(namesNoSource ? [cwd] : []), ...sources.map(folderOf)]);
  return { named: [...lockFiles, ...settingsFiles], folders: [...folders], endings: [...endings] };
};

interface FileWatcher extends AsyncDisposable {
  /** Resolves once every file is watched. */
  readonly ready: Promise<void>;
}

/**
 * How long to wait for more changes, because editors write several files at once, or one file in
 * steps.
 */
const DEBOUNCE: Millis = 100;

/**
 * Watches until the result is disposed of. `onChange` gets the files that changed together, in
 * order.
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
    return name.startsWith('.') || IGNORED_FOLDERS.includes(name);
  };
  const watcher = watch([...folders, ...named], { ignored: isIgnored, ignoreInitial: true });
  let changed: string[] = [];
  let timer: NodeJS.Timeout | undefined;
  watcher.on('all', (event, path) => {
    if (!FILE_EVENTS.includes(event)) return;
    changed.push(path);
    clearTimeout(timer);
    timer = setTimeout(() => {
      const files = changed;
      changed = [];
      onChange(files);
    }, DEBOUNCE);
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
