/**
 * Reads the data that the serial check compares: the rows of the databases, the keys of Redis,
 * and the JSON that the command of `--state` prints.
 */

import { plainName } from '../../../../history/queries/sql-names.ts';
import { isKeyName } from '../../../../model/data-names.ts';
import { abortedAfter } from '../../../../model/deadline.ts';
import { UsageError } from '../../../../model/errors.ts';
import { parseExactJson } from '../../../../model/exact-json.ts';
import { isRecord } from '../../../../model/is-record.ts';
import { duration } from '../../../../model/phrases.ts';
import { hasInvariant, type ServiceOptions } from '../../../../model/service.ts';
import type { QueryTraits } from '../../../../model/stored/query-traits.ts';
import type { KeyChange, ReadChanges, TableColumns } from '../../../../model/table-changes.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Shell } from '../../../../testbed/shell.ts';
import { StoreError, type Stores } from '../../../../testbed/stores.ts';
import { readExit } from '../calls/invariants.ts';
import { jsonIn } from '../decode.ts';
import { warningsOnIgnored } from './ignored-names.ts';
import { jsonChanges, jsonTablesOf } from './json-tables.ts';
import { UnorderedColumns } from './unordered-columns.ts';

const STATE_LIMIT: Millis = 60_000;
/** In characters. */
const LONGEST_STATE = 20_000_000;

/** The command of `--state` has failed, or has printed no JSON. */
export class StateError extends UsageError {}

/** A double keeps any two numbers with this many significant digits apart. */
const EXACT_DIGITS = 15;

/**
 * Keeps a number as text if a double would round it. Equal numbers must get equal texts, so zeros
 * at the end of a fraction are dropped.
 */
const digitsIfRounded = (written: string): string | number => {
  const significant = written.replaceAll(/e.*|\D/gi, '').replaceAll(/^0+|0+$/g, '');
  if (significant.length <= EXACT_DIGITS) return Number(written);
  return /\.\d+$/.test(written) ? written.replace(/\.?0*$/, '') : written;
};

const parsed = (text: string): unknown =>
  jsonIn(text, (json) => parseExactJson(json, digitsIfRounded));

/**
 * The output is one JSON value, or one on each line, as `mongoexport` prints them.
 * @throws StateError, which does not quote the output, since that has the user's data
 */
export const stateIn = (output: string): unknown => {
  const text = output.replace(/^\uFEFF/, '');
  const whole = parsed(text);
  // A collection with a single document is still a list.
  if (whole !== undefined) return isRecord(whole) && '_id' in whole ? [whole] : whole;
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const values = lines.map(parsed);
  if (!values.includes(undefined)) return values;
  throw new StateError('--state printed something other than JSON', {
    hint: 'Let it print one JSON value, such as {"orders": [{"id": 1}]}, and send any messages to stderr.',
  });
};

export type ReadKeys = () => Promise<KeyChange[] | undefined>;

interface ComparedDataOptions {
  readonly options: ServiceOptions;
  readonly stores: Stores;
  /** The tables that the instances have named in their queries so far. */
  readonly usedTables: () => ReadonlySet<string>;
  /** It reaches the servers directly. */
  readonly shell: Shell;
  readonly signal: AbortSignal;
}

/** With `--call` or `--delivery`, the calls to the work address are something to compare. */
const hasOtherCheck = (options: ServiceOptions): boolean =>
  hasInvariant(options) || (options.state ?? options.call ?? options.delivery) !== undefined;

export class ComparedData {
  /** Whether the output of `--state` has ever been seen to change. */
  hasStateChanged = false;
  /** The tables that a query of the application has written so far. */
  readonly writtenTables = new Set<string>();
  readonly #options: ComparedDataOptions;
  readonly #unorderedColumns = new UnorderedColumns();
  /** The databases that the application writes to, although no store reads them. */
  readonly #unreadButWritten = new Set<string>();
  #hasUnreadKeys = false;
  /** JSON has no schema, so these are the columns that `--state` has printed so far, by table. */
  readonly #stateColumns = new Map<string, Set<string>>();

  constructor(options: ComparedDataOptions) {
    this.#options = options;
  }

  /** @throws UsageError if the serial check is the only check, and has no data to compare */
  requireData(): void {
    const { options, stores } = this.#options;
    const hasData = stores.database !== undefined || stores.redisServers.length > 0;
    if (options.verifySerial && !hasData && !hasOtherCheck(options)) {
      throw new UsageError(
        'the test finds races by comparing data, and it has no PostgreSQL, MySQL, MongoDB or Redis to read it from',
        {
          hint: 'Add --data postgresql, --data mysql or --data mongodb. For another store, give --state a command that prints its data as JSON. To compare only the requests that your application sends to {work}, name them with --call. To test only whether it works again after a failover, add --only recovery.',
        },
      );
    }
  }

  /**
   * For a document store of the user, `--state` takes the place of the documents. That was once the
   * only way to test such a store, so `--ignore` and baselines may have the names that it prints.
   */
  get serversInState(): readonly string[] {
    const { options, stores } = this.#options;
    return options.state === undefined ? [] : stores.usersDocumentServers;
  }

