/**
 * Reads a Docker command in one of the user's commands, and decides whether it runs in the test's
 * copy of a service, goes to the real program, or is refused.
 */

import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { UsageError } from '../../model/errors.ts';
import type { ServiceCommand, StackServices } from '../../servers/runtime/application.ts';
import { refusal, unguardedContainer } from './refusal.ts';
import type { StandInCall } from './stand-in-protocol.ts';

export interface GuardContext {
  readonly mayStartContainers: boolean;
  /** Undefined without `--stack`. */
  readonly services: Pick<StackServices, 'serviceNamed'> | undefined;
  /**
   * Whether this program, unless an option says otherwise, sends its requests to the engine proxy.
   */
  readonly usesProxy: (program: string) => boolean;
}

export interface CommandInCopy extends ServiceCommand {
  /** Without `-i`, `docker exec` leaves the input to the script, as in a `while read` loop. */
  readonly readsInput: boolean;
}

interface Option {
  /** Its long name if it takes a value, and otherwise as it was written, without dashes. */
  readonly name: string;
  readonly value: string | undefined;
}

/**
 * Declares the options that take a value, for `parseArgs`. `user/u` stands for `--user` and `-u`.
 */
const valueOptions = (names: string) =>
  Object.fromEntries(
    names.split(' ').map((pair) => {
      const [name, short] = pair.split('/');
      return [name, { type: 'string' as const, ...(short && { short }) }];
    }),
  );

const SUDO_OPTIONS = valueOptions('user/u group/g');
const GLOBAL_OPTIONS = valueOptions(
  'context/c host/H log-level/l config tlscacert tlscert tlskey connection url namespace/n',
);
const COMPOSE_OPTIONS = valueOptions(
  'file/f project-name/p project-directory profile env-file ansi progress parallel context/c host/H log-level',
);
const COMMAND_OPTIONS = valueOptions('env/e user/u workdir/w entrypoint index pull env-file');

const PASSED_ON_OPTIONS = ['user', 'workdir', 'entrypoint'];
/**
 * These options are ignored. They concern the terminal, the replica, the image or the clean-up,
 * which the test decides itself.
 */
const IGNORED_OPTION =
  /^(?:[Titq]|rm|no-deps|no-tty|tty|interactive|build|quiet.*|remove-orphans|index|pull)$/i;

/** The verbs of Compose that may run on the user's own project. */
const HARMLESS_COMPOSE = /^(?:|help|version|config|ls|ps|images|build|pull)$/;
/** With `--stack`, the engine proxy leads these verbs to the copy. */
const COMPOSE_FOR_PROXY = /^(?:logs|top|cp)$/;
/** The verbs of Docker that cannot enter or change an existing container or volume. */
const HARMLESS_VERB = /^(?:|help|version|info|ps|inspect|images?|build|buildx|pull|tag|login)$/;
/** An option of `run` that uses another container or a named volume, or a network by its name. */
const SHARING_OPTION =
  / --(?:volumes-from|link|pod)[ =]|[ =]container:| (?:-v|--volume)[ =]?\w[\w.-]*:| --mount[ =](?!\S*type=(?:bind|tmpfs))| --net(?:work)?[ =](?!(?:host|none|bridge) )|\.sock:/;

/** Splits the words at the first one that is no option. */
const splitOptions = (
  words: readonly string[],
  options: ReturnType<typeof valueOptions>,
): { options: Option[]; rest: string[] } => {
  const { tokens } = parseArgs({ args: [...words], options, strict: false, tokens: true });
  const end = tokens.find(({ kind }) => kind === 'positional')?.index ?? words.length;
  return {
    options: tokens.flatMap((token) =>
      token.kind === 'option' && token.index < end
        ? // Docker reads `-u=root` as `-u root`.
          [{ name: token.name, value: token.value?.replace(/^=/, '') }]
        : [],
    ),
    rest: words.slice(end),
  };
};

const isUnsupported = ({ name }: Option): boolean =>
  name !== 'env' && !PASSED_ON_OPTIONS.includes(name) && !IGNORED_OPTION.test(name);

/** `-e NAME` takes its value from the environment of the caller. */
const settingsOf = (options: readonly Option[], { environment }: StandInCall) => {
  const variables = options
    .filter(({ name }) => name === 'env')
    .map(({ value: text = '' }) => {
      const [name = '', ...value] = text.split('=');
      return [name, value.length > 0 ? value.join('=') : (environment[name] ?? '')];
    });
  const settings = options.filter(({ name }) => PASSED_ON_OPTIONS.includes(name));
  return {
    variables: Object.fromEntries(variables),
    ...Object.fromEntries(settings.map(({ name, value }) => [name, value])),
  };
};

