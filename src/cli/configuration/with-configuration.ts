/** Adds the options of the configuration to those of a command line, which win. */
import { SERVICE_OPTIONS } from '../../model/service.ts';
import { isModule } from '../options.ts';
import {
  ALL,
  anyServerOption,
  type RunFlags,
  SERVER_OPTIONS,
  type ServerOption,
} from '../run-flags.ts';
import type { Configuration } from './read-configuration.ts';

/**
 * `repeated`: an earlier run or command has its own options, and only what is not stored is taken
 * from the configuration. The function returns the option that must name its servers.
 */
export const withConfiguration = (
  typed: Configuration,
  { flags, command }: Configuration,
  repeated?: () => ServerOption | undefined,
): Configuration => {
  if (repeated) {
    const { env, yes } = flags;
    const namesServers = (options: Partial<RunFlags>): boolean =>
      SERVER_OPTIONS.some((one) => options[one]);
    const option = namesServers(flags) && !namesServers(typed.flags) ? repeated() : undefined;
    const servers = option && flags[option] && { [option]: flags[option] };
    const setup = option === 'server' && flags.setup !== undefined && { setup: flags.setup };
    return {
      ...typed,
      flags: { ...(env && { env }), ...servers, ...setup, ...(yes && { yes }), ...typed.flags },
    };
  }
  const remaining: { -readonly [K in keyof RunFlags]?: RunFlags[K] } = { ...flags };
  const names = typed.flags.scenario?.filter((name) => name !== ALL) ?? [];
  if (remaining.skip) remaining.skip = remaining.skip.filter((name) => !names.includes(name));
  if (remaining.scenario) {
    remaining.scenario = remaining.scenario.filter((name) => !typed.flags.skip?.includes(name));
  }
  // Another lock: what belongs to the configured one does not concern it.
  if (typed.flags.lock) {
    for (const option of ['on', 'data', ...SERVICE_OPTIONS] as const) delete remaining[option];
  }
  const isBuiltIn = typed.flags.lock && !typed.flags.lock.some(isModule);
  // Other servers.
  if (anyServerOption(typed.flags)) {
    for (const option of ['on', 'infra', ...SERVER_OPTIONS] as const) delete remaining[option];
  }
  if (isBuiltIn || typed.flags.on !== undefined || typed.flags.nodes) {
    delete remaining.server;
    delete remaining.servers;
  }
  if (typed.command.length > 0) delete remaining.lock;
  if (typed.flags.infra !== undefined && typed.flags.infra !== 'external') {
    delete remaining.nodes;
    delete remaining.server;
    delete remaining.yes;
  }
  // A setup belongs to the configured servers, or with --on to the configured lock.
  const isOtherLock = typed.flags.lock || SERVER_OPTIONS.some((one) => typed.flags[one]);
  if (flags.server ? !remaining.server : isOtherLock || flags.servers) delete remaining.setup;
  const hasLock = typed.command.length > 0 || typed.flags.lock !== undefined;
  return { flags: { ...remaining, ...typed.flags }, command: hasLock ? typed.command : command };
};
