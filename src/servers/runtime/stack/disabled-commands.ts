/**
 * A hardened redis.conf disables commands, as in `rename-command CONFIG ""`. The test needs some of
 * those to watch, restore and replicate the server, and no later option can bring one back. So a
 * run's copy of that file lacks their lines. Commands such as FLUSHALL stay disabled.
 */

import { readFileSync } from 'node:fs';
import { orUndefined } from '../../../model/or-undefined.ts';
import { statOf, unescaped } from './host-paths.ts';

const NEEDED_COMMANDS =
  'CLIENT CONFIG DUMP EVAL INFO KEYS MONITOR PSYNC REPLCONF REPLICAOF RESTORE ROLE SCAN SCRIPT';
const DISABLING_LINE = new RegExp(
  `^[ \\t]*rename-command[ \\t]+["']?(?:${NEEDED_COMMANDS.replaceAll(' ', '|')})["']?[ \\t].*$`,
  'gim',
);
/** In bytes. A larger file is no configuration. */
const LARGEST_FILE = 2 ** 20;

export const withNeededCommands = (configuration: string): string =>
  configuration.replace(DISABLING_LINE, '');

/** @param source a path on this machine, as the compose file writes it */
export const disablesNeededCommands = (source: string): boolean => {
  const stats = statOf(source);
  if (!stats?.isFile() || stats.size > LARGEST_FILE) return false;
  // Perhaps only the server's own user may read it.
  const text = orUndefined(() => readFileSync(unescaped(source), 'latin1')) ?? '';
  return withNeededCommands(text) !== text;
};
