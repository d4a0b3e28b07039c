/** Leads variables such as DB_HOST and DB_PORT to the test's database. */
import { databaseVariables } from '../../../servers/data-server.ts';
import type { Servers } from '../dependencies.ts';
import type { ProjectVariable } from './project-variables.ts';

const PREFIXES = ['DB', 'DATABASE', 'POSTGRES', 'MYSQL'];

/** Empty for a project that reads DATABASE_URL, which the test sets itself. */
export const sqlValues = (
  variables: readonly ProjectVariable[],
  { sql, hasRedis }: Servers,
): Record<string, string> => {
  const has = (wanted: string): boolean => variables.some(({ name }) => name === wanted);
  if (sql === undefined || has('DATABASE_URL')) return {};
  const { username, pathname } = new URL(databaseVariables(sql, 'host', '1')['DATABASE_URL'] ?? '');
  const server = hasRedis ? 'data.' : '';
  const parts: [words: string[], value: string][] = [
    [['HOST', 'SERVER'], `{${server}host}`],
    [['PORT'], `{${server}port}`],
    [['USER', 'USERNAME'], username],
    [['NAME', 'DATABASE', 'DB'], pathname.slice(1)],
    // The test's PostgreSQL ignores a password, but its MySQL refuses one.
    [sql === 'mysql' ? ['PASSWORD', 'PASS'] : [], ''],
  ];
  // A host without its port would lead to the user's own database.
  const prefixes = PREFIXES.filter(
    (prefix) => has(`${prefix}_PORT`) && (has(`${prefix}_HOST`) || has(`${prefix}_SERVER`)),
  );
  return Object.fromEntries(
    prefixes
      .flatMap((prefix) =>
        parts.flatMap(([words, value]) =>
          words.map((word) => [`${prefix}_${word}`, value] as const),
        ),
      )
      .filter(([name]) => has(name)),
  );
};
