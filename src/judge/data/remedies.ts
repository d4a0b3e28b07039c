/**
 * The remedies for a stale read. Each says what the problem is, and then lists its fixes, the
 * simplest first. tests/services/remedies applies every fix to a service, word for word.
 */

import type { Exchange } from '../../history/traffic.ts';
import { DOCUMENT_REMEDIES } from './document-remedies.ts';

const FOR_UPDATE = 'with SELECT … FOR UPDATE in the same transaction as the write';
const PARENT_ROW = `lock a row that both requests need, such as the parent row, ${FOR_UPDATE}. Both must do so before they read.`;
const LOCK_IN_BOTH = `Read it ${FOR_UPDATE}. The other request must lock that row in the same way, before its first write.`;
const ROW_CHANGED = 'The other request changed the row after it was read.';

export const REMEDIES = {
  // A limit that the test's data never reaches cannot be observed, so a counter's remedy names it.
  counter: {
    problem: 'Both requests computed {columns} from the same old value.',
    fixes: {
      add: 'Let the database compute it, as in SET {change}.',
      limit:
        'If the request checks a limit first, move that check into the WHERE clause, and go on only if a row has changed.',
      lock: `If it uses the value for anything else, read it ${FOR_UPDATE}.`,
    },
  },
  writtenBack: {
    problem:
      "The request wrote back the old value of {columns}, which it does not mean to change. An ORM's save() often does that.",
    fixes: { ownColumns: 'Write only the columns that you change.' },
  },
  changedState: {
    problem: 'Both requests passed their check before either had changed the row.',
    fixes: {
      condition:
        'Use a conditional UPDATE, whose WHERE clause requires the value of {columns} that was read. Send it before any other write, and refuse the request if it changes no row.',
      lock: `Or read the row ${FOR_UPDATE}.`,
    },
  },
  changedRow: {
    problem: ROW_CHANGED,
    fixes: {
      lock: `Read it ${FOR_UPDATE}.`,
      condition:
        'Or change that row with a conditional UPDATE, whose WHERE clause has the value that was read, and go on only if it has changed a row.',
    },
  },
  changedOtherData: { problem: ROW_CHANGED, fixes: { lock: LOCK_IN_BOTH } },
  endedLock: {
    problem: 'The read locks its rows, but that row lock had ended before the write.',
    fixes: { transaction: 'Put the read and the write into one transaction.' },
  },
  deletedRow: {
    problem: 'The other request deleted the row after it was read.',
    fixes: {
      lock: LOCK_IN_BOTH,
      foreignKey:
        'Or, if the new row refers to it, add a foreign key with ON DELETE CASCADE, and treat its error as if the row had not been found.',
    },
  },
  doubledRow: {
    problem:
      'Both requests checked for the row before either had inserted it, and a row that does not exist yet cannot be locked.',
    fixes: {
      unique:
        'Add a unique index to {table} if it must never have two such rows, and treat its error as if the row had been found.',
      lockParent: `Or ${PARENT_ROW}`,
    },
  },
  missedRow: {
    problem:
      'The read missed a row that the other request wrote afterwards, and only the rows that a read finds can be locked.',
    fixes: { lockParent: `So ${PARENT_ROW}` },
  },
  countedRows: {
    problem:
      'The request counted or summed rows that the other request then changed, and such a query cannot lock its result.',
    fixes: {
      lockParent: `So ${PARENT_ROW}`,
      unique: 'Or, if there may be only one such row, add a unique index, and handle its error.',
    },
  },
  uncheckedWrite: {
    problem:
      'The write changed no row, because the other request had come first, but the request went on.',
    fixes: { check: 'Check how many rows it has changed, and roll back if there are none.' },
  },
  refusedWriter: {
    problem: 'The request is refused at this write, but its other writes stay.',
    fixes: {
      transaction: 'Put them into one transaction with it, and roll that back.',
      reorder: 'Or make them only after it has changed a row.',
    },
  },
  oldSnapshot: {
    problem:
      'The first read of this transaction fixes its snapshot, and no lock makes a later plain read see newer data.',
    fixes: {
      readCommitted: 'So use READ COMMITTED, and read after a lock.',
      serializable: 'Or use SERIALIZABLE, and retry a transaction that fails.',
    },
  },
  staleCache: {
    problem: 'The cache was filled with a value that the other request had already replaced.',
    fixes: {
      writeThrough:
        'Let the writer store the new value in the cache just before it commits, while the row is still locked, and delete the entry if that commit fails. Let readers fill only a missing entry, as with SET NX.',
      version:
        'Or put the version of the row into the key, and store each value under the version that the same query has returned.',
    },
  },
  keyCounter: {
    problem: 'Both requests computed {columns} from the same old value.',
    fixes: {
      add: 'Let Redis compute it, with {change}, which returns the new value.',
      limit:
        'If the request checks a limit first, put the check and the write into one Lua script.',
    },
  },
  missingKey: {
    problem: 'Both requests looked for the key before either had set it.',
    fixes: {
      setNx: 'If only one of them may set it, use SET NX, and go on only if that succeeds.',
      script: 'Otherwise read and write in one Lua script.',
    },
  },
  changedKey: {
    problem: 'The other request changed the key after it was read.',
    fixes: {
      script: 'Read and write in one step, with an atomic command or a Lua script.',
      watch:
        'Or send WATCH before the read, on a connection that no other request uses. Then write between MULTI and EXEC, and begin again if EXEC returns nil.',
    },
  },
  lateWatch: {
    problem: 'WATCH notices only the changes that come after it.',
    fixes: { watchFirst: 'Send it before the read.' },
  },
  uncheckedExec: {
    problem:
      'Redis refused the transaction, because a watched key had changed, but the request went on.',
    fixes: { check: 'Check the reply to EXEC, and begin again with WATCH if it is nil.' },
  },
} as const;

export type RemedyName = keyof typeof REMEDIES | keyof typeof DOCUMENT_REMEDIES;

/** A remedy, with the user's own names for the placeholders in its text. */
export interface Remedy {
  readonly name: RemedyName;
  /** Its text is that of `document-remedies.ts`. */
  readonly isOnDocuments?: true;
  readonly table?: string;
  readonly columns?: string;
  readonly change?: string;
}

type Wording = { readonly problem: string; readonly fixes: Readonly<Record<string, string>> };

/** Undefined if the remedy does not exist for this kind of store. */
const wordingOf = ({ name, isOnDocuments }: Remedy): Wording | undefined => {
  const table: Partial<Record<RemedyName, Wording>> = isOnDocuments ? DOCUMENT_REMEDIES : REMEDIES;
  return table[name];
};

export const remedyInWords = (remedy: Remedy): string => {
  const wording = wordingOf(remedy);
  if (!wording) return '';
  return [wording.problem, ...Object.values(wording.fixes)]
    .join(' ')
    .replaceAll(
      /\{(table|columns|change)\}/g,
      (placeholder, name: 'table' | 'columns' | 'change') => remedy[name] ?? placeholder,
    );
};

/** The remedy in the words of the store that this query has gone to. */
export const remedyFor = ({ traits }: Exchange, remedy: Remedy): Remedy =>
  traits.isOnDocuments ? { ...remedy, isOnDocuments: true } : remedy;

/** Whether a fix relies on a plain read after a lock, which an old snapshot would defeat. */
export const needsFreshSnapshot = (remedy: Remedy): boolean =>
  'lockParent' in (wordingOf(remedy)?.fixes ?? {});
