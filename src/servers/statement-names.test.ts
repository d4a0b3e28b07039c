/** A table keeps its name on the way from a statement to the readers of the history. */
import { expect, it } from 'vitest';
import { polledTablesOf } from '../history/background.ts';
import { targetOf } from '../history/call-effects.ts';
import { signatureOf, useOf } from '../history/call-queries.ts';
import type { Exchange } from '../history/traffic.ts';
import { describeMysql } from './kinds/mysql/proxy.ts';
import { describeStatement, type SqlStatement } from './kinds/postgresql/proxy/statement.ts';

const NAMES = ['Tea Stock', 'v1.stock', 'a;b', 'stock (old)', '2024-sales', 'Größe', 'to update'];

const QUOTINGS: Record<string, [(sql: string) => SqlStatement, (name: string) => string]> = {
  PostgreSQL: [describeStatement, (name) => `"my shop"."${name.replaceAll('"', '""')}"`],
  MySQL: [describeMysql, (name) => `\`my shop\`.\`${name.replaceAll('`', '``')}\``],
};

const exchangeOf = ({ shape, sql, traits }: SqlStatement) =>
  ({ node: 'db', topic: 'lock', shape, text: sql, traits }) as Exchange;

it.each(
  Object.entries(QUOTINGS).flatMap(([server, quoting]) =>
    [...NAMES, `it's "5\`"`].map((name) => [name, server, ...quoting] as const),
  ),
)('knows what reads and writes the table %s on %s', (name, _, describe, quoted) => {
  const table = name.toLowerCase();
  const read = describe(`SELECT units FROM ${quoted(name)} JOIN items WHERE id = 'secret'`);
  expect(read).toMatchObject({ tables: [table, 'items'], writes: false, fitsTransaction: true });
  expect(read.sql).not.toContain('secret');
  const background = [signatureOf(exchangeOf(read))];
  expect(polledTablesOf({ background })).toEqual([table]);

  const write = describe(`UPDATE ${quoted(name)} SET units = 1`);
  const exchanges = [read, write].map(exchangeOf);
  expect(exchanges.map(useOf)).toEqual(['read', 'write']);
  expect(exchanges.map(targetOf)).toEqual([table, table]);
});

it.each(['größe', 'stock$1', '在庫'])('knows the table %s without quotes', (name) =>
  expect(targetOf(exchangeOf(describeStatement(`delete from ${name}`)))).toBe(name),
);
