/**
 * Reads how a Redis of the user's compose file is configured. Its image takes settings from files,
 * from variables and from its command. All of them become *directives*, which are the lines of a
 * redis.conf, so that the password, the port and the rest are found in the same places.
 */
import { posix } from 'node:path';
import {
  type Command,
  type HereDocBody,
  type ParameterExpansionPart,
  parse,
  type Word,
  type WordPart,
} from 'unbash';
import { commandsIn } from '../../../model/shell-script.ts';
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

/** A redis.conf is no shell script: `user app on >secret` has no redirection. */
const CONFIGURATION_WORD = /"((?:\\.|[^"\\])*)"|'([^']*)'|(\S+)/g;
/** Stands between the words of two commands. */
const END_OF_COMMAND = '\n';

interface Container {
  readonly variables: Variables;
  readonly read: ReadFile;
}

const valueOfVariable = (
  { parameter, operation }: ParameterExpansionPart,
  container: Container,
): string => {
  const value = container.variables[parameter] ?? '';
  if (operation?.type !== 'Default') return value;
  const operand = expanded(operation.operand, container);
  return operation.operator.endsWith('+') ? value && operand : value || operand;
};

/** Fills in `$NAME`, `${NAME:-default}` and `$(cat FILE)`, as the shell in the container would. */
const expanded = (part: Word | WordPart | HereDocBody, container: Container): string => {
  if (part.type === 'SimpleExpansion') return container.variables[part.text.slice(1)] ?? '';
  if (part.type === 'ParameterExpansion') return valueOfVariable(part, container);
  if (part.type === 'CommandExpansion') {
    const [, path = ''] = /^\$\((?:cat|<) *(.+)\)$/.exec(part.text) ?? [];
    return container.read(wordsOfScript(path, container)[0] ?? '') ?? '';
  }
  const isComposed =
    part.type === 'Word' || part.type === 'DoubleQuoted' || part.type === 'HereDocBody';
  const parts = isComposed && part.parts;
  if (parts) return parts.map((inner) => expanded(inner, container)).join('');
  return 'value' in part ? part.value : part.text;
};

const directivesInFile = (text: string): Directive[] =>
  text.split('\n').flatMap((line): Directive[] => {
    const [name, ...words] = [...line.matchAll(CONFIGURATION_WORD)].map(
      ([, double, single, bare = '']) => double?.replace(/\\(["\\])/g, '$1') ?? single ?? bare,
    );
    return name === undefined || name.startsWith('#') ? [] : [[name.toLowerCase(), ...words]];
  });

/** `${PASSWORD:+--requirepass "$PASSWORD"}` stands for two words, or for none. */
const wordsFor = (word: Word, container: Container): string[] => {
  const [part, ...others] = word.parts ?? [];
  if (part?.type === 'ParameterExpansion' && others.length === 0) {
    const { parameter, operation } = part;
    if (operation?.type === 'Default' && operation.operator.endsWith('+')) {
      return container.variables[parameter] ? wordsOfScript(operation.operand.text, container) : [];
    }
  }
  return [expanded(word, container)];
};

/** A script may write a redis.conf, so each line of a here-document counts as a command. */
const linesOf = (command: Command, container: Container): (readonly string[])[] => [
  [command.name, ...command.args].flatMap((word) =>
    word?.type === 'Word' ? wordsFor(word, container) : [],
  ),
  ...command.redirects.flatMap<readonly string[]>((redirect) =>
    redirect.type === 'HereDoc'
      ? directivesInFile(expanded(redirect.body, container))
      : [redirect.target ? wordsFor(redirect.target, container) : []],
  ),
];

const wordsOfScript = (script: string, container: Container): string[] =>
  commandsIn(parse(script))
    .flatMap((command) => linesOf(command, container))
    .flatMap((words) => [END_OF_COMMAND, ...words])
    .slice(1);

/** An option has the words up to the next one. */
const directivesInCommand = (words: readonly string[]): Directive[] => {
  const directives: [string, ...string[]][] = [['']];
  for (const word of words) {
    const current = directives.at(-1) as [string, ...string[]];
    // Dragonfly takes `--port=6380`, and Redis takes an option with its value in one word.
    const [, option, value] = /^--([\w-]+)(?:[= ](.*))?$/s.exec(word) ?? [];
    if (word === END_OF_COMMAND) directives.push(['']);
    else if (option) directives.push([option.toLowerCase(), ...(value ? [value] : [])]);
    else if (current[0] === '') current[0] = word;
    else current.push(word);
  }
  return directives;
};

const commandWordsOf = (project: Project, name: string, read: ReadFile): string[] => {
  const service = project.services[name] as Service;
  const ofScript = (script: string) =>
    wordsOfScript(script, { variables: variablesOf(service), read });
  const build = buildOf(project, name);
  const built = build && readDockerfile(build, project.folder);
  const [entrypoint, command] = [service.entrypoint, service.command].map((part) =>
    typeof part === 'string' ? unescaped(part) : part?.map(unescaped),
  );
  // An entrypoint in the compose file also discards the image's command.
  const parts = entrypoint ? [entrypoint, command] : [built?.entrypoint, command ?? built?.command];
  const words = parts.flatMap((part = []) => (typeof part === 'string' ? ofScript(part) : part));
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
