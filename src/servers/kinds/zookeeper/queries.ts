/**
 * Decodes the bodies of queries and replies in ZooKeeper's client protocol. It keeps operations,
 * paths and result codes, and skips data and credentials. `fields` is a cursor over the fields of
 * any message, so a call such as `fields.int()` whose result is unused skips a field.
 */
import type { ZookeeperMessage } from './wire-client.ts';

/** The operations by their code. The variants of an operation share a name. */
const OPERATION_NAMES: Readonly<Record<number, string>> = {
  1: 'create',
  2: 'delete',
  3: 'exists',
  4: 'getData',
  5: 'setData',
  6: 'getACL',
  7: 'setACL',
  8: 'getChildren',
  9: 'sync',
  11: 'ping',
  12: 'getChildren',
  13: 'check',
  14: 'multi',
  15: 'create',
  16: 'reconfig',
  17: 'checkWatches',
  18: 'removeWatches',
  19: 'create',
  21: 'create',
  22: 'multiRead',
  100: 'auth',
  101: 'setWatches',
  102: 'sasl',
  103: 'getEphemerals',
  104: 'getAllChildrenNumber',
  105: 'setWatches',
  106: 'addWatch',
  107: 'whoAmI',
  [-11]: 'closeSession',
};
const WITHOUT_PATH = ['ping', 'reconfig', 'multiRead', 'auth', 'sasl', 'whoAmI', 'closeSession'];
const CREATE = 1;
const CREATE_WITH_TTL = 21;
const SET_WATCHES = 101;
/** The type of an error result within the reply to a `multi`. */
const FAILURE = -1;
const EPHEMERAL_MODES = [1, 3];
const SEQUENTIAL_MODES = [2, 3, 6];

const ERRORS: Readonly<Record<number, string>> = {
  [-4]: 'ConnectionLoss',
  [-6]: 'Unimplemented',
  [-7]: 'OperationTimeout',
  [-8]: 'BadArguments',
  [-101]: 'NoNode',
  [-102]: 'NoAuth',
  [-103]: 'BadVersion',
  [-108]: 'NoChildrenForEphemerals',
  [-110]: 'NodeExists',
  [-111]: 'NotEmpty',
  [-112]: 'SessionExpired',
  [-114]: 'InvalidACL',
  [-115]: 'AuthFailed',
  [-118]: 'SessionMoved',
  [-119]: 'NotReadOnly',
  [-121]: 'NoWatcher',
};

export const errorName = (code: number): string => ERRORS[code] ?? `error ${code}`;

/**
 * Whether the server has certainly not applied the query. The codes from -1 to -99 are system
 * errors, such as a lost connection, after which it may have been applied.
 */
export const isRefusalCode = (code: number): boolean => code <= -100;

export const EVENTS: Readonly<Record<number, string>> = {
  1: 'NodeCreated',
  2: 'NodeDeleted',
  3: 'NodeDataChanged',
  4: 'NodeChildrenChanged',
};

/** A query, or a part of a `multi`. */
export interface Operation {
  readonly name: string;
  readonly path?: string;
  readonly watches?: boolean;
  readonly isEphemeral?: boolean;
  readonly isSequential?: boolean;
}

export interface ZookeeperQuery {
  readonly name: string;
  /** Exactly one operation, except for `multi` and `setWatches`. */
  readonly operations: readonly Operation[];
}

const listOf = <T>(fields: ZookeeperMessage, read: () => T): T[] => {
  const list: T[] = [];
  for (let left = fields.int(); left > 0; left--) list.push(read());
  return list;
};

const operationIn = (type: number, fields: ZookeeperMessage): Operation => {
  const name = OPERATION_NAMES[type];
  if (name === undefined || WITHOUT_PATH.includes(name)) {
    return { name: name ?? `operation ${type}` };
  }
  const path = fields.text();
  if (name === 'create') {
    fields.buffer(); // the data
    listOf(fields, () => [fields.int(), fields.buffer(), fields.buffer()]); // the ACL
    const mode = fields.int();
    if (type === CREATE_WITH_TTL) fields.long(); // the time to live
    return {
      name,
      path,
      isEphemeral: EPHEMERAL_MODES.includes(mode),
      isSequential: SEQUENTIAL_MODES.includes(mode),
    };
  }
  // Skip the data, and the expected version.
  if (name === 'setData') fields.buffer();
  if (['setData', 'delete', 'check'].includes(name)) fields.int();
  return {
    name,
    path,
    watches: ['exists', 'getData', 'getChildren'].includes(name)
      ? fields.flag()
      : name === 'addWatch',
  };
};

/** Reads the parts of a `multi` or of its reply. Each has a header with its type. */
const partsOf = <T>(fields: ZookeeperMessage, read: (type: number) => T): T[] => {
  const parts: T[] = [];
  for (;;) {
    const type = fields.int();
    const isDone = fields.flag();
    fields.int(); // the error code
    if (isDone) return parts;
    parts.push(read(type));
  }
};

/**
 * Reads what follows the query's xid.
 * @throws RangeError if it is malformed
 */
export const queryIn = (fields: ZookeeperMessage): ZookeeperQuery => {
  const type = fields.int();
  const name = OPERATION_NAMES[type];
  if (name === 'multi') {
    return { name, operations: partsOf(fields, (part) => operationIn(part, fields)) };
  }
  if (name === 'setWatches') {
    fields.long(); // the last zxid that the client has seen
    // The paths of data, existence and child watches. The newer variant adds two lists of
    // persistent watches.
    const lists = Array.from({ length: type === SET_WATCHES ? 3 : 5 }, () =>
      listOf(fields, fields.text),
    );
    return { name, operations: lists.flat().map((path) => ({ name, path, watches: true })) };
  }
  const operation = operationIn(type, fields);
  return { name: operation.name, operations: [operation] };
};

export interface ZookeeperResult {
  /** 0 for success. */
  readonly code: number;
  /** For each operation, the path that it has created. */
  readonly created: readonly (string | undefined)[];
  readonly children?: number;
}

/** A znode's Stat has 68 bytes, which are skipped by reading this many 32-bit integers. */
const STAT_SIZE_IN_INTS = 17;

/**
 * Reads what follows the reply's zxid.
 * @throws RangeError if it is malformed
 */
export const resultIn = ({ name }: ZookeeperQuery, fields: ZookeeperMessage): ZookeeperResult => {
  let code = fields.int();
  if (code !== 0) return { code, created: [] };
  if (name === 'getChildren') return { code, created: [], children: fields.int() };
  if (name !== 'multi') return { code, created: name === 'create' ? [fields.text()] : [] };
  const created = partsOf(fields, (type) => {
    // Keep the first error. Parts before the one that failed have the code 0.
    if (type === FAILURE) {
      const partCode = fields.int();
      if (code === 0) code = partCode;
    }
    const path = OPERATION_NAMES[type] === 'create' ? fields.text() : undefined;
    // Skip the Stat, which follows the result of `setData` and of the newer variants of `create`.
    const hasStat = OPERATION_NAMES[type] === 'setData' || (path !== undefined && type !== CREATE);
    if (hasStat) Array.from({ length: STAT_SIZE_IN_INTS }, fields.int);
    return path;
  });
  return { code, created };
};
