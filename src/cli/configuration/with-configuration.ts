/**
 * Merges the options of the configuration file with the options that the user typed. Typed options
 * win, and they also remove the configured options that no longer make sense. For example,
 * `--lock redlock` drops the configured program together with its `on` and `load`.
 */

import { covers, fullNameOfScenario } from '../../model/name-tree.ts';
import { isModule } from '../../model/options/parsers.ts';
import { namesData } from '../../model/options/run-options.ts';
import { optionsWhere, SERVICE_FLAGS } from '../../model/options/table.ts';
import { hasInvariant, recordsClient } from '../../model/service.ts';
import { isServerCommand } from '../../servers/kinds/other/server-command.ts';
import { readHeaders } from '../requests/read-headers.ts';
import {
  asksForSerialCheck,
  OF_WRITTEN_REQUESTS,
  sendsRequests,
} from '../requests/service-flags.ts';
import {
  failsStackOver,
  type RunFlags,
  SERVER_OPTIONS,
  type ServerOption,
  serverOrStackOption,
} from '../run-flags.ts';
import { isAmong } from '../selection/choose-scenarios.ts';
import { takesPlaceOfData, withExchangedServers } from './exchanged-servers.ts';
import type { Configuration } from './read-configuration.ts';

type Flags = Partial<RunFlags>;
type MutableFlags = { -readonly [Name in keyof RunFlags]?: RunFlags[Name] };

const namesOwnServers = (flags: Flags): boolean => SERVER_OPTIONS.some((option) => flags[option]);

/** The configured options that a repeated run needs, because they are not stored with it. */
const flagsForRepeat = (
  typed: Flags,
  configured: Flags,
  neededServerOption: () => ServerOption | undefined,
): Flags => {
  const { env, yes, build } = configured;
  const option =
    namesOwnServers(configured) && !namesOwnServers(typed) ? neededServerOption() : undefined;
  const servers = option && configured[option] && { [option]: configured[option] };
  // The `setup` command prepares the configured `server`, so it comes along with it.
  const setup = option === 'server' &&
    configured.setup !== undefined && { setup: configured.setup };
  return {
    ...(env && { env }),
    ...servers,
    ...setup,
    ...(yes && { yes }),
    ...(build && { build }),
  };
};

/**
 * What the user types is run even if the file skips it, and a typed `--skip` removes a scenario
 * that the file names.
 */
const dropContradictedNames = (remaining: MutableFlags, typed: Flags): void => {
  const { scenario = [], only = [], require: required = [], skip = [] } = typed;
  const asked = [...scenario.map(fullNameOfScenario), ...only, ...required];
  remaining.skip &&= remaining.skip.filter((name) => !asked.some((one) => covers(name, one)));
  remaining.scenario &&= remaining.scenario.filter((name) => !isAmong(name, skip));
};

/**
 * Whether the options say what to test: a program, processes, services of a compose file, or a
 * lock.
 */
const namesSubject = ({ command, flags }: Configuration): boolean =>
  command.length > 0 || (flags.process ?? flags.service ?? flags.lock) !== undefined;

/** If another lock or program is typed, drops the options that describe the configured one. */
const dropReplacedLock = (remaining: MutableFlags, typed: Configuration): void => {
  if (typed.flags.lock) {
    for (const option of ['on', 'data', ...SERVICE_FLAGS] as const) delete remaining[option];
    // The typed lock may lack the options of the configured one.
    if (typed.flags.lockOption) delete remaining.lockOption;
    if (remaining.ignore) remaining.ignore = remaining.ignore.filter((name) => !namesData(name));
  }
  if (!namesSubject(typed)) return;
  for (const option of ['lock', 'process', 'service', 'build'] as const) delete remaining[option];
};

/**
 * Typed requests replace all of the file's, whether written or recorded. A test cannot mix the two
 * kinds, so the configured options for the other kind are dropped too.
 */
const dropReplacedRequests = (remaining: MutableFlags, typed: Flags): void => {
  if (!sendsRequests(typed) && typed.load === undefined) return;
  const optionsOfOtherKind = recordsClient(typed)
    ? OF_WRITTEN_REQUESTS
    : optionsWhere(({ needs }) => needs?.includes('recording'));
  for (const option of ['request', 'load', 'client', ...optionsOfOtherKind] as const)
    delete remaining[option];
};

/** With a typed program, `--on managed` means a Redis of ours, and not that of the compose file. */
const doesOnReplaceStack = ({ flags: { on, process, lock }, command }: Configuration): boolean =>
  on === 'managed' ? command.length > 0 || (process ?? lock) !== undefined : on !== undefined;

