/** Lists the tables and materialized views that hold an application's data in PostgreSQL. */

import { ID_TABLE } from '../../store.ts';
import type { Session } from './session.ts';

/** Leaves out the schemas of the server and of the built-in locks. */
export const USERS_RELATIONS = `pg_class c join pg_namespace n
  on n.oid = relnamespace and nspname !~ '^(pg_|information_schema$|redlock_chaos$)'`;

/**
 * The extensions that create and drop tables by themselves, and keep a catalogue of them. Restoring
 * that catalogue would leave the tables without their entries. Most are recognised by a column of
 * the type `regclass`. TimescaleDB and pg_partman refer to their tables in other ways, so they are
 * listed by name.
 */
export const MANAGING_EXTENSIONS = `select e.oid, extname as name from pg_extension e
  where extname in ('timescaledb', 'pg_partman') or exists (
    select from pg_depend join pg_attribute on attrelid = objid join pg_class on pg_class.oid = objid
    where classid = 'pg_class'::regclass and refobjid = e.oid and deptype = 'e'
      and relkind = 'r' and atttypid = 'regclass'::regtype)`;

export interface Column {
  readonly name: string;
  /** Such as `json`, `numeric` or `numeric(8,2)`. */
  readonly type: string;
  readonly isGenerated: boolean;
}

export interface Relation {
  readonly oid: number;
  /** The name with its schema, as SQL. */
  readonly id: string;
  /** The name that the application's statements use, in lower case. A partition has its root's. */
  readonly name: string;
  /** The schema that belongs to `name`, in lower case. */
  readonly schema: string;
  readonly isView: boolean;
  readonly isPopulated: boolean;
  readonly mayLock: boolean;
  readonly columns: readonly Column[];
  /** Changes whenever a column is added, altered or dropped. */
  readonly columnsVersion: string;
  /** The columns of the primary key. A partition has its root's. */
  readonly key: readonly string[];
  /** The foreign keys of a single column, with their targets. A partition has its root's. */
  readonly references: readonly (TableName & { readonly column: string })[];
}

export type TableName = Pick<Relation, 'name' | 'schema'>;

const REFERENCES = `select coalesce(json_agg(json_build_object(
    'column', attname, 'name', lower(t.relname), 'schema', lower(s.nspname)) order by conname), '[]')
  from pg_constraint join pg_attribute on attrelid = conrelid and conkey = array[attnum]
    join pg_class t on t.oid = coalesce(pg_partition_root(confrelid), confrelid)
    join pg_namespace s on s.oid = t.relnamespace
  where conrelid = root.oid and contype = 'f'`;

/** TimescaleDB stores a table's rows in chunks, which inherit from it, and count as partitions. */
const TABLE_OF_CHUNK = `select inhparent from pg_inherits
  where inhrelid = c.oid and n.nspname = '_timescaledb_internal' limit 1`;

const RELATIONS = `select c.oid, format('%I.%I', n.nspname, c.relname) as id,
    lower(root.name) as name, lower(root.schema) as schema,
    relkind = 'm' as "isView", relispopulated as "isPopulated",
    has_table_privilege(c.oid, 'update, delete, truncate') as "mayLock",
    (select coalesce(json_agg(json_build_object('name', attname, 'type', format_type(atttypid, atttypmod), 'isGenerated', attgenerated <> '') order by attnum), '[]')
      from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped) as columns,
    (select string_agg(xmin::text, ' ' order by attnum) from pg_attribute where attrelid = c.oid and attnum > 0) as "columnsVersion",
    array(select attname::text from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any (conkey)
      where conrelid = root.oid and contype = 'p' order by array_position(conkey, attnum)) as key,
    (${REFERENCES}) as "references"
  from ${USERS_RELATIONS},
    lateral (select r.oid, r.relname, s.nspname from pg_class r join pg_namespace s on s.oid = r.relnamespace
      where r.oid = coalesce(pg_partition_root(c.oid), (${TABLE_OF_CHUNK}), c.oid)) root (oid, name, schema)
  where relkind in ('r', 'm') and not (relname ~* '${ID_TABLE.name}'
    and exists (select from pg_attribute where attrelid = c.oid and attname = '${ID_TABLE.column}'))
    and c.oid not in (select objid from pg_depend where classid = 'pg_class'::regclass
      and deptype = 'e' and refobjid in (select oid from (${MANAGING_EXTENSIONS}) managing))
  order by c.oid`;

/**
 * In the order of their creation. Tables that generate ids and the catalogues of extensions are
 * left out.
 */
export const relationsOf = (session: Session): Promise<Relation[]> => session.query(RELATIONS);

/**
 * Finds the relations on which a statement may touch other tables than it names. That includes the
 * ancestors of a partition, since a statement on them runs its triggers and cascades too.
 */
const INDIRECT_NAMES = `with indirect (oid) as (
    select oid from pg_class where relkind in ('v', 'm')
    union select tgrelid from pg_trigger where not tgisinternal
    union select ev_class from pg_rewrite
    union select inhrelid from pg_inherits
    union select inhparent from pg_inherits
    union select confrelid from pg_constraint
      where contype = 'f' and (confdeltype in ('c', 'n', 'd') or confupdtype in ('c', 'n', 'd')))
  select distinct lower(relname) as name from ${USERS_RELATIONS}
  where c.oid in (select oid from indirect union select pg_partition_ancestors(oid)::oid from indirect)`;

export const indirectNames = async (session: Session): Promise<string[]> =>
  (await session.query<{ name: string }>(INDIRECT_NAMES)).map(({ name }) => name);
