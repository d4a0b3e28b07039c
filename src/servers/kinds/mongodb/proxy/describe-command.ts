/**
 * Describes a command of MongoDB for the run's history, without any of its values. Its traits are
 * those of the SQL statement that does the same, with a collection in place of a table. So the rest
 * of the test treats `users.updateOne(…)` as an UPDATE of `users`.
 */

import { hash } from 'node:crypto';
import type { Document } from 'bson';
import { MAX_SET_COLUMNS } from '../../../../history/queries/classify-sql.ts';
import { plainName } from '../../../../history/queries/sql-names.ts';
import type { QueryTraits } from '../../../../model/stored/query-traits.ts';
import type { Query } from '../../../links/proxy/protocol.ts';
import { isSystemDatabase } from '../documents.ts';
import { VERSION_KEY } from '../rows.ts';
import {
  fieldsText,
  filterText,
  hasOperators,
  isDocument,
  pipelineText,
  updateText,
} from './command-text.ts';

export type Description = Omit<Query, 'id'>;

/** What a command does to its collection. */
interface Work extends Pick<QueryTraits, 'use' | 'verb'> {
  /** Its method in the shell, with the arguments, such as `findOne({email: ?})`. */
  readonly call: string;
  /** What all repetitions have in common, if that is less than `call`. */
  readonly form?: string;
  readonly traits?: Partial<QueryTraits>;
}

/** These commands set up or test a connection, or manage the schema. */
const CHATTER =
  /^(?:hello|isMaster|ping|sasl\w+|authenticate|getnonce|logout|\w+Sessions?|killCursors|buildInfo|hostInfo|whatsmyuri|atlasVersion|get(?:Log|Parameter|CmdLineOpts|LastError)|\w+(?:Status|Stats)|list\w+|create\w*|dropIndexes|collMod|explain|replSet\w+)$/i;
/** These operators of an update build on the stored value. */
const RELATIVE = /^\$(?:inc|mul|min|max|push|addToSet|pull|pullAll|pop|bit)$/;

const listIn = (value: unknown): Document[] => (Array.isArray(value) ? value : []);

const reading = (call: string, traits: Partial<QueryTraits> = {}): Work => ({
  use: 'read',
  verb: 'FIND',
  call,
  traits,
});

/** The top-level fields that the matching operators of an update write. */
const fieldsWrittenBy = (update: Document, operators: RegExp): string[] =>
  Object.entries(update)
    .filter(([operator, fields]) => operators.test(operator) && isDocument(fields))
    .flatMap(([, fields]) => Object.keys(fields))
    .map((path) => path.replace(/\..*/, '').toLowerCase())
    .filter((field) => field !== VERSION_KEY);

const traitsOfUpdates = (updates: readonly unknown[], isUpsert: boolean): Partial<QueryTraits> => {
  const withOperators = updates.filter(hasOperators);
  const fieldsOf = (operators: RegExp): string[] => [
    ...new Set(withOperators.flatMap((update) => fieldsWrittenBy(update, operators))),
  ];
  const sets = fieldsOf(/^(?!\$setOnInsert$)/);
  const addsToSets = fieldsOf(/^\$addToSet$/).slice(0, MAX_SET_COLUMNS);
  // An upsert, a replacement, a pipeline and `$rename` may write fields that they do not list.
  const areSetsKnown =
    !isUpsert && withOperators.length === updates.length && fieldsOf(/^\$rename$/).length === 0;
  return {
    ...(areSetsKnown && sets.length > 0 && sets.length <= MAX_SET_COLUMNS && { sets }),
    ...(fieldsOf(RELATIVE).length > 0 && { isRelative: true }),
    ...(addsToSets.length > 0 && { addsToSets }),
    ...(isUpsert && { updatesOnConflict: true }),
  };
};

const argumentsOfUpdate = (filter: unknown, update: unknown, isUpsert: unknown): string => {
  if (isUpsert) return `${filterText(filter)}, ${updateText(update)}, {upsert: true}`;
  // Mongoose adds `$setOnInsert` to every update, although only an upsert uses it.
  const { $setOnInsert: _, ...operators } = hasOperators(update) ? update : {};
  return `${filterText(filter)}, ${updateText(hasOperators(update) ? operators : update)}`;
};

/** One command may have several updates or deletions. Equal ones are given once. */
const callOfAll = (calls: readonly string[]): string => {
  const distinct = [...new Set(calls)];
  return distinct.length === 1 ? distinct.join() : `bulkWrite([${distinct.join(', ')}])`;
};

const ofUpdate = (command: Document): Work => {
  const updates = listIn(command['updates']);
  const calls = updates.map(({ q, u, upsert, multi }) => {
    const methodForOne = hasOperators(u) || Array.isArray(u) ? 'updateOne' : 'replaceOne';
    return `${multi ? 'updateMany' : methodForOne}(${argumentsOfUpdate(q, u, upsert)})`;
  });
  const traits = traitsOfUpdates(
    updates.map(({ u }) => u),
    updates.some(({ upsert }) => upsert),
  );
  return { use: 'write', verb: 'UPDATE', call: callOfAll(calls), traits };
};

const ofDelete = (command: Document): Work => {
  const calls = listIn(command['deletes']).map(
    ({ q, limit }) => `${limit ? 'deleteOne' : 'deleteMany'}(${filterText(q)})`,
  );
  return { use: 'write', verb: 'DELETE', call: callOfAll(calls) };
};

