/**
 * Simulates power loss on Redis by cutting off the end of its append-only file, the log of writes
 * from which it restores its data. A fault does this between killing and restarting the server, so
 * that the server may forget a lock that it has granted.
 */

import { InfrastructureError } from '../../../model/errors.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { DiskLoss } from '../../server.ts';

/** Since Redis 7.0, the log is split into several files in this folder, which a manifest lists. */
const FOLDER = 'appendonlydir';
const MANIFEST = `${FOLDER}/appendonly.aof.manifest`;
/** The single file of earlier versions. */
const SINGLE_FILE = 'appendonly.aof';

interface Command {
  readonly offset: number;
  readonly name: string;
}

/**
 * Lists the commands in the file, with their byte offsets. Each command is an array of bulk
 * strings, `*3\r\n$3\r\nSET\r\n…`. Lines that begin with `#` are annotations.
 */
export const commandsIn = (file: Buffer): Command[] => {
  const commands: Command[] = [];
  let at = 0;
  const readLine = (): string => {
    const end = file.indexOf('\r\n', at);
    if (end < 0) {
      throw new InfrastructureError(`the append-only file ends within a line, at byte ${at}`);
    }
    const text = file.toString('latin1', at, end);
    at = end + 2;
    return text;
  };
  while (at < file.length) {
    const offset = at;
    const head = readLine();
    if (head.startsWith('#')) continue;
    const words: string[] = [];
    for (let missingWords = Number(head.slice(1)); missingWords > 0; missingWords -= 1) {
      const length = Number(readLine().slice(1));
      words.push(file.toString('latin1', at, at + length));
      at += length + 2;
    }
    commands.push({ offset, name: (words[0] ?? '').toUpperCase() });
  }
  return commands;
};

/** The path of the last incremental file in the manifest, which is the one that Redis writes to. */
const incrementalFile = (manifest: string): string => {
  const name = [...manifest.matchAll(/^file (\S+) seq \d+ type i/gm)].at(-1)?.[1];
  if (name === undefined) {
    throw new InfrastructureError('the manifest of the append-only file names no incremental file');
  }
  return `${FOLDER}/${name}`;
};

/** A lock may store its key with any other command, such as SET or HINCRBY. */
const STORES_NO_VALUE = /^(?:SELECT|MULTI|EXEC|DEL|UNLINK|PERSIST|P?EXPIRE(?:AT)?)$/;

/** How many bytes of the file survive. */
const whereToCut = (file: Buffer, loss: DiskLoss): number => {
  if (loss === 'everything') return 0;
  if (loss === 'last byte') return file.length - 1;
  // The remaining kind of loss, `last set`, removes the last write of a value and all that follows.
  const lastSet = commandsIn(file).findLast(({ name }) => !STORES_NO_VALUE.test(name));
  if (!lastSet) throw new InfrastructureError('the append-only file holds no write of a value');
  return lastSet.offset;
};

/**
 * Truncates the node's append-only file. The node must be dead.
 * @returns what was lost, in words for a report
 * @throws InfrastructureError if it has no append-only file
 */
export const loseLastWrites = async (
  runtime: Runtime,
  node: string,
  loss: DiskLoss,
): Promise<string> => {
  const manifest = await runtime.readFile(node, MANIFEST);
  const path = manifest ? incrementalFile(manifest.toString()) : SINGLE_FILE;
  const file = await runtime.readFile(node, path);
  if (!file) {
    throw new InfrastructureError(
      `${node} keeps no append-only file, so it cannot lose the end of it`,
    );
  }
  const cut = whereToCut(file, loss);
  await runtime.writeFile(node, path, file.subarray(0, cut));
  return `the last ${file.length - cut} of ${file.length} bytes of its append-only file lost`;
};
