/**
 * Tells whether anything but the keys and the scripts of a Redis may have changed: its functions,
 * search indexes, users or settings. Each module adds more such state, so this does not read the
 * state. It reads how often the server has run each command.
 */

import type { Redis } from 'ioredis';

/** The server's categories of the commands that change only keys, or only their connection. */
const HARMLESS_CATEGORY =
  /^@(?:keyspace|string|list|set|sortedset|hash|stream|bitmap|hyperloglog|geo|pubsub|transaction|connection)$/;

/** Questions about the server, and what replicas and sentinels send by themselves. */
const HARMLESS_COMMAND =
  /^(?:info|time|role|monitor|replconf|psync|config\|get|script\|exists|(?:function|module)\|list|cluster\|(?:info|nodes|slots|shards))$/;

/** The commands that a script runs are counted too, so they need no further care. */
const SCRIPT_COMMAND = /^(?:eval(?:sha)?(?:_ro)?|script\|load)$/;

/** The place of the categories in a reply to COMMAND INFO. */
const CATEGORIES = 6;

const isHarmless = async (client: Redis, command: string): Promise<boolean> => {
  if (HARMLESS_COMMAND.test(command) || SCRIPT_COMMAND.test(command)) return true;
  // A module may put any command into those categories. Its commands have a dot in their names.
  if (command.includes('.')) return false;
  const [description] = (await client.call('COMMAND', 'INFO', command)) as (string[][] | null)[];
  return description?.[CATEGORIES]?.some((category) => HARMLESS_CATEGORY.test(category)) ?? false;
};

/** The number of calls of each command that is not known to be harmless, such as `FUNCTION LOAD`. */
export const stateCommandsOf = async (client: Redis): Promise<Map<string, string>> => {
  const statistics = await client.info('commandstats');
  const counts = new Map<string, string>();
  for (const [, command = '', count = ''] of statistics.matchAll(
    /^cmdstat_([^:]+):calls=(\d+)/gm,
  )) {
    if (await isHarmless(client, command)) continue;
    counts.set(command.toUpperCase().replace('|', ' '), count);
  }
  return counts;
};