const composeCommand = (
  how: ServiceCommand['how'],
  words: readonly string[],
  call: StandInCall,
): CommandInCopy => {
  const { options, rest } = splitOptions(words, COMMAND_OPTIONS);
  const unsupported = options.find(isUnsupported)?.name;
  if (unsupported !== undefined) {
    const option = `${unsupported.length > 1 ? '--' : '-'}${unsupported}`;
    throw new UsageError(`the test cannot run \`docker compose ${how}\` with ${option}`, {
      hint: 'It supports --env, --user, --workdir and --entrypoint.',
    });
  }
  const [service, ...command] = rest;
  if (service === undefined || (how === 'exec' && command.length === 0)) {
    throw new UsageError(`docker compose ${how}: it needs a service and a command`, {
      hint: `Such as: docker compose ${how} web ./manage.py migrate.`,
    });
  }
  return { how, service, words: command, readsInput: true, ...settingsOf(options, call) };
};

/** Undefined unless `docker exec` names the container of a service, with options that we know. */
const execCommand = (
  words: readonly string[],
  call: StandInCall,
  { services }: GuardContext,
): CommandInCopy | undefined => {
  const { options, rest } = splitOptions(words, COMMAND_OPTIONS);
  const [container = '', ...command] = rest;
  const service = services?.serviceNamed(container);
  if (service === undefined || command.length === 0 || options.some(isUnsupported))
    return undefined;
  const readsInput = options.some(({ name }) => name === 'i' || name === 'interactive');
  return { how: 'exec', service, words: command, readsInput, ...settingsOf(options, call) };
};

interface CommandLine {
  /** Such as `docker` or `podman compose`. */
  readonly program: string;
  readonly verb: string;
  readonly rest: readonly string[];
  /** Whether the engine proxy would see its requests. */
  readonly isProxied: boolean;
}

/**
 * Finds the verb behind sudo and the options. `docker-compose exec` is read like `docker compose
 * exec`, and `docker container exec` like `docker exec`.
 */
const commandLineOf = (typed: readonly string[], { usesProxy }: GuardContext): CommandLine => {
  const isSudo = typed[0] === 'sudo';
  const [path = '', ...words] = isSudo ? splitOptions(typed.slice(1), SUDO_OPTIONS).rest : typed;
  const name = basename(path);
  const isCompose = name.endsWith('-compose');
  const global = splitOptions(isCompose ? ['compose', ...words] : words, GLOBAL_OPTIONS);
  const [group, ...afterGroup] = global.rest;
  const inner =
    group === 'compose'
      ? splitOptions(afterGroup, COMPOSE_OPTIONS)
      : { options: [], rest: group === 'container' ? afterGroup : global.rest };
  const choosesEngine = [...global.options, ...inner.options].some(
    (option) => option.name === 'context' || option.name === 'host',
  );
  const [verb = '', ...rest] = inner.rest;
  return {
    program: group === 'compose' && !isCompose ? `${name} compose` : name,
    verb,
    rest,
    // sudo clears DOCKER_HOST, which is what leads a client to the engine proxy.
    isProxied: usesProxy(name) && !isSudo && !choosesEngine,
  };
};

/**
 * Judges a command by its words alone, for when the engine proxy will not see its requests.
 * @throws BypassError if it only lacks the user's consent
 */
const isHarmless = ({ verb, rest }: CommandLine, { mayStartContainers }: GuardContext): boolean => {
  const sharesNothing = verb === 'run' && !SHARING_OPTION.test(` ${rest.join(' ')} `);
  if (sharesNothing && !mayStartContainers) throw unguardedContainer();
  return sharesNothing || HARMLESS_VERB.test(verb);
};

/**
 * @returns the command for the test's copy, or undefined if the real program may run
 * @throws UsageError if neither is possible
 */
export const commandInCopyFor = (
  call: StandInCall,
  context: GuardContext,
): CommandInCopy | undefined => {
  const line = commandLineOf(call.words, context);
  const { program, verb, rest, isProxied } = line;
  const hasStack = context.services !== undefined;
  const refused = (): UsageError =>
    refusal(`could reach your own containers or volumes (\`${program} ${verb}\`)`, hasStack);
  if (!program.endsWith('compose')) {
    const command = verb === 'exec' ? execCommand(rest, call, context) : undefined;
    if (command || isProxied || isHarmless(line, context)) return command;
    throw refused();
  }
  if (hasStack && (verb === 'run' || verb === 'exec')) return composeCommand(verb, rest, call);
  // Without a stack, `compose run` is left to the engine proxy, which sees whether the new
  // container would use anything of the user's.
  const isForProxy = hasStack ? COMPOSE_FOR_PROXY.test(verb) : verb === 'run';
  if (HARMLESS_COMPOSE.test(verb) || (isProxied && isForProxy)) return undefined;
  throw refused();
};