const dropReplacedServers = (remaining: MutableFlags, typedOptions: Configuration): void => {
  const { flags: typed } = typedOptions;
  // A typed `--server` or `--stack` replaces every configured choice of servers. An `on` that
  // belongs to the configured compose file only asks for a failover, and stays.
  if (serverOrStackOption(typed)) {
    if (!(typed.stack && failsStackOver(remaining))) delete remaining.on;
    for (const option of ['infra', ...SERVER_OPTIONS] as const) delete remaining[option];
  }
  // One server would serve for both options, so the file's second server is gone.
  if (takesPlaceOfData(typed, remaining)) delete remaining.data;
  // Built-in locks cannot use `--server` or `--stack`. `--on` and `--own-redis` name other servers.
  const excludesOwnServers = (typed.lock && !typed.lock.some(isModule)) || typed.ownRedis;
  if (excludesOwnServers || typed.on !== undefined) delete remaining.server;
  if (excludesOwnServers || doesOnReplaceStack(typedOptions)) delete remaining.stack;
};

const dropRunningServers = (remaining: MutableFlags, typed: Flags): void => {
  // Any `--infra` but `external` asks us to start the servers, instead of using running ones.
  if (typed.infra !== undefined && typed.infra !== 'external') {
    delete remaining.ownRedis;
    // We do start the server of a command, but only on this machine.
    const isStartedHere = typed.infra !== 'docker' && remaining.server?.some(isServerCommand);
    if (isStartedHere) return;
    delete remaining.server;
    delete remaining.yes;
  }
};

/**
 * `setup` belongs to the configured `server` if there is one, and otherwise (with `on`) to the
 * configured lock. It is dropped together with what it belongs to.
 */
const isSetupObsolete = (typed: Flags, configured: Flags, remaining: Flags): boolean => {
  if (configured.server) return !remaining.server;
  return Boolean(typed.lock || namesOwnServers(typed) || configured.stack);
};

const merged = (configured: Flags, typed: Flags): Flags => {
  const mergedMaps = optionsWhere(({ mergesByName }) => mergesByName)
    .filter((name) => configured[name] && typed[name])
    .map((name) => [
      name,
      // The names of headers are the same in any letter case.
      name === 'header'
        ? readHeaders('--header', [configured.header, typed.header].flat())
        : Object.assign({}, configured[name], typed[name]),
    ]);
  return { ...configured, ...typed, ...Object.fromEntries(mergedMaps) };
};

/**
 * The second argument is the configuration file, and `command` is the user's program. Pass
 * `neededServerOption` when an earlier run is repeated (`--replay`, `--last-failed`). That run has
 * its own options, so only options that are never stored come from the configuration. The callback
 * returns the option that must name the run's servers again, if any.
 */
export const withConfiguration = (
  typed: Configuration,
  configured: Configuration,
  neededServerOption?: () => ServerOption | undefined,
): Configuration => {
  const {
    flags,
    ofTest: testOnlyFlags = {},
    command,
  } = withExchangedServers(configured, typed.flags);
  if (neededServerOption) {
    const unstored = flagsForRepeat(typed.flags, flags, neededServerOption);
    return { ...typed, flags: merged(unstored, typed.flags) };
  }
  const remaining: MutableFlags = { ...flags };
  dropContradictedNames(remaining, typed.flags);
  dropReplacedLock(remaining, typed);
  dropReplacedRequests(remaining, typed.flags);
  dropReplacedServers(remaining, typed);
  dropRunningServers(remaining, typed.flags);
  // Only the commands other than `test` still have `testOnlyFlags` here, because `test` has merged
  // them into `flags`. Those commands make no serial check, so they need `settle` only for an
  // invariant.
  if (asksForSerialCheck(testOnlyFlags) && !hasInvariant({ ...remaining, ...typed.flags })) {
    delete remaining.settle;
  }
  // With a compose file and no program, `setup` belongs to the application in that file, unless it
  // was written for the servers of `--server`.
  const isStackTested =
    flags.server === undefined &&
    (typed.flags.stack ?? remaining.stack) !== undefined &&
    [typed, { flags, command }].every(
      (configuration) => configuration.command.length === 0 && !configuration.flags.lock,
    );
  if (!isStackTested && isSetupObsolete(typed.flags, flags, remaining)) delete remaining.setup;
  return {
    flags: merged(remaining, typed.flags),
    command: namesSubject(typed) ? typed.command : command,
  };
};
