/** What a client must change to come through a failover, and how the test has recognised it. */

import type { LayerId } from './clients/layers.ts';

/** What a query reveals about the code that has sent it. */
export interface ClientClue {
  /** The library's own name for itself, such as `ioredis`. */
  readonly library?: string;
  readonly version?: string;
  /** The query's prepared statement is named as this driver names its own. */
  readonly statements?: 'asyncpg' | 'pgx';
  /** The query names a key or a channel as this layer names its own. */
  readonly layer?: LayerId;
}

/** The `application_name` of PostgreSQL's JDBC driver. The other drivers send none by default. */
export const JDBC_DRIVER = 'PostgreSQL JDBC Driver';

export interface Dependency {
  /** A `ClientId`, or the package of a client that the benchmark lacks. */
  readonly name: string;
  /** `redis`, `postgresql` or `mysql`. */
  readonly product: string;
  /** Such as `package.json`. */
  readonly file: string;
}

/** What decides in which form a project can take a client's settings. */
export interface ProjectTraits {
  /** The clients and pools that its own source files set up. A package creates any other. */
  readonly clientsInCode: readonly string[];
  /** Its source files use redis-py's client for asyncio. */
  readonly usesAsyncio?: true;
  /** By client: the version that is installed or pinned, or its beginning, such as `4`. */
  readonly versions: Readonly<Record<string, string>>;
  /** The variables in which the instance gets the URL of a server. */
  readonly urlVariables: readonly { readonly name: string; readonly product: string }[];
  /** The file of Django's settings that has `CACHES`. */
  readonly cacheSettings?: string;
  /** The file of Django's settings that has `DATABASES`. */
  readonly databaseSettings?: string;
  /** The file of Django's settings from which Celery reads the names with the prefix `CELERY_`. */
  readonly celerySettings?: string;
}

/** The client libraries that the project of an instance depends on. */
export interface DependenciesLine {
  readonly type: 'dependencies';
  readonly instance: string;
  readonly clients: readonly Dependency[];
  /** Absent if it is unknown. */
  readonly project?: ProjectTraits;
}
