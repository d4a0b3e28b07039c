/**
 * Builds the command that repeats a find of `hunt` or `shrink`. It is printed, and written into the
 * find's scenario file, so it must be ready to paste and hold no secret.
 */
import { relative } from 'node:path';
import { MUTEX } from '../../model/contract.ts';
import { type Source, type SourceOptions, serviceOptionsOf } from '../../model/custom-lock.ts';
import { standaloneDatabaseIn } from '../../model/data.ts';
import {
  flagOf,
  ONLY_OF_TEST,
  type OptionName,
  optionsStoredIn,
  SERVICE_FLAGS,
  valuesOf,
} from '../../model/options/table.ts';
import { runsInContainers } from '../../model/roles.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { Contract } from '../../model/stored/contract.ts';
import type { Subject } from '../../search/story-runner.ts';
import { wordsOfRoles } from '../custom-lock/role-options.ts';
import type { RunFlags } from '../run-flags.ts';
import { seemsToHoldSecret } from '../stored-runs/secrets.ts';

const wordsOfContract = ({
  permits,
  readWrite,
  reentrant,
  leader,
  oncePer,
}: Contract = MUTEX): string[] => [
  ...(permits ? ['--permits', String(permits)] : []),
  ...(readWrite ? ['--read-write'] : []),
  ...(reentrant ? ['--reentrant'] : []),
  ...(leader ? ['--leader'] : []),
  ...(oncePer ? ['--once-per', oncePer.words] : []),
];

/** A number is a time in milliseconds. */
const wordsOfOption = (flag: string, value: unknown): string[] => {
  if (value === true) return [flag];
  if (typeof value !== 'number') return [flag, String(value)];
  return [flag, value % 1_000 === 0 ? `${value / 1_000}s` : `${value}ms`];
};

const wordsOfOptions = (options: Partial<RunFlags>, names: readonly OptionName[]): string[] =>
  names.flatMap((name) =>
    [options[name] ?? []].flat().flatMap((value) => wordsOfOption(flagOf(name), value)),
  );

const wordsOfSource = (source: Source): string[] => {
  if (source.kind === 'program') {
    return source.roles ? wordsOfRoles(source) : ['--', ...source.command];
  }
  // A module's path must begin with ./ or ../
  return ['--lock', relative('.', source.file).replace(/^(?!\.\.\/)/, './')];
};

const wordsOfServers = (source: Source, on: string, flags: RunFlags): string[] => {
  const { server = [], stack = [] } = flags;
  const database = standaloneDatabaseIn(server);
  if (database) return ['--on', database];
  if (on !== 'other' && !runsInContainers(source)) return ['--on', on];
  return [
    ...server.flatMap((address) => ['--server', address]),
    ...stack.flatMap((file) => ['--stack', file]),
  ];
};

/**
 * The typed `--env` options. Those of the configuration file are left out, because `run` reads that
 * file too.
 */
const wordsOfVariables = ({ storedOptions: { env = {}, passedEnv = [] } = {} }: RunFlags) =>
  [...Object.entries(env).map(([name, value]) => `${name}=${value}`), ...passedEnv].flatMap(
    (variable) => ['--env', variable],
  );

/** The options of `run` that choose this lock. Undefined if they cannot all be printed. */
const optionsFor = (
  { workload: { name, program, lock }, topology }: Subject,
  flags: RunFlags,
): string[] | undefined => {
  const { topologyFile, redisVersion, storedOptions } = flags;
  const compose = [
    ...(topologyFile === undefined ? [] : ['--topology-file', topologyFile]),
    ...(redisVersion === undefined ? [] : ['--redis-version', redisVersion]),
  ];
  // A built-in lock needs only its name.
  if (!program) return [...compose, '--lock', name];
  const { source } = program;
  const service = serviceOptionsOf(source);
  const hasTestOnlyOption =
    service.requests !== undefined || ONLY_OF_TEST.some((name) => name in service);
  const hasSecretVariable = Boolean(storedOptions?.withheldEnv?.length);
  if (hasTestOnlyOption || hasSecretVariable) return undefined;
  const options = [
    ...compose,
    ...wordsOfServers(source, topology, flags),
    ...wordsOfContract(lock?.contract),
    ...wordsOfOptions(
      { ...source, ...valuesOf(flags, ['setup']) } as SourceOptions,
      optionsStoredIn('source'),
    ),
    ...wordsOfVariables(flags),
    ...wordsOfOptions(service, SERVICE_FLAGS),
  ];
  const sourceWords = wordsOfSource(source);
  const hasSecret = [...options, sourceWords.join(' ')].some(seemsToHoldSecret);
  return hasSecret ? undefined : [...options, ...sourceWords];
};

/**
 * The command that runs the scenario file. If that would show a secret, or needs options that only
 * `test` has, the command replays the stored run instead.
 */
export const againCommand = (
  { file, folder }: { readonly file: string; readonly folder: string },
  subject: Subject,
  flags: RunFlags,
): string => {
  const options = optionsFor(subject, flags);
  const words = options ? [`./${file}`, ...options] : ['--replay', folder];
  return shellWords(['npx', 'redlock-chaos', 'run', ...words]);
};
