/**
 * Builds exchanges for unit tests. For example, `recorded(inTransaction('UPDATE stock'), commit())`
 * is a transaction of c1 on its connection 1.
 */

import type { ReplyLine } from '../model/stored/conversation.ts';
import type { QueryTraits } from '../model/stored/query-traits.ts';
import type { Millis } from '../model/time.ts';
import { createMigration } from './migrate-history.ts';
import { type Exchange, Traffic } from './traffic.ts';

/** A query that has no position in a history yet. */
export type Sent = Partial<Omit<Exchange, 'reply'>> & {
  readonly shape: string;
  /** Default: a success. `null` means that no reply has come. */
  readonly reply?: Partial<ReplyLine> | null;
};
type Details = Partial<Sent>;

/** @param statement a verb and its table, such as `UPDATE stock` */
export const sql = (statement: string, details: Details = {}): Sent => ({
  node: 'data',
  shape: `${statement} 0a0a0a`,
  text: statement,
  ...details,
});

export const inTransaction = (statement: string, details: Details = {}): Sent =>
  sql(statement, { reply: { deferred: true }, ...details });

export const commit = (details: Details = {}): Sent => ({
  node: 'data',
  shape: 'COMMIT',
  text: 'COMMIT',
  commits: true,
  ...details,
});

export const redis = (command: string, key: string, details: Details = {}): Sent => ({
  node: 'redis-1',
  connection: 9,
  shape: command,
  text: `${command} ${key}`,
  keys: [key],
  ...details,
});

/** A command that creates a key with a time to live. */
export const expiring = (command: string, key: string, ttl: Millis): Sent =>
  redis(command, key, { changes: [{ what: 'created', key, ttl }] as Exchange['changes'] });

/** A query of ZooKeeper, such as `getChildren`. It is a read, unless `traits` says otherwise. */
export const zookeeper = (verb: string, path: string, traits: Partial<QueryTraits> = {}): Sent =>
  redis(verb, path, {
    node: 'zookeeper-0',
    traits: { use: 'read', verb, isOnPaths: true, ...traits },
  });

export const EMPTY = { reply: { refused: true, text: '0' } } as const;

/** The queries in this order. Each is answered before the next is sent. */
export const recorded = (...queries: readonly Sent[]): Exchange[] => {
  const traffic = new Traffic();
  const migrate = createMigration();
  return queries.map(({ reply = {}, ...query }, index) => {
    const line = index + 1;
    const at = 10 * line;
    const defaults = { type: 'request', by: 'c1', connection: 1, topic: 'lock', changes: [] };
    const answer = reply && { reply: { text: '1', at: at + 1, ...reply } };
    const exchange = { ...defaults, id: line, line, at, ...query, ...answer } as Exchange;
    // The migration derives the traits of a statement from its shape and its text.
    const { traits } = migrate(exchange) as Partial<Exchange>;
    traffic.see({ ...exchange, ...(traits && { traits }) }, line);
    return { ...traffic.exchange(exchange.id), ...exchange };
  });
};

export const textsOf = (queries: readonly Exchange[]): string[] => queries.map(({ text }) => text);
