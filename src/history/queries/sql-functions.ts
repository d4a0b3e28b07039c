/**
 * Finds the functions that an SQL statement calls, and knows the built-in ones that touch no table.
 * Any other function may read or write anything. So a name that is missing here only makes the test
 * try needless races, whereas a wrongly listed one can hide a race.
 */

import { NAME, tokensOf } from './sql-names.ts';

const setOf = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/** Keywords and types that a parenthesis may follow. */
const SYNTAX = setOf(`
  against all and any array as between by case columns conflict cube distinct distinctrow div
  else escape except exists filter first for from group having ilike in index insert intersect
  interval is join key lateral like limit materialized next not of offset on only operator or
  over overlaps partition regexp repeatable returning rlike rollup row select set sets some
  straight_join then to union update using value values when where with xor zone binary bit char
  character datetime decimal float numeric time timestamp timestamptz varchar varying`);

/**
 * The paragraphs list aggregates and windows, conditions, numbers, texts, times, JSON, and the
 * rest.
 */
const BUILT_IN = setOf(`
  any_value array_agg avg bit_and bit_or bit_xor bool_and bool_or corr count covar_pop covar_samp
  cume_dist dense_rank every first_value group_concat grouping lag last_value lead max min mode
  nth_value ntile percent_rank percentile_cont percentile_disc rank row_number regr_avgx
  regr_avgy regr_count regr_intercept regr_r2 regr_slope regr_sxx regr_sxy regr_syy stddev
  stddev_pop stddev_samp string_agg sum var_pop var_samp variance

  cast coalesce convert field greatest if ifnull isnull least nullif num_nonnulls num_nulls

  abs acos asin atan atan2 ceil ceiling cos cot degrees exp floor ln log log10 mod pi pow power
  radians rand random round sign sin sqrt tan trunc truncate width_bucket

  ascii btrim char_length character_length chr concat concat_ws convert_from convert_to crc32
  crypt decode digest encode find_in_set format from_base64 gen_salt hashtext hashtextextended
  hex initcap instr lcase left length locate lower lpad ltrim md5 octet_length overlay position
  quote_ident quote_literal regexp_like regexp_match regexp_matches regexp_replace
  regexp_split_to_array regexp_split_to_table regexp_substr repeat replace reverse right rpad
  rtrim sha1 sha2 sha256 split_part starts_with strcmp strpos substr substring substring_index
  to_base64 to_char to_hex to_number translate trim ucase unaccent unhex upper match
  phraseto_tsquery plainto_tsquery setweight similarity strict_word_similarity to_tsquery
  to_tsvector ts_headline ts_rank ts_rank_cd websearch_to_tsquery word_similarity

  adddate age clock_timestamp convert_tz curdate current_date current_time current_timestamp
  curtime date date_add date_bin date_format date_part date_sub date_trunc datediff day
  dayofmonth dayofweek extract from_unixtime hour localtime localtimestamp make_date
  make_interval make_timestamp make_timestamptz minute month now quarter second
  statement_timestamp str_to_date subdate sysdate time_to_sec timediff timestampadd timestampdiff
  timezone to_date to_timestamp transaction_timestamp unix_timestamp utc_date utc_timestamp week
  weekday year

  array_to_json row_to_json to_json to_jsonb

  array_append array_cat array_length array_lower array_position array_prepend array_remove
  array_replace array_to_string array_upper cardinality generate_series generate_subscripts
  string_to_array unnest daterange int4range int8range isempty numrange tsrange tstzrange
  bin_to_uuid gen_random_uuid uuid uuid_generate_v4 uuid_short uuid_to_bin uuidv4 uuidv7
  st_asbinary st_asewkb st_asgeojson st_astext st_contains st_distance st_dwithin st_geomfromewkb
  st_geomfromtext st_intersects st_makepoint st_setsrid st_transform st_within st_x st_y
  col_description connection_id current_database current_schema current_schemas current_setting
  current_user database format_type found_rows host inet obj_description pg_backend_pid
  pg_current_wal_lsn pg_current_xact_id pg_get_serial_sequence pg_is_in_recovery pg_typeof
  row_count schema session_user set_config to_regclass to_regtype txid_current user version
  currval last_insert_id lastval nextval pg_sleep sleep get_lock is_free_lock is_used_lock
  release_all_locks release_lock`);

/** What follows `json_` or `jsonb_` in the name of a built-in function. */
const JSON_OPERATIONS = setOf(`
  agg array array_append array_elements array_elements_text array_length arrayagg build_array
  build_object contains contains_path each each_text exists extract extract_path
  extract_path_text insert keys length merge_patch merge_preserve object object_agg object_keys
  objectagg overlaps path_exists path_match path_query path_query_array path_query_first
  populate_record populate_recordset query quote remove replace search set strip_nulls table
  to_record to_recordset type typeof unquote valid value`);

const ADVISORY = /^pg_(?:try_)?advisory_(?:xact_)?(?:un)?lock(?:_shared|_all)?$/;

/**
 * After these tokens, a name with a parenthesis is a table, an alias or a type. `…` marks where a
 * long text was cut.
 */
const BEFORE_NO_FUNCTION = setOf('into insert replace ignore as :: ordinality tablesample …');
/**
 * Matches what follows the columns in `WITH totals (id, amount) AS (SELECT …)`, where `totals` only
 * looks like a call.
 */
const DEFINES_QUERY = /^as (?:(?:not )?materialized )?\( (?:\(|(?:select|values|with)\b)/;

/** The functions that the statement calls. A name keeps its schema, unless that is `pg_catalog`. */
export const functionsIn = (sql: string): string[] => {
  const tokens = tokensOf(sql.replaceAll(' . ', '.'));
  /** For each open parenthesis, the token before it, and whether that names a function. */
  const open: { readonly name: string; readonly isCall: boolean }[] = [];
  const functions: string[] = [];
  let lastClosedName: string | undefined;
  for (const [at, token] of tokens.entries()) {
    if (token === '(') {
      const name = (tokens[at - 1] ?? '').replace(/^pg_catalog\./, '');
      const before = tokens[at - 2] ?? '';
      // `(VALUES (1)) v (id)` has an alias, whereas `DISTINCT ON (id) pay(id)` has a call.
      const isAlias = before === ')' && lastClosedName !== 'on' && lastClosedName !== 'operator';
      const isCall =
        NAME.test(name) && !SYNTAX.has(name) && !BEFORE_NO_FUNCTION.has(before) && !isAlias;
      open.push({ name, isCall });
    } else if (token === ')') {
      const { name, isCall } = open.pop() ?? { name: '', isCall: false };
      lastClosedName = name;
      if (isCall && !DEFINES_QUERY.test(tokens.slice(at + 1, at + 6).join(' '))) {
        functions.push(name);
      }
    }
  }
  // A text that was cut may lack its last parentheses.
  return [...functions, ...open.flatMap(({ name, isCall }) => (isCall ? name : []))];
};

/** A name in quotes or with a schema is never taken for a built-in function. */
export const touchesNoTable = (name: string): boolean =>
  BUILT_IN.has(name) ||
  ADVISORY.test(name) ||
  JSON_OPERATIONS.has(/^jsonb?_(\w+)$/.exec(name)?.[1] ?? '');
