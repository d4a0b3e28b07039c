/**
 * Notices that the application does not use the test's database or Redis, and so may be using
 * another. The guard stops most such applications earlier, but it does not run everywhere,
 * and it cannot know every SQLite file.
 */

import { BypassError, CrashError, UsageError } from '../../../../model/errors.ts';
import { list } from '../../../../model/phrases.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';

const OTHER_DATABASE =
  'The application may have used another database, such as your own or a SQLite file, so check that one for changes.';

const UNSEEN_QUERIES =
  'The test cannot see queries that go through another service, such as PgBouncer, or to a SQLite file.';

const hasReached = (bed: DataBed, isServer: (node: string) => boolean): boolean =>
  bed.instances.some((instance) => bed.sentBy(instance, 0).some(({ node }) => isServer(node)));

const hasHadNoQuery = (bed: DataBed): boolean =>
  bed.stores.database !== undefined && !hasReached(bed, (node) => bed.stores.isDatabase(node));

/**
 * Many requests need no Redis, so this is only a remark.
 * @param request the name of the only request that this run has sent, if the test has more
 */
const remarksOnRedis = (bed: DataBed, request?: string): string[] => {
  const { redisServers } = bed.stores;
  const { containers, guard } = bed.testbed;
  if (redisServers.length === 0 || hasReached(bed, (node) => redisServers.includes(node)))
    return [];
  const scope = request === undefined ? '' : ` for "${request}"`;
  const fact = `The test's Redis got no command from your application${scope}, so nothing in Redis was tested.`;
  // A container can reach no other Redis.
  if (containers || !guard) return [fact];
  return [
    `${fact} If the application uses another Redis, check that one for changes. ${guard.advice.redis}`,
  ];
};

const remarksOnClient = ({ testbed }: DataBed): string[] => testbed.guard?.redirects.warnings ?? [];

/**
 * A setup may bypass the proxy, as with `docker compose exec`. So the database counts as untouched
 * only if it is also empty.
 */
const isUntouched = async (bed: DataBed): Promise<boolean> =>
  hasHadNoQuery(bed) && (await bed.stores.database?.isEmpty().catch(() => false)) === true;

/**
 * Whether the user may have meant the SQL server to stay unused. Their data may be in a database
 * that they have allowed, or the SQL server of their compose file may belong to another service.
 * Either way, the test needs `--verify` or `--state` to judge that data.
 */
const mayBeIntended = ({ testbed, options }: DataBed): boolean =>
  (options.verify ?? options.state) !== undefined &&
  (testbed.guard?.hasAllowances === true || testbed.cluster.runtime.stackServices !== undefined);

const databaseIn = ({ stores }: DataBed): string => (stores.sql ? 'SQL database' : 'database');

const adviceIn = ({ testbed, stores }: DataBed): string =>
  testbed.containers
    ? `Let its service in the compose file use the ${stores.sql ? 'SQL server' : 'database'} of that file.`
    : (testbed.guard?.advice[stores.sql ? 'sql' : 'documents'] ?? '');

/**
 * Call this after the first request, so that no second one goes to the wrong database.
 * @throws BypassError if neither the setup nor an instance has reached the test's SQL server
 */
export const checkDatabaseIsUsed = async (bed: DataBed): Promise<void> => {
  if (mayBeIntended(bed) || !(await isUntouched(bed))) return;
  throw new BypassError(
    `neither the setup nor the first request has reached the test's ${databaseIn(bed)}, so the test has stopped`,
    {
      hint: `${OTHER_DATABASE} ${adviceIn(bed)}`,
    },
  );
};

/**
 * Call this when every request has been sent. By then an instance must have queried the SQL server,
 * even if the setup has made tables there.
 * @param request see `remarksOnRedis`
 */
export const warnOfOtherDatabases = (bed: DataBed, request?: string): void => {
  for (const remark of [...remarksOnRedis(bed, request), ...remarksOnClient(bed)]) bed.warn(remark);
  const inState = bed.comparedData.serversInState.map((name) => `"${name}"`);
  if (inState.length > 0) {
    bed.warn(
      `Of the documents on ${list(inState)}, the test compares only what --state prints. Without that option, it compares them all.`,
    );
  }
  const used = bed.testbed.guard?.usedDatabases ?? [];
  if (used.length > 0) {
    bed.warn(
      `Your application or a command also uses ${list(used)}. The test neither compares nor restores the data there, so only a check of your own can find a race in it.`,
    );
  }
  if (!hasHadNoQuery(bed)) return;
  // A container cannot reach the user's own database.
  const explanation = bed.testbed.containers ? UNSEEN_QUERIES : OTHER_DATABASE;
  bed.warn(`No instance sent a query to the test's ${databaseIn(bed)}. ${explanation}`);
};

/**
 * For `catch`: throws the error on, with a hint if nothing has reached a server of the test. That
 * often explains a missing table, or a request without an effect.
 */
export const withUnusedDatabase = async (bed: DataBed, error: unknown): Promise<never> => {
  // A crashed instance may not have got as far as its database. So the hint fits a crash only if
  // there is a setup, which should have made tables.
  const mayNeedHint =
    (error instanceof UsageError && !(error instanceof BypassError)) ||
    (error instanceof CrashError && bed.hasSetup);
  if (!mayNeedHint) throw error;
  const onDatabase = `Neither the setup nor an instance has reached the test's ${databaseIn(bed)}. ${OTHER_DATABASE} ${adviceIn(bed)}`;
  const notes = [
    ...((await isUntouched(bed)) ? [onDatabase] : []),
    // Beside a database, an unused Redis is an unlikely cause.
    ...(error instanceof UsageError && !bed.stores.database ? remarksOnRedis(bed) : []),
    ...remarksOnClient(bed),
  ];
  throw notes.length === 0 ? error : error.withHint([error.hint ?? [], notes].flat().join(' '));
};