  /** The servers whose data is not compared, such as `redis-1`. */
  get uncomparedServers(): string[] {
    const { options, stores } = this.#options;
    const unread = [
      ...stores.unreadableServers,
      ...(this.#hasUnreadKeys ? stores.redisServers : []),
    ];
    return options.state === undefined ? unread : [];
  }

  /** The databases and collections whose changes the comparison has had to leave out. */
  get unreadDatabases(): string[] {
    return [...this.#options.stores.unreadDatabases, ...this.#unreadButWritten];
  }

  /** Learns from each of the application's queries how its data has to be compared. */
  see(traits: QueryTraits | undefined): void {
    this.#unorderedColumns.see(traits);
    for (const table of traits?.writes ?? []) this.writtenTables.add(table);
    if (traits?.unreadDatabase) this.#unreadButWritten.add(traits.unreadDatabase);
  }

  /**
   * No key is data if the user ignores a part of `--state`, because the same difference would then
   * come back as a key.
   */
  get dataKeys(): KeyRules['data'] {
    const { options, stores } = this.#options;
    const ignoresPartOfState =
      options.state !== undefined && options.ignoredData?.some((name) => !isKeyName(name));
    if (ignoresPartOfState) return 'none';
    return stores.database || stores.unreadableServers.length > 0 ? 'overwritten' : 'all';
  }

  /**
   * If Redis is the only store and the user has a check of their own, that check defines what a
   * fault must not do to it. Beside a database most keys are caches, which a fault may rightly change.
   * @param updatesKey a request reads a key, and then writes it
   */
  comparesKeysAfterFault(updatesKey: boolean): boolean {
    if (this.dataKeys === 'overwritten') return updatesKey;
    return (this.dataKeys === 'all' || updatesKey) && !hasOtherCheck(this.#options.options);
  }

  /**
   * If the keys are not the data, an unreadable Redis is no error, and the answer only mentions it.
   */
  async watchKeys(): Promise<ReadKeys> {
    const asUnread = (error: unknown): undefined => {
      if (this.dataKeys === 'all' || !(error instanceof StoreError)) throw error;
      this.#hasUnreadKeys = true;
    };
    const readKeys = await this.#options.stores.watchKeys().catch(asUnread);
    return async () => readKeys?.().catch(asUnread);
  }

  /** @throws StateError */
  async #readState(command: string) {
    const { shell, signal } = this.#options;
    const run = (script: string) =>
      shell
        .run(script, abortedAfter(STATE_LIMIT, signal), { keptOutput: LONGEST_STATE })
        .catch((cause: unknown) => {
          signal.throwIfAborted();
          throw new StateError(`--state did not end within ${duration(STATE_LIMIT)}`, { cause });
        });
    const { end, output } = await run(`exec 2>/dev/null\n${command}`);
    if (end !== 0) {
      // The first try has discarded stderr. So the command runs again with only stderr kept, to
      // show its error without the user's data.
      const { output: messages } = await run(`exec >/dev/null\n${command}`);
      throw new StateError(`--state failed (${readExit({ end, output: messages }).output})`);
    }
    if (output.length >= LONGEST_STATE) {
      throw new StateError('--state printed over 20 MB', { hint: 'Let --setup leave less data.' });
    }
    const tables = jsonTablesOf(stateIn(output));
    for (const [table, rows] of tables) {
      const known = this.#stateColumns.get(table) ?? [];
      this.#stateColumns.set(table, new Set([...known, ...rows.flatMap(Object.keys)]));
    }
    return tables;
  }

  /**
   * Ask after the requests have been sent, since they may create tables.
   * @throws StoreError
   */
  async tables(): Promise<TableColumns[]> {
    const ofState = [...this.#stateColumns].map(([table, names]) => ({
      table,
      columns: [...names],
    }));
    return [...(await this.#options.stores.columns(this.serversInState)), ...ofState];
  }

  /**
   * The warnings about mistyped values of `--ignore`.
   * @throws StoreError
   */
  async warningsOnIgnored(): Promise<string[]> {
    const { ignoredData } = this.#options.options;
    return ignoredData === undefined ? [] : warningsOnIgnored(ignoredData, await this.tables());
  }

  /**
   * A further database may belong to another service of a compose file, so only the tables that the
   * instances use count there.
   * @throws StoreError, and so does the function that it returns
   */
  async watchRows(except: readonly string[] = []): Promise<ReadChanges> {
    const { stores, usedTables } = this.#options;
    const readRows = await stores.watchRows(except);
    return async () =>
      (await readRows())
        .filter(
          ({ table, isInOtherDatabase }) =>
            !isInOtherDatabase || usedTables().has(plainName(table)),
        )
        .map((changes) => this.#unorderedColumns.sorted(changes));
  }

  /**
   * Remembers the data as it is now.
   * @throws StateError, StoreError, and so does the function that it returns
   */
  async watch(): Promise<ReadChanges> {
    const { options } = this.#options;
    const readRows = await this.watchRows(this.serversInState);
    const { state } = options;
    if (state === undefined) return readRows;
    const before = await this.#readState(state);
    return async () => {
      const changes = jsonChanges(before, await this.#readState(state));
      this.hasStateChanged ||= changes.length > 0;
      return [...(await readRows()), ...changes];
    };
  }
}

/** How the keys of Redis are compared. */
export interface KeyRules {
  /**
   * The keys in which a difference is a bug. They are `all` if Redis is the only store. Beside
   * another one, they are the `overwritten` ones that data-keys.ts finds.
   */
  readonly data: 'all' | 'overwritten' | 'none';
  /** The patterns of the keys that queues and background jobs use. */
  readonly ofBackground: readonly string[];
}
