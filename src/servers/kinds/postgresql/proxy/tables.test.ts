import { expect, it } from 'vitest';
import { describeStatement, recordOf } from './statement.ts';

it.each([
  ['SELECT * FROM "public"."Carts" c LEFT JOIN shop.items i USING (id)', ['carts', 'items']],
  ['select a, b from one x, two y where c in (select d, e from three)', ['one', 'two', 'three']],
  ['insert into a (x, y) select 1, 2 where not exists (select from b)', ['a', 'b']],
  ['insert into a (x) values (1) on conflict (x) do update set x = 1, y = 2', ['a']],
  ['insert into a (x) values (1) on duplicate key update x = 1, y = 2', ['a']],
  ['update only a set x = 1, y = 2 from b where x is distinct from y', ['a', 'b']],
  ['delete from a using b, c returning x, y', ['a', 'b', 'c']],
  ['with gone as (delete from a returning *) insert into b select * from gone', ['a', 'b']],
  ['select extract(year from sold_at) from (a join b on true) for update of a', ['a', 'b']],
  ['select from (select from a) x, lateral unnest(y), b order by c, d', ['a', 'b']],
  ["select 'from secret', 'O\\'Brien from secret' from a -- join secret", []],
])('lists the tables of %s', (sql, tables) =>
  expect(describeStatement(sql).tables).toEqual(tables),
);

it('records at most twelve `tables`, but all of them in the traits', () => {
  const names = Array.from({ length: 20 }, (_, index) => `t${index}`);
  const { tables, traits } = recordOf(describeStatement(`select from ${names.join()}`));
  expect([tables, traits?.reads]).toEqual([names.slice(0, 12), names]);
});
