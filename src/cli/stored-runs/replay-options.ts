/**
 * Stores the options that name the user's servers and variables with each run, and restores them
 * when the run is repeated. Options that the configuration file supplies are not stored, because a
 * replay reads that file again.
 */
import { isDeepStrictEqual } from 'node:util';
import { standaloneDatabaseIn } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { StoredOptions } from '../../model/stored-options.ts';
import { readRecipe } from '../../run/conductor/recipe.ts';
import { type RunFlags, SERVER_OPTIONS, setsUpAsProgram } from '../run-flags.ts';
import { storedRunFolder } from './last-command.ts';
import { isPlainVariable } from './secrets.ts';

type Flags = Partial<RunFlags>;
type Variables = Readonly<Record<string, string>>;

/**
 * The variables that the user gave with `--env` on the command line. `env` also has the variables
 * of the configuration file.
 */
const typedVariables = ({ env = {} }: Flags, configured: Flags): Variables =>
  Object.fromEntries(
    Object.entries(env).filter(([name, value]) => configured.env?.[name] !== value),
  );

/**
 * Only a value that is plainly no secret is stored. The other variables are stored by name: as
 * passed if the value came from the user's environment, and otherwise as withheld.
 */
const storedVariables = (variables: Variables): StoredOptions => {
  const env: Record<string, string> = {};
  const passedEnv: string[] = [];
  const withheldEnv: string[] = [];
  for (const [name, value] of Object.entries(variables)) {
    if (process.env[name] === value) passedEnv.push(name);
    else if (isPlainVariable(name, value)) env[name] = value;
    else withheldEnv.push(name);
  }
  return { env, passedEnv, withheldEnv };
};

/**
 * Adds `storedOptions`, which each run of the command writes into its folder.
 * @param configured the options of the configuration file
 */
export const withStoredOptions = <Complete extends RunFlags>(
  flags: Complete,
  configured: Flags = {},
): Complete => {
  const { server, stack, setup, redisVersion } = flags;
  const variables = typedVariables(flags, configured);
  const hasTypedServer = server !== undefined && !isDeepStrictEqual(server, configured.server);
  const storedOptions: StoredOptions = {
    ...(redisVersion !== undefined && { redisVersion }),
    // A setup that runs with the program's variables is stored with the source instead.
    ...(hasTypedServer && { server, ...(!setsUpAsProgram(flags) && { setup }) }),
    ...(!isDeepStrictEqual(stack, configured.stack) && { stack }),
    ...(Object.keys(variables).length > 0 && storedVariables(variables)),
  };
  return { ...flags, storedOptions };
};

const restoredServers = ({ server, stack, setup }: StoredOptions, typed: Flags): Flags => {
  const hasTypedServers = typed.on !== undefined || SERVER_OPTIONS.some((option) => typed[option]);
  if (hasTypedServers) return {};
  const database = standaloneDatabaseIn(server);
  // `withDefaults` turns this back into a server.
  if (database) return { on: database as string as NonNullable<RunFlags['on']> };
  return {
    ...(server && { server }),
    ...(stack && { stack }),
    ...(setup !== undefined && { setup }),
  };
};

/**
 * A withheld value is never taken from the environment unasked. The original run used a typed value
 * that was not in the user's environment, and the one in their shell may be that of production.
 */
const restoredVariables = (
  { env, passedEnv = [], withheldEnv = [] }: StoredOptions,
  typed: Variables = {},
  configured: Variables = {},
): Variables => {
  const variables = { ...env, ...typed };
  const missing: string[] = [];
  for (const name of [...passedEnv, ...withheldEnv]) {
    const passed = passedEnv.includes(name) ? process.env[name] : undefined;
    const value = typed[name] ?? passed ?? configured[name];
    if (value === undefined) missing.push(name);
    else variables[name] = value;
  }
  if (missing.length === 0) return variables;
  const options = shellWords(missing.flatMap((name) => ['--env', name]));
  throw new UsageError(
    `this run needs ${list(missing)} from --env, and a value that may be secret is not stored`,
    {
      hint: `Export ${missing.length === 1 ? 'it' : 'them'} in your shell, and add ${options} to this command.`,
    },
  );
};

/**
 * Adds the run's stored servers and variables to the options that the user has typed.
 * @param run its folder, or `last`
 * @param configured the options of the configuration file
 * @throws UsageError if the run needs a variable whose value is not stored
 */
export const withOptionsOfRun = <Typed extends Flags>(
  run: string,
  typed: Typed,
  configured: Flags,
): Typed => {
  const { options = {} } = readRecipe(storedRunFolder(run));
  return {
    ...restoredServers(options, typed),
    ...(options.redisVersion !== undefined && { redisVersion: options.redisVersion }),
    ...typed,
    ...(options.env && { env: restoredVariables(options, typed.env, configured.env) }),
  };
};
