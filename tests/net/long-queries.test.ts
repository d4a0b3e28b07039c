/** The proxy, the proof and the terminal each shorten a query, and none may lose its condition. */
import { expect, it } from 'vitest';
import type { Exchange } from '../../src/history/traffic.ts';
import { queryInWords } from '../../src/judge/data/proof-lines.ts';
import { drawShortProof } from '../../src/report/terminal/short-proof.ts';
import { styleOf } from '../../src/report/text/style.ts';
import { describeStatement, recordOf } from '../../src/servers/kinds/postgresql/proxy/statement.ts';

const NAMES = ['id', 'title', 'subtitle', 'author_id', 'publisher_id', 'created_at', 'updated_at'];
const columnsOf = (table: string, suffix = ''): string =>
  NAMES.map((name) => `${table}."${name}"${suffix}`).join(', ');
const PRISMA = '"public"."Book"';

it.each([
  [
    'TypeORM',
    `SELECT DISTINCT "distinctAlias"."Book_id" AS "ids_Book_id" FROM (SELECT ${columnsOf('"Book"')} FROM "book" "Book" LEFT JOIN "author" "Book__author" ON "Book__author"."id"="Book"."author_id" WHERE ( (("Book"."isbn" = $1)) ) AND ( "Book"."deletedAt" IS NULL )) "distinctAlias" ORDER BY "Book_id" ASC LIMIT 1`,
    /FROM book .*WHERE isbn = \$1/,
  ],
  [
    'Django',
    `SELECT ${columnsOf('"shop_book"')} FROM "shop_book" WHERE ("shop_book"."isbn" = 'x' AND "shop_book"."year" BETWEEN 1 AND 2) ORDER BY ${columnsOf('"shop_book"', ' ASC')} LIMIT 21`,
    /FROM shop_book .*WHERE isbn = \? AND year BETWEEN \? AND \?$/,
  ],
  [
    'Prisma',
    `UPDATE ${PRISMA} SET "title" = $1 WHERE (${PRISMA}."isbn" = $2 AND 1=1) RETURNING ${columnsOf(PRISMA)}`,
    /UPDATE Book SET title = \$1 .*WHERE isbn = \$2 RETURNING/,
  ],
  [
    'Rails',
    `SELECT "books".* FROM "books" WHERE ${columnsOf('"books"', ' IS NOT NULL').replaceAll(',', ' AND')} AND "books"."isbn" = $1 LIMIT $2`,
    /FROM books .*WHERE isbn = \$1 .*…$/,
  ],
  [
    'Rails, with a subquery',
    `SELECT ${columnsOf('"books"')} FROM "books" WHERE "books"."id" IN (SELECT "loans"."book_id" FROM "loans" INNER JOIN "cards" ON "cards"."id" = "loans"."card_id" WHERE "cards"."code" = $1) FOR UPDATE`,
    /FROM books .*WHERE id IN \(… WHERE code = \$1\) FOR UPDATE$/,
  ],
  [
    'Hibernate',
    `select ${columnsOf('b1_0').replaceAll('"', '')} from book b1_0 where (b1_0.isbn=$1 or b1_0.ean=$2) order by ${columnsOf('b1_0').replaceAll('"', '')}`,
    /FROM book .*WHERE \(b1_0.isbn=\$1 or b1_0.ean=\$2\)$/,
  ],
])('keeps the searched column in a query of %s', (_, sql, expected) => {
  const query = recordOf(describeStatement(sql));
  expect(query.text.length).toBeLessThanOrEqual(160);
  const proof = [{ at: 0, line: 1, actor: 'c1', text: queryInWords(query as Exchange) }];
  const [line = ''] = drawShortProof(
    { proof },
    styleOf({ width: 80, color: false, unicode: true }),
  );
  expect(line).toMatch(expected);
  expect(line.length).toBeLessThanOrEqual(80);
});