const ofInsert = (command: Document): Work => {
  const [first, ...more] = listIn(command['documents']);
  const { _id, [VERSION_KEY]: _, ...fields } = first ?? {};
  const call =
    more.length > 0 ? `insertMany([${fieldsText(fields)}])` : `insertOne(${fieldsText(fields)})`;
  // The same line of code may insert more documents, or other fields, the next time.
  return { use: 'write', verb: 'INSERT', call, form: 'insert' };
};

const ofFindAndModify = ({ query, update, upsert, remove }: Document): Work => {
  const traits = { returnsRows: true } as const;
  if (remove) {
    return { use: 'write', verb: 'DELETE', call: `findOneAndDelete(${filterText(query)})`, traits };
  }
  const method = hasOperators(update) || Array.isArray(update) ? 'Update' : 'Replace';
  return {
    use: 'write',
    verb: 'UPDATE',
    call: `findOneAnd${method}(${argumentsOfUpdate(query, update, upsert)})`,
    traits: { ...traits, ...traitsOfUpdates([update], Boolean(upsert)) },
  };
};

const ofFind = ({ filter, limit, sort }: Document): Work => {
  const options = sort ? `, {sort: ${fieldsText(sort)}}` : '';
  return reading(`${limit === 1 ? 'findOne' : 'find'}(${filterText(filter)}${options})`);
};

/** The collections that the stages of a pipeline join, also in nested pipelines. */
const joinedIn = (value: unknown): string[] => {
  if (Array.isArray(value)) return value.flatMap(joinedIn);
  if (!isDocument(value)) return [];
  const { $lookup, $graphLookup, $unionWith, $facet = {} } = value;
  const join = $lookup ?? $graphLookup ?? $unionWith;
  const name: unknown = join?.from ?? join?.coll ?? join;
  return [
    ...(typeof name === 'string' ? [plainName(name)] : []),
    ...joinedIn([join?.pipeline, Object.values($facet)]),
  ];
};

const ofAggregate = (command: Document): Work => {
  const pipeline = listIn(command['pipeline']);
  const call = `aggregate(${pipelineText(pipeline)})`;
  const hasStage = (...names: string[]): boolean =>
    pipeline.some((stage) => names.some((name) => isDocument(stage) && name in stage));
  if (hasStage('$out', '$merge')) {
    return { use: 'unknown', verb: 'MERGE', call, traits: { hasUnknownEffects: true } };
  }
  const aggregates = hasStage('$group', '$count', '$sortByCount');
  return reading(call, {
    reads: joinedIn(pipeline),
    ...(aggregates && { aggregates }),
  });
};

const WORK: Readonly<Record<string, (command: Document) => Work>> = {
  find: ofFind,
  getmore: () => reading('getMore()'),
  count: ({ query }) => reading(`count(${filterText(query)})`, { aggregates: true }),
  distinct: ({ query }) => reading(`distinct(?, ${filterText(query)})`),
  aggregate: ofAggregate,
  insert: ofInsert,
  update: ofUpdate,
  delete: ofDelete,
  findandmodify: ofFindAndModify,
};

/** The words are sorted, since a driver may send the fields of a map in any order. */
const digestOf = (text: string): string =>
  hash(
    'sha256',
    text
      .split(/[\s,{}()[\]]+/)
      .sort()
      .join(' '),
  ).slice(0, 6);

const describeWork = (collection: string | undefined, work: Work): Description => {
  const { use, verb, call, form = call, traits: { reads: joined = [], ...traits } = {} } = work;
  const target = collection === undefined ? [] : [plainName(collection)];
  return {
    topic: 'lock',
    text: `${collection ?? 'db'}.${call}`,
    shape: [verb, ...target, digestOf(form)].join(' '),
    keys: [],
    traits: {
      use,
      verb,
      ...(target[0] !== undefined && { target: target[0] }),
      reads: [...new Set(use === 'write' ? [] : [...target, ...joined])],
      writes: use === 'write' ? target : [],
      isOnDocuments: true,
      ...traits,
    },
  };
};

/** A command's name is its first field. The server takes some names in any letter case. */
export const nameOf = (command: Document): string => Object.keys(command)[0] ?? '';

export const describeCommand = (command: Document): Description => {
  const name = nameOf(command);
  const named = { text: `${name}()`, keys: [] };
  if (name === 'commitTransaction') {
    const traits = { use: 'commit', verb: 'COMMIT' } as const;
    return { ...named, topic: 'lock', shape: 'COMMIT', commits: true, traits };
  }
  if (name === 'abortTransaction') {
    const traits = { use: 'control', verb: 'ROLLBACK', transaction: 'rollback' } as const;
    return { ...named, topic: 'lock', shape: 'ROLLBACK', traits };
  }
  if (CHATTER.test(name)) {
    return { ...named, topic: 'other', shape: name, traits: { use: 'chatter', verb: name } };
  }
  const collection: unknown = name === 'getMore' ? command['collection'] : command[name];
  const key = name.toLowerCase();
  const work: Work = (Object.hasOwn(WORK, key) && WORK[key]?.(command)) || {
    use: 'unknown',
    verb: name.toUpperCase(),
    call: named.text,
    traits: { hasUnknownEffects: true },
  };
  const database = String(command['$db']);
  const isUnread = work.use === 'write' && isSystemDatabase(database);
  return describeWork(typeof collection === 'string' ? collection : undefined, {
    ...work,
    traits: { ...work.traits, ...(isUnread && { unreadDatabase: database }) },
  });
};
