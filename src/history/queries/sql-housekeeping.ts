/**
 * Recognises the statements with which a pool or a driver resets or inspects its session. They come
 * with nearly every request, so taking one for a write would make all requests seem to conflict.
 */

import { functionsIn, touchesNoTable } from './sql-functions.ts';

export type SqlDialect = 'postgresql' | 'mysql';

const RESETS = /^(?:discard|unlisten|close|use) /;
const UNLOCKS_ALL =
  /^select (?:pg_catalog\.)?(?:pg_advisory_unlock_all|release_all_locks) ?\( ?\)$/;
const ABOUT_SESSION =
  /@@|\b(?:current_(?:catalog|database|role|schemas?|setting|user)|session_user)\b|\b(?:connection_id|database|pg_backend_pid|pg_is_in_recovery|schema|set_config|user|version) ?\(/;
/** These built-in functions touch no table, but their results depend on other sessions. */
const SHARED_STATE = /lock(?:s|_shared|_all)?$|^(?:nextval|found_rows|row_count)$/;

const inspectsSession = (statement: string): boolean =>
  statement.startsWith('select ') &&
  ABOUT_SESSION.test(statement) &&
  !/\b(?:from(?! dual$)|into|table|value for)\b/.test(statement) &&
  functionsIn(statement).every((name) => touchesNoTable(name) && !SHARED_STATE.test(name));

/**
 * @param statement in lower case, and without values
 * @param isAlone whether its query has no other statement, apart from transaction control
 */
export const isHousekeeping = (
  statement: string,
  isAlone: boolean,
  dialect: SqlDialect,
): boolean => {
  // A pool sends this among other resets. By itself, it may be how an application releases its
  // lock.
  if (UNLOCKS_ALL.test(statement)) return !isAlone;
  // In MySQL, `DO 1` does nothing. In PostgreSQL, the value behind the `?` is a block of code.
  if (statement === 'do ?') return dialect === 'mysql';
  return RESETS.test(statement) || inspectsSession(statement);
};
