/**
 * Copies what a command has left in one Redis into a fresh one: its keys and its Lua scripts. Redis
 * cannot list its scripts, so they are read from MONITOR while the command runs.
 */

import { createHash } from 'node:crypto';
import type { Redis } from 'ioredis';
import { within } from '../../../model/deadline.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { STATEMENT_LIMIT, UnrestorableData } from '../../store.ts';
import { databaseOf, type KeyState, keyOf, ttlToRestore } from './key-mirror.ts';
import { AdminConnection } from './proxy/admin-connection.ts';
import { monitorLineOf } from './proxy/monitor-line.ts';
import { encodeCommand } from './proxy/resp-reader.ts';

export interface RedisCopy {
  readonly dumps: KeyState<Buffer>;
  readonly scripts: readonly string[];
}

export interface ScriptWatch extends Disposable {
  /** @throws UnrestorableData if the server has a script that MONITOR has not shown whole */
  read(client: Redis): Promise<string[]>;
}

const scriptIn = ([command = '', first, second]: readonly string[]): string | undefined => {
  if (/^eval(?:_ro)?$/i.test(command)) return first;
  return `${command} ${first}`.toLowerCase() === 'script load' ? second : undefined;
};

const scriptCountOf = async (client: Redis): Promise<number> =>
  Number(/^number_of_cached_scripts:(\d+)/m.exec(await client.info('memory'))?.[1] ?? 0);

export const watchScripts = async (endpoint: Endpoint, client: Redis): Promise<ScriptWatch> => {
  const countBefore = await scriptCountOf(client);
  const seen = new Set<string>();
  const monitor = new AdminConnection(endpoint, {
    intercept(value) {
      const line = monitorLineOf(value);
      const script = line && scriptIn(line.words);
      if (script !== undefined) seen.add(script);
      return line !== undefined;
    },
    // `read` notices any script that is missed for that reason.
    onEnd() {},
  });
  const ask = (command: string): Promise<unknown> => {
    const reply = new Promise((resolve) => monitor.send([encodeCommand(command)], resolve));
    return within(STATEMENT_LIMIT, command, reply).catch(() => {});
  };
  await ask('MONITOR');
  return {
    async read(reader) {
      // Its reply follows the lines of all earlier commands.
      await ask('PING');
      const scripts: string[] = [];
      for (const script of seen) {
        const hash = createHash('sha1').update(script).digest('hex');
        const [exists] = (await reader.script('EXISTS', hash)) as number[];
        if (exists) scripts.push(script);
      }
      if (countBefore + scripts.length < (await scriptCountOf(reader))) {
        throw new UnrestorableData('a Lua script that the test could not read');
      }
      return scripts;
    },
    [Symbol.dispose]: () => monitor.close(),
  };
};

/** A transaction would not do, since Redis Cluster refuses one with keys of several slots. */
const sendAll = async (client: Redis, commands: readonly unknown[][]): Promise<void> => {
  const replies = await client.pipeline([...commands]).exec();
  const failure = replies?.find(([error]) => error)?.[0];
  if (failure) throw failure;
};

/** Each key gets the time to live that it had when it was copied. */
export const loadCopy = (client: Redis, { dumps, scripts }: RedisCopy): Promise<void> =>
  sendAll(client, [
    ...scripts.map((script) => ['script', 'LOAD', script]),
    ...[...dumps.keys].flatMap(([part, dump]) => [
      ['select', databaseOf(part)],
      ['restore', keyOf(part), ttlToRestore(dump, dumps), dump.value, 'REPLACE'],
    ]),
  ]);

export const removeKeysOf = (client: Redis, { dumps }: RedisCopy): Promise<void> =>
  sendAll(
    client,
    [...dumps.keys.keys()].flatMap((part) => [
      ['select', databaseOf(part)],
      ['del', keyOf(part)],
    ]),
  );
