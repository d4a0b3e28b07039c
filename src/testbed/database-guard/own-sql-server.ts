/** Knows the SQL server of a run, and tells the user how an application reaches it. */

import type { Source } from '../../model/custom-lock.ts';
import { DATA_NODE, DATABASES } from '../../model/data.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import { knownServersOf } from '../../servers/stack-addresses.ts';

export interface OwnSqlServer {
  /** What its placeholders begin with, such as `data.` for `{data.port}`. */
  readonly prefix: string;
  /** Whether the test sets DATABASE_URL to it. */
  readonly setsUrl: boolean;
}

/**
 * The server is that of `--data`, or else that of `--on`, or else one in the user's compose file.
 * Undefined if the run has none, or only one that a command of the user starts.
 */
export const ownSqlServerOf = (
  { source, on }: { readonly source: Source; readonly on: TopologyKind },
  plan: ClusterPlan,
): OwnSqlServer | undefined => {
  if (DATABASES.some((name) => name === source.data)) {
    return { prefix: `${DATA_NODE}.`, setsUrl: true };
  }
  if (on.startsWith('postgresql') || plan.nodes.some(({ program }) => program === 'mariadbd')) {
    return { prefix: '', setsUrl: true };
  }
  const [name] =
    Object.entries(knownServersOf(plan)).find(([, { product }]) => product !== 'redis') ?? [];
  return name === undefined ? undefined : { prefix: `${name}.`, setsUrl: false };
};

/** How to point the application at the test's database, as sentences for a hint. */
export const adviceFor = (server: OwnSqlServer | undefined): string => {
  if (!server) {
    return 'Give the application a database of the test, with --data postgresql or --data mysql, and let it read the address from DATABASE_URL.';
  }
  const { prefix, setsUrl } = server;
  const example = `The test replaces the names in braces with the address of its own database, as in --env 'DB_HOST={${prefix}host}' --env 'DB_PORT={${prefix}port}'.`;
  return setsUrl
    ? `Let the application read its database from DATABASE_URL in the settings that it uses here, or set the variables that it does read. ${example}`
    : `Give the application the address of the test's copy in the variables that it reads. ${example}`;
};
