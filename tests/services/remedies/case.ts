/** The form of the cases, each of which applies one remedy to a small mistake. */
import type { Redis } from 'ioredis';
import type { ClientSession, Collection, Document } from 'mongodb';
import type { Remedy } from '../../../src/judge/data/remedies.ts';

type Documents = Collection<Document & { _id?: number }>;

export interface Stores {
  /** Resolves to the first value of the first row, or else to the number of changed rows. */
  sql(text: string): Promise<number>;
  row(text: string): Promise<Record<string, unknown>>;
  redis: Redis;
  /** The collections that only this form of the case uses. */
  shows: Documents;
  tickets: Documents;
  /** A query is a part of `session`'s transaction, if that has one. */
  own: { session: ClientSession };
  /** A key that only this form of the case uses. */
  key: string;
}

/** It may resolve to a status of 400 or more. Anything else is a success. */
export type Handler = (stores: Stores) => Promise<unknown>;

export interface Form {
  /** Runs after the tables have been made. In all SQL, `@` stands for the form's own prefix. */
  readonly setup?: string;
  /** The same for MongoDB. */
  readonly prepare?: Handler;
  readonly routes: readonly Handler[];
}

export interface Case {
  /** What the report must advise for the broken form. */
  readonly remedy: Remedy;
  readonly title?: string;
  readonly broken: Form;
  /** By the name of the fix that it applies. */
  readonly mended: Readonly<Record<string, Form>>;
}

export const TABLES = `
  CREATE TABLE @shows (id int PRIMARY KEY, seats int, price int, is_open boolean, seen timestamptz);
  INSERT INTO @shows VALUES (1, 50, 7, true, '2020-01-01'), (2, 50, 7, true, NULL);
  CREATE TABLE @tickets (show int, seat int)`;

export const SHOWS = [1, 2].map((_id) => ({ _id, seats: 50, price: 7, isOpen: true, tags: [] }));

export const form = (...routes: Handler[]): Form => ({ routes });

export const isRefusal = (result: unknown): result is number =>
  typeof result === 'number' && result >= 400;

/** A refusal rolls the transaction back, as an error does. */
export const inTransaction =
  (handler: Handler, level = 'READ COMMITTED'): Handler =>
  async (stores) => {
    await stores.sql(`BEGIN ISOLATION LEVEL ${level}`);
    try {
      const result = await handler(stores);
      await stores.sql(isRefusal(result) ? 'ROLLBACK' : 'COMMIT');
      return result;
    } catch (error) {
      await stores.sql('ROLLBACK');
      throw error;
    }
  };
