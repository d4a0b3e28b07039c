/**
 * What a store knows about the structure of a PostgreSQL database. Reading that takes long, so it
 * is read again only when a *stamp* of the server's catalog has changed.
 */

import { MANAGING_EXTENSIONS, type Relation, relationsOf } from './relations.ts';
import type { Session } from './session.ts';

/** The user's objects have oids from this one on. */
const FIRST_USER_OID = 16_384;

/**
 * SQL for a text that changes whenever one of these rows of the catalog does, since each write
 * gives a row a new `xmin`.
 */
const stampOf = (rows: string): string =>
  `(select count(*) || ':' || coalesce(sum(xmin::text::bigint), 0) from ${rows})`;

const HAS_LARGE_OBJECTS = 'exists (select from pg_largeobject_metadata)';

export const CATALOG_STAMP = `concat_ws(' ', ${HAS_LARGE_OBJECTS},
  ${stampOf('pg_database')},
  ${stampOf('pg_namespace')},
  ${stampOf('pg_enum')},
  ${stampOf("pg_depend where refclassid = 'pg_extension'::regclass and classid = 'pg_class'::regclass")},
  ${stampOf(`pg_class where oid >= ${FIRST_USER_OID}`)},
  ${stampOf(`pg_constraint where oid >= ${FIRST_USER_OID}`)},
  ${stampOf(`pg_attribute where attrelid >= ${FIRST_USER_OID} and attnum > 0`)})`;

export const OTHER_DATABASES =
  'pg_database where not datistemplate and datname <> current_database()';

const TRAITS = `select current_setting('server_version_num')::int as "serverVersion",
  concat_ws(' ', ${stampOf('pg_enum')},
    ${stampOf("pg_attribute where attrelid = any (array(select oid from pg_class where relkind = 'c'))")}) as "typesVersion",
  ${HAS_LARGE_OBJECTS} as "hasLargeObjects",
  exists (select from ${OTHER_DATABASES}) as "hasOtherDatabases",
  array(select name::text from (${MANAGING_EXTENSIONS}) managing) as "managingExtensions"`;

interface Traits {
  readonly serverVersion: number;
  /** Changes with an enum or a composite type, which gives rows other texts but no new versions. */
  readonly typesVersion: string;
  readonly hasLargeObjects: boolean;
  readonly hasOtherDatabases: boolean;
  readonly managingExtensions: readonly string[];
}

export interface Catalog extends Traits {
  readonly stamp: string;
  readonly relations: readonly Relation[];
}

/** `stamp` must come from the snapshot of the current transaction. */
export const readCatalog = async (session: Session, stamp: string): Promise<Catalog> => {
  const [[traits], relations] = await Promise.all([
    session.query<Traits>(TRAITS),
    relationsOf(session),
  ]);
  return { ...(traits as Traits), stamp, relations };
};
