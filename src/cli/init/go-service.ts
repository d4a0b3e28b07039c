/**
 * Finds the programs of a Go module, and reads from their source how each is started. Go has no
 * convention for subcommands or for the port, so `init` uses a subcommand or a port setting only if
 * the program's source names it.
 */
import { posix } from 'node:path';
import { list } from '../../model/phrases.ts';
import { LISTEN } from '../../model/service.ts';
import { shellWords } from '../../model/shell-words.ts';
import { parseDockerfile } from '../../servers/runtime/stack/dockerfile.ts';
import { SCHEDULER_WORD, WORKER_WORD } from '../../servers/runtime/stack/purposes.ts';
import { hasWord } from '../../servers/runtime/stack/service-program.ts';
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { captures, firstFew } from './clients/client.ts';
import { hasAnyServer, serversAmong } from './dependencies.ts';
import type { Framework } from './framework.ts';

/** Deep enough for `services/orders/cmd/api`. */
const DEEPEST_PROGRAM = 4;
const NOT_THE_PRODUCT =
  /(^|\/)(_[^/]*|examples?|samples?|demos?|tools?|scripts?|hack|contrib|testdata|e2e|bench\w*|mocks?)\//;
/** A plain `go build` leaves such a file out. */
const NEEDS_TAG = /^\/\/go:build (?![!(]|.*\b(linux|unix|cgo|go1)\b)/m;
const WEB_WORD = /^(\w*server|\w*api|web|http|rest|app|backend)$/;
const LISTENS =
  /\bListenAndServe|\bhttp\.Serve(r\{|\()|\bnet\.Listen\(|\b(gin\.(Default|New)|echo\.New|fiber\.New|iris\.(Default|New)|beego\.Run|g\.Server|rest\.MustNewServer)\(/;
const CREATES_TABLES =
  /\.AutoMigrate\(|\bgoose\.Up\w*\(|\bmigrate\.(New\w*|Exec)\(|\.Schema\.Create\(|\bCREATE TABLE\b/;

/** The first that a program has starts its server. */
const SERVE_COMMANDS = ['serve', 'server', 'web', 'api', 'http', 'start', 'run'];
/** The declarations of Cobra, urfave/cli, Kingpin and the package `flag`. */
const DECLARED_COMMAND =
  /(?:(?<![Rr]oot\w* :?= &|\w :?= &(?=cli\.Command\{[^}]*\bCommands:))\b(?:cobra|cli)\.Command\{[^}]*?\b(?:Use|Name):\s*|(?<=\bCommands:[\s\S]{0,4000})\{\s*Name:\s*|\.Command\()"([\w-]+)/g;
/** A comparison counts only in a file that reads the program's arguments. */
const READS_ARGUMENTS = /\bos\.Args\[1|\bflag\.Args?\(/;
const COMPARED_WORD =
  /(?:\bcase (?:"[\w-]*", )*?|(?:\[[01]\]|Arg\(0\)|c(?:om)?m(?:an)?d) [=!]= )"([\w-]+)"/g;

const OWN_PORT = '(?:(?:app|api|http|web|server|listen|bind)[_.-]?)*(?:port|addr|address|listen)';
const PORT_OPTION = new RegExp(
  `(?:(?<global>\\bflag\\.)|\\.)(?:String|Int|Uint)\\w*\\((?:&[\\w.]+,\\s*)?"(?<name>${OWN_PORT})"(?<rest>.*)|(?:String|Int|Uint)Flag\\{\\s*Name:\\s*"(?<name>${OWN_PORT})"`,
);

interface Program {
  readonly folder: string;
  readonly name: string;
  /** The texts of its own package, and then of the module's packages that it imports. */
  readonly sources: readonly string[];
  readonly subcommands: readonly string[];
}

const isSource = (path: string): boolean => /(?<!_test)\.go$/.test(path);

const codeIn = (files: ProjectFiles, path: string): string => {
  const text = files.read(path);
  return NEEDS_TAG.test(text) ? '' : text.replace(/^\s*\/\/.*/gm, '');
};

const programsIn = (files: ProjectFiles, module: string, moduleName: string): Program[] => {
  const paths = files.list(DEEPEST_PROGRAM);
  const otherModules = paths.flatMap((path) => captures(path, /^(.+\/)go\.mod$/g));
  const folders = paths
    .filter((path) => isSource(path) && !NOT_THE_PRODUCT.test(path))
    .filter((path) => !otherModules.some((other) => path.startsWith(other)))
    .filter((path) => /^func main\(\)/m.test(codeIn(files, path)))
    .map(posix.dirname);
  const ownImport = new RegExp(`"${RegExp.escape(module)}((?:/[^"]+)?)"`, 'g');
  const packages = new Map<string, string[]>();
  const sourcesOf = (folder: string): string[] =>
    packages.getOrInsertComputed(folder, () => {
      const own = files.within(folder);
      return own
        .list(0)
        .filter(isSource)
        .map((path) => codeIn(own, path));
    });
  return [...new Set(folders)].map((folder) => {
    const imported = new Set([folder]);
    // The loop also visits the packages that it adds.
    for (const one of imported) {
      for (const path of captures(sourcesOf(one).join('\n'), ownImport))
        imported.add(posix.join('.', path));
    }
    const sources = [...imported].flatMap(sourcesOf);
    const name = folder.split('/').filter((part) => !/^(cmd|\.)$/.test(part));
    const subcommands = sources.flatMap((text) => [
      ...(/cobra|urfave\/cli|kingpin/.test(text) ? captures(text, DECLARED_COMMAND) : []),
      ...(READS_ARGUMENTS.test(text) ? captures(text, COMPARED_WORD) : []),
    ]);
    return { folder, name: name.join('-') || moduleName, sources, subcommands };
  });
};

const has = ({ sources }: Program, sign: RegExp): boolean =>
  sources.some((text) => sign.test(text));

const packageOf = ({ folder }: Program): string => (folder === '.' ? '.' : `./${folder}`);

const commandOf = ({ name }: Program, ...words: string[]): string =>
  shellWords([`bin/${name}`, ...words]);

/** Only the Dockerfile shows the order of nested subcommands, as in `server start`. */
const serveWordsOf = ({ subcommands }: Program, dockerfile: string): string[] => {
  const { entrypoint = [], command = [] } = parseDockerfile(dockerfile) ?? {};
  const words = [entrypoint, command].flat().flatMap((text) => text.split(' '));
  const known = SERVE_COMMANDS.filter((word) => subcommands.includes(word));
  const inImage = words.filter((word) => known.includes(word));
  return inImage.length > 0 ? inImage : known.slice(0, 1);
};

/** @param context the text after the name, which may have a default such as `":8080"` */
const portValue = (name: string, context: string): string =>
  /port$/i.test(name) && !/[":=]:\d/.test(context) ? LISTEN : `:${LISTEN}`;

/** The server's command and its variables, so that each instance listens on a port of its own. */
const startOf = (web: Program, words: readonly string[], moduleName: string) => {
  // Viper can read each key from the variable of that name, unless it has a prefix for those.
  const readsKeys = has(web, /\.AutomaticEnv\(/) && !has(web, /\.SetEnvPrefix\(/);
  const code = web.sources
    .join('\n')
    .replace(/(?<=\bviper\.Get\w*\(")\w+/g, (key) => (readsKeys ? key.toUpperCase() : key));
  const prefix = moduleName.toUpperCase().replace(/\W/g, '_');
  const variable = new RegExp(`"((?:${prefix}_)?${OWN_PORT.toUpperCase()})[",](.*)`, 'g');
  const values = new Map(
    [...code.matchAll(variable)].map(([, name = '', rest = '']) => [name, portValue(name, rest)]),
  );
  if (values.size > 0) {
    // The test sets PORT itself, to a plain number.
    const entries = [...values].filter(([name, value]) => name !== 'PORT' || value !== LISTEN);
    return {
      command: commandOf(web, ...words),
      env: Object.fromEntries(entries),
      finding: `Its source names ${list([...values.keys()])}, which the test sets to the port of each instance.`,
    };
  }
  // An option in another file may belong to another subcommand.
  const own = web.sources.filter((text) => words.every((word) => text.includes(`"${word}`)));
  const { name, global, rest = '' } = PORT_OPTION.exec(own.join('\n'))?.groups ?? {};
  if (name === undefined) return { command: commandOf(web, ...words), env: {} };
  const option = `--${name}=${portValue(name, rest)}`;
  // The package `flag` stops reading options at the first other word.
  const command = global ? [commandOf(web), option, ...words] : [commandOf(web, ...words), option];
  return { command: command.join(' '), env: {}, finding: `Its source has the option --${name}.` };
};

const NO_PORT = `Found no variable or option for its port. Each instance must listen on $PORT. If a file has the port, write ${LISTEN} into a copy, and pass that under \`env\`, as in CONFIG: '@test.yaml'.`;

/** A program and the words after its name. */
type Call = readonly [Program, ...string[]];

const migrationAmong = (programs: readonly Program[], main: Program): Call | undefined => {
  const own = programs.find((one) => one !== main && hasWord(one.name, /^migrat(e|ions?|or)$/));
  if (own) return has(own, /"up[" ]/) ? [own, 'up'] : [own];
  // Beside `db`, the source does not show whether `migrate` stands below that.
  const declares = (word: string): boolean => main.subcommands.includes(word);
  if (!declares('migrate') || declares('db') || declares('database')) return undefined;
  return declares('up') ? [main, 'migrate', 'up'] : [main, 'migrate'];
};

const webAmong = (programs: readonly Program[], moduleName: string, dockerfile: string) => {
  const servers = programs.filter((one) => !hasWord(one.name, SCHEDULER_WORD) && has(one, LISTENS));
  return (
    servers.find(({ name }) => WEB_WORD.test(name)) ??
    servers.find(({ name }) => name === moduleName) ??
    servers.find(({ name }) => hasWord(name, WEB_WORD)) ??
    servers.find(({ folder }) => dockerfile.includes(folder)) ??
    servers[0]
  );
};

const leftOutNote = (programs: readonly Program[]): string[] =>
  programs.length > 0
    ? [
        `Left out ${firstFew(programs.map(packageOf))}. If your service is there, change \`build\` and \`processes\`.`,
      ]
    : [];

/** In a subfolder, a module without the client of a server is rather a tool or a sidecar. */
const isAside = (files: ProjectFiles, manifest: string): boolean =>
  files.outerFolders.length > 0 && !hasAnyServer(serversAmong(manifest.split(/[\s/]/)));

export const goService = (files: ProjectFiles): Framework | undefined => {
  const manifest = files.read('go.mod');
  const [module] = captures(manifest, /^module\s+"?([^\s"]+)/gm);
  if (module === undefined || isAside(files, manifest)) return undefined;
  const moduleName = posix.basename(module.replace(/\/v\d+$/, ''));
  const programs = programsIn(files, module, moduleName);
  const dockerfile = files.read('Dockerfile');
  // A worker or a tool may import the server's packages, or open a port for its metrics.
  const workers = programs.filter(({ name }) => hasWord(name, WORKER_WORD) && name !== moduleName);
  const others = programs.filter((one) => !workers.includes(one));
  const web = webAmong(others, moduleName, dockerfile);
  const main = web ?? workers[0];
  if (main === undefined) return undefined;
  const start = web && startOf(web, serveWordsOf(web, dockerfile), moduleName);
  const migration = migrationAmong(programs, main);
  const used = new Set([main, ...workers, ...(migration ? [migration[0]] : [])]);
  const workerWord = main.subcommands.find((word) => /^(workers?|consumer?)$/.test(word));
  return {
    name: 'Go',
    processes: {
      ...(start && { web: start.command }),
      ...(start && workerWord && { worker: commandOf(main, workerWord) }),
      ...Object.fromEntries(workers.map((one) => [one.name, commandOf(one)])),
    },
    env: start?.env ?? {},
    isSurelyService: true,
    compile: [...used]
      .map((one) => shellWords(['go', 'build', '-o', `bin/${one.name}`, packageOf(one)]))
      .join(' && '),
    ...(migration && { migration: commandOf(...migration) }),
    // With an option or a nested subcommand of that name, it migrates only on demand.
    migratesAtStart: has(main, CREATES_TABLES) && !has(main, /"migrate"/),
    findings: [
      ...(start ? [`web runs \`${start.command}\`. ${start.finding ?? ''}`.trim()] : []),
      ...leftOutNote(programs.filter((one) => !used.has(one))),
    ],
    todo: start && !start.finding ? [NO_PORT] : [],
  };
};
