/**
 * Names a user's lock on PostgreSQL. The rest of the program identifies a lock by its key, as on
 * Redis, but on PostgreSQL a lock is an advisory lock or a row. So `keyOf` makes a readable key of
 * it, such as `advisory lock 42`, and `lockNameOf` parses that key again.
 */

/**
 * The forms of lock, each with an example of its key.
 * - `advisory`: `advisory lock 42`.
 * - `locked-row`: `row of jobs (orders)`, which a transaction has locked.
 * - `lease-row`: `row of leases (orders) expires`, whose column `expires` has the end of a lease.
 * - `record`: `record in locks (orders)`, a row that states no end. It may have the time of a
 *   heartbeat, a version, or only an owner.
 */
export type LockName =
  | { readonly form: 'advisory'; readonly id: string }
  | { readonly form: 'locked-row' | 'record'; readonly table: string; readonly id: string }
  | {
      readonly form: 'lease-row';
      readonly table: string;
      readonly id: string;
      readonly column: string;
    };

/** Whether the lock ends with its database session, and is not stored in a row. */
export const belongsToSession = ({ form }: LockName): boolean =>
  form === 'advisory' || form === 'locked-row';

export const keyOf = (name: LockName): string => {
  if (name.form === 'advisory') return `advisory lock ${name.id}`;
  const row = `${name.table} (${name.id})`;
  if (name.form === 'lease-row') return `row of ${row} ${name.column}`;
  return name.form === 'record' ? `record in ${row}` : `row of ${row}`;
};

/** Undefined for any other key, such as that of a built-in lock. */
export const lockNameOf = (key: string): LockName | undefined => {
  const advisoryId = /^advisory lock (.+)/.exec(key)?.[1];
  if (advisoryId !== undefined) return { form: 'advisory', id: advisoryId };
  const [, start, table, id = '', column] =
    /^(row of|record in) ((?:"[^"]*"|[^ "])+) \((.*)\)(?: (.+))?$/s.exec(key) ?? [];
  if (table === undefined) return undefined;
  return column === undefined
    ? { form: start === 'row of' ? 'locked-row' : 'record', table, id }
    : { form: 'lease-row', table, id, column };
};

/** The key for use in a sentence, where a column name such as `expires` would read as the verb. */
export const keyInWords = (key: string): string => {
  const lock = lockNameOf(key);
  return lock?.form === 'lease-row' ? `the lease in ${lock.table} (${lock.id})` : key;
};
