/**
 * Reads how a Redis of the user's compose file is configured. Its image takes settings from files,
 * from variables and from its command. All of them become *directives*, which are the lines of a
 * redis.conf, so that the password, the port and the rest are found in the same places.
 */
import { posix } from 'node:path';
import { fileInContainer } from './container-file.ts';
import { withNeededCommands } from './disabled-commands.ts';
import { readDockerfile } from './dockerfile.ts';
import { unescaped } from './host-paths.ts';
import { buildOf, type Project, type Service } from './project.ts';
import { type Variables, variablesOf } from './service-program.ts';

/** Its name is in lower case. Its words may be secrets. */
export type Directive = readonly [name: string, ...words: string[]];

type ReadFile = (path: string) => string | undefined;

/** The images of Redis Stack and of Bitnami load these by themselves. */
const IMAGE_FILES = [
  '/redis-stack.conf',
  ...['redis', 'valkey'].flatMap((product) =>
    [`etc/${product}`, `mounted-etc/${product}`, 'mounted-etc/overrides'].map(
      (file) => `/opt/bitnami/${product}/${file}.conf`,
    ),
  ),
];
/** The working folder of the official images. */
const DATA_FOLDER = '/data';
/** Ends the reading of files that include each other. */
const DEEPEST_INCLUDE = 3;

const CONFIGURATION_WORD = /"((?:\\.|[^"\\])*)"|'([^']*)'|(\S+)/g;
const SHELL_WORD = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\$\([^)]*\)|\\.|[^\s;&|])+|[;&|\n]/g;
const SHELL_PIECE = /'([^']*)'|"((?:\\.|[^"\\])*)"|([^'"]+)/g;
const END_OF_COMMAND = /^[;&|\n]$/;

/** Fills in `$NAME`, `${NAME:-default}` and `$(cat FILE)`, as the shell in the container would. */
const expanded = (text: string, variables: Variables, read: ReadFile): string =>
  text.replace(
    /\$\((?:cat|<) *([^)]+)\)|\$\{(\w+)(?::?-([^}]*)|[^}]*)\}|\$(\w+)/g,
    (_, file: string | undefined, braced, fallback, bare) =>
      (file === undefined
        ? variables[braced ?? bare] || fallback
        : read(expanded(file, variables, read))) ?? '',
  );

const wordsOfScript = (script: string, variables: Variables, read: ReadFile): string[] =>
  (
    script
      .replaceAll('\\\n', ' ')
      // As in `${PASSWORD:+--requirepass "$PASSWORD"}`
      .replace(/\$\{(\w+):?\+((?:\$\{[^}]*\}|[^}])*)\}/g, (_, name, text) =>
        variables[name] ? text : '',
      )
      .match(SHELL_WORD) ?? []
  ).map((word) =>
    word.replace(
      SHELL_PIECE,
      (_, single, double, bare) => single ?? expanded(double ?? bare, variables, read),
    ),
  );

const directivesInFile = (text: string): Directive[] =>
  text.split('\n').flatMap((line): Directive[] => {
    const [name, ...words] = [...line.matchAll(CONFIGURATION_WORD)].map(
      ([, double, single, bare = '']) => double?.replace(/\\(["\\])/g, '$1') ?? single ?? bare,
    );
    return name === undefined || name.startsWith('#') ? [] : [[name.toLowerCase(), ...words]];
  });

/** An option has the words up to the next one. A script may also write a file, line by line. */
const directivesInCommand = (words: readonly string[]): Directive[] => {
  const directives: [string, ...string[]][] = [['']];
  for (const word of words) {
    const current = directives.at(-1) as [string, ...string[]];
    // Dragonfly takes `--port=6380`, and Redis takes an option with its value in one word.
    const [, option, value] = /^--([\w-]+)(?:[= ](.*))?$/s.exec(word) ?? [];
    if (END_OF_COMMAND.test(word)) directives.push(['']);
    else if (option) directives.push([option.toLowerCase(), ...(value ? [value] : [])]);
    else if (current[0] === '') current[0] = word;
    else current.push(word);
  }
  return directives;
};

const commandWordsOf = (project: Project, name: string, read: ReadFile): string[] => {
  const service = project.services[name] as Service;
  const ofScript = (script: string) => wordsOfScript(script, variablesOf(service), read);
  const build = buildOf(project, name);
  const built = build && readDockerfile(build, project.folder);
  // An entrypoint in the compose file also discards the image's command.
  const parts = service.entrypoint
    ? [service.entrypoint, service.command]
    : [built?.entrypoint, service.command ?? built?.command];
  const words = parts.flatMap((part) =>
    typeof part === 'string' ? ofScript(unescaped(part)) : (part ?? []).map(unescaped),
  );
  return words.flatMap((word, index) =>
    /^-\w*c$/.test(words[index - 1] ?? '') ? ofScript(word) : word,
  );
};

/** The directives in the order in which Redis applies them, so the last of a name counts. */
export const redisDirectivesOf = (project: Project, name: string): Directive[] => {
  const service = project.services[name] as Service;
  const variables = variablesOf(service);
  const setting = (key: string) => variables[`REDIS_${key}`] || variables[`VALKEY_${key}`] || '';
  const read: ReadFile = (path) => {
    const absolute = posix.resolve(service.working_dir ?? DATA_FOLDER, path);
    const text = fileInContainer(project, name, absolute);
    // The run edits its copy of a file that has a mount of its own.
    const isEdited = service.volumes.some(({ target }) => target === absolute);
    return text && isEdited ? withNeededCommands(text) : text;
  };
  const withFiles = (directives: readonly Directive[], depth: number): Directive[] =>
    directives.flatMap((directive) => {
      const [key, path = ''] = directive;
      const namesFile = (key === 'include' || key === 'aclfile') && depth < DEEPEST_INCLUDE;
      const inFile = namesFile ? directivesInFile(read(path) ?? '') : [];
      return [directive, ...withFiles(inFile, depth + 1)];
    });

  const command = commandWordsOf(project, name, read);
  const options = `${setting('ARGS')} ${setting('EXTRA_FLAGS')}`.trim().split(/\s+/);
  const namedFiles = [...options, ...command].filter((word) => word.endsWith('.conf'));
  const bypassesImage = command.some((word) => /(^|\/)(redis|valkey)-server$/.test(word));
  const files = [...(bypassesImage ? [] : IMAGE_FILES), ...namedFiles];
  const disabled = setting('DISABLE_COMMANDS').match(/\w+/g) ?? [];
  return withFiles(
    [
      // These three variables are Bitnami's.
      ...disabled.map((word): Directive => ['rename-command', word, '']),
      ...(setting('ACLFILE') ? [['aclfile', setting('ACLFILE')] as const] : []),
      ...(/^(slave|replica)$/.test(setting('REPLICATION_MODE')) ? [['replicaof'] as const] : []),
      ...files.map((path): Directive => ['include', path]),
      ...directivesInCommand(options.map((word) => word.replace(/^(["'])(.*)\1$/, '$2'))),
      ...directivesInCommand(command),
    ],
    0,
  );
};

export const valueAmong = (directives: readonly Directive[], name: string): string | undefined =>
  directives.findLast(([other]) => other === name)?.[1];
