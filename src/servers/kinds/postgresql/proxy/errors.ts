/**
 * Names PostgreSQL's errors for the history, and lets a fault inject one, such as a deadlock.
 *
 * The proxy cannot simply fake an error, because the server's transaction would go on. So the
 * server gets a substitute: a statement that really fails, since it names a portal that does not
 * exist. The server then aborts the transaction and skips the rest of a pipeline by itself. The
 * proxy changes only the code and message of the resulting error.
 */
import { POSTGRES_ERRORS, type PostgresError } from '../../../../model/trap.ts';
import type { Reply } from '../../../links/proxy/protocol.ts';
import type { SqlStatement } from './statement.ts';
import { encode } from './wire.ts';

/** The state of a session's transaction, as the server's ReadyForQuery message reports it. */
export type TransactionState = 'idle' | 'open' | 'failed';

/** The names of common SQLSTATE codes. */
const CONDITIONS: Readonly<Record<string, string>> = {
  '08P01': 'protocol_violation',
  '0A000': 'feature_not_supported',
  '23505': 'unique_violation',
  '25006': 'read_only_sql_transaction',
  '25P02': 'in_failed_sql_transaction',
  '25P03': 'idle_in_transaction_session_timeout',
  '26000': 'invalid_sql_statement_name',
  '40001': 'serialization_failure',
  '40P01': 'deadlock_detected',
  '42P01': 'undefined_table',
  '42P05': 'duplicate_prepared_statement',
  '53300': 'too_many_connections',
  '55P03': 'lock_not_available',
  '57014': 'query_canceled',
  '57P01': 'admin_shutdown',
  '57P03': 'cannot_connect_now',
  '57P05': 'idle_session_timeout',
};

/** Describes an error by its code. The server's message may quote values, so it is not recorded. */
export const errorReply = (code: string): Reply => ({
  text: `${code} ${CONDITIONS[code] ?? 'error'}`,
  error: true,
  // The server is starting or stopping, so it can grant a lock to nobody.
  ...(code === '57P03' && { errorKind: 'unready' }),
  // With these errors, an INSERT or a NOWAIT learns that the lock is taken.
  ...((code === '23505' || code === '55P03') && { refused: true }),
});

interface InjectableError {
  /**
   * Whether a real server could give this error to the statement. A statement's `mayWait` means
   * that it may wait for a lock, and `unlocks` that it releases an advisory lock.
   */
  readonly fits: (statement: SqlStatement, hasUsedTable: boolean) => boolean;
  /** What the client is told. Undefined if the server's own error is the right one. */
  readonly report?: readonly [code: string, message: string];
}

/**
 * The errors that can be injected. An operator can set the timeouts and the isolation level for all
 * sessions, so the session's own settings do not limit which errors are realistic.
 */
const ERRORS: Readonly<Record<PostgresError, InjectableError>> = {
  'serialization-failure': {
    fits: ({ writes, commits }, hasUsedTable) => writes || (commits && hasUsedTable),
    report: [
      '40001',
      'could not serialize access due to read/write dependencies among transactions',
    ],
  },
  deadlock: { fits: ({ mayWait }) => mayWait, report: ['40P01', 'deadlock detected'] },
  'statement-timeout': {
    fits: ({ mayWait, namesTable, unlocks }) => mayWait || (namesTable && !unlocks),
    report: ['57014', 'canceling statement due to statement timeout'],
  },
  'lock-timeout': {
    fits: ({ mayWait }) => mayWait,
    report: ['55P03', 'canceling statement due to lock timeout'],
  },
  'terminated-backend': { fits: () => true },
  'read-only': {
    fits: ({ writes }) => writes,
    report: ['25006', 'cannot execute this statement in a read-only transaction'],
  },
};

/**
 * The errors that a real server could give to a statement. `hasUsedTable` says whether the open
 * transaction has touched a table. If it has not, it cannot conflict with another one.
 */
export const errorsFor = (
  statement: SqlStatement,
  state: TransactionState,
  hasUsedTable = state === 'open',
): PostgresError[] =>
  state === 'failed'
    ? []
    : POSTGRES_ERRORS.filter((error) => ERRORS[error].fits(statement, hasUsedTable));

/** No portal or statement of the client has this name. */
const SUBSTITUTE_NAME = 'redlock_chaos';
const NO_SUCH_PORTAL = '34000';
/** An Execute message for our portal. Alone it fails, because that portal does not exist. */
const EXECUTE = encode('E', `${SUBSTITUTE_NAME}\0\0\0\0\0`);
/**
 * A ROLLBACK in the extended protocol: Parse, Bind, Execute and Close. Here `EXECUTE` succeeds,
 * since Bind has created the portal. The rollback removes the portal again.
 */
const ROLLBACK = [
  encode('P', `${SUBSTITUTE_NAME}\0rollback\0\0\0`),
  encode('B', `${SUBSTITUTE_NAME}\0${SUBSTITUTE_NAME}\0\0\0\0\0\0\0`),
  EXECUTE,
  encode('C', `S${SUBSTITUTE_NAME}\0`),
];

/** An error with the test's own message. It gets the code of a RAISE, which no client retries. */
export interface OwnError {
  readonly message: string;
}
const RAISE_EXCEPTION = 'P0001';

export interface Substitute {
  /** What the server gets in place of the Query or Execute message. */
  readonly bytes: Buffer;
  /**
   * The type characters of the replies that the client must not see, in their order. They come just
   * before the error.
   */
  readonly hidden: string;
  /**
   * The error message for the client, given the server's code. Undefined keeps the server's own.
   */
  errorFor(code: string): Buffer | undefined;
}

/** `isSimple` is true if the client sent a simple Query, and false for the extended protocol. */
export const substituteFor = (
  { sql, commits, kind }: SqlStatement,
  error: PostgresError | OwnError,
  isSimple: boolean,
): Substitute => {
  const report =
    typeof error === 'string' ? ERRORS[error].report : [RAISE_EXCEPTION, error.message];
  const errorFor = (code: string): Buffer | undefined =>
    report && code === NO_SUCH_PORTAL
      ? encode('E', `SERROR\0VERROR\0C${report[0]}\0M${report[1]}\0\0`)
      : undefined;
  /**
   * Builds a simple Query. Below, `close redlock_chaos` is the statement that fails, as no cursor
   * has that name.
   */
  const simpleQuery = (text: string, hidden = ''): Substitute => ({
    bytes: encode('Q', `${text}\0`),
    hidden,
    errorFor,
  });
  // Only `terminated-backend` has no report. The backend really ends, and sends its own error.
  if (!report) {
    return simpleQuery(
      'do $$ begin perform pg_terminate_backend(pg_backend_pid()); perform pg_sleep(1); end $$',
    );
  }
  // A COMMIT that fails ends its transaction, so its substitute rolls back first. The replies to
  // the rollback are hidden: 1 ParseComplete, 2 BindComplete, C CommandComplete and 3
  // CloseComplete.
  const isBareCommit = commits && kind === 'control';
  if (isBareCommit) {
    return isSimple
      ? simpleQuery(`rollback; close ${SUBSTITUTE_NAME}`, 'C')
      : { bytes: Buffer.concat([...ROLLBACK, EXECUTE]), hidden: '12C3', errorFor };
  }
  if (!isSimple) return { bytes: EXECUTE, hidden: '', errorFor };
  // A BEGIN at the start of the query is kept, so that the error leaves a failed transaction.
  const begin = /^(?:begin|start)\b[^;]*;/i.exec(sql)?.[0] ?? '';
  return simpleQuery(`${begin}close ${SUBSTITUTE_NAME}`);
};
