/**
 * The remedies of `remedies.ts` for a store of documents. It has no row locks, and a transaction
 * notices another request only in a document that both of them write.
 */

const IN_TRANSACTION = 'in one transaction, and pass its session to each query';
const SHARED_DOCUMENT = `both requests read and write ${IN_TRANSACTION}. In it, let each first change a document that both need, such as the parent, as with {$inc: {version: 1}}. One of them then gets a write conflict, and withTransaction() repeats it.`;
const WRITE_WHAT_WAS_READ = `Let both requests read and write ${IN_TRANSACTION}. A transaction protects only the documents that it writes, so let it also change the one that it reads, as with {$inc: {version: 1}}.`;
const DOCUMENT_CHANGED = 'The other request changed the document after it was read.';
const OR_TRANSACTION = `Or read and write ${IN_TRANSACTION}.`;

export const DOCUMENT_REMEDIES = {
  counter: {
    problem: 'Both requests computed {columns} from the same old value.',
    fixes: {
      add: 'Let the database compute it, as with {$inc: {{change}}}.',
      limit:
        'If the request checks a limit first, move that check into the filter, and go on only if a document has matched.',
      transaction: `If it uses the value for anything else, read and write ${IN_TRANSACTION}.`,
    },
  },
  writtenBack: {
    problem: 'The request wrote back the old value of {columns}, which it does not mean to change.',
    fixes: { ownFields: 'Write only the fields that you change, with $set.' },
  },
  changedState: {
    problem: 'Both requests passed their check before either had changed the document.',
    fixes: {
      condition:
        "Put the value of {columns} that was read into the update's filter. Send that update before any other write, and refuse the request if it matches no document.",
      transaction: OR_TRANSACTION,
    },
  },
  changedRow: {
    problem: DOCUMENT_CHANGED,
    fixes: {
      operator: 'If an operator such as $inc, $push or $addToSet can make the change, use that.',
      condition:
        "Otherwise put the value that was read into the update's filter, and go on only if a document has matched.",
      transaction: OR_TRANSACTION,
    },
  },
  changedOtherData: { problem: DOCUMENT_CHANGED, fixes: { transaction: WRITE_WHAT_WAS_READ } },
  deletedRow: {
    problem: 'The other request deleted the document after it was read.',
    fixes: { transaction: WRITE_WHAT_WAS_READ },
  },
  doubledRow: {
    problem: 'Both requests looked for the document before either had inserted it.',
    fixes: {
      unique:
        'Add a unique index to {table} if it must never have two such documents, and treat its error 11000 as if the document had been found.',
      sharedDocument: `Or let ${SHARED_DOCUMENT}`,
    },
  },
  doubledUpsert: {
    problem:
      'An upsert first looks for its document, and then inserts it. Both requests looked before either insert was visible.',
    fixes: { unique: 'Add a unique index to {table}, on exactly the fields of the filter.' },
  },
  uncheckedUpsert: {
    problem: 'Both requests looked for the document before either upsert had inserted it.',
    fixes: {
      check:
        'Let the upsert decide, with $setOnInsert and a unique index on the fields of its filter. Go on only if its upsertedCount is 1.',
    },
  },
  missedRow: {
    problem: 'The read missed a document that the other request wrote afterwards.',
    fixes: { sharedDocument: `So let ${SHARED_DOCUMENT}` },
  },
  countedRows: {
    problem: 'The request counted or summed documents that the other request then changed.',
    fixes: {
      sharedDocument: `So let ${SHARED_DOCUMENT}`,
      unique:
        'Or, if there may be only one such document, add a unique index, and handle its error 11000.',
    },
  },
  uncheckedWrite: {
    problem:
      'The write found no document, because the other request had come first, but the request went on.',
    fixes: {
      check:
        'Check its matchedCount or deletedCount before any other write, and refuse the request if that is 0.',
    },
  },
  refusedWriter: {
    problem: 'The request is refused at this write, but its other writes stay.',
    fixes: {
      transaction: 'Put them into one transaction with it, and abort that.',
      reorder: 'Or make them only after it has matched a document.',
    },
  },
  missingSession: {
    problem: 'The write is a part of a transaction, but the read is not.',
    fixes: {
      session: "Make the read inside that transaction, and pass it the transaction's session.",
    },
  },
  oldSnapshot: {
    problem: 'A transaction sees the data as it was at its first query.',
    fixes: { lockFirst: 'So begin it only after the lock has been granted.' },
  },
  staleCache: {
    problem: 'The cache was filled with a value that the other request had already replaced.',
    fixes: {
      version:
        'Put the version of the document into the key, and store each value under the version that the same query has returned.',
    },
  },
} as const;

/** Replaces the general advice of a bug whose stale read is not known. */
export const CONDITION_IN_FILTER =
  "Let the database refuse a stale write. Put the value that was read into the update's filter, and refuse the request if no document matches.";
