// Ways to sell a ticket or to redeem a voucher. `sql` resolves to the first value of a query, or to
// the number of changed rows.
const SEATS = 'SELECT seats FROM shows WHERE id = 1';

const sell = async (sql, seats, condition = '') =>
  (await sql(`UPDATE shows SET seats = ${seats - 1} WHERE id = 1${condition}`)) &&
  sql('INSERT INTO tickets (show_id) VALUES (1)');

const redeem = async (sql) =>
  (await sql('SELECT count(*) FROM redemptions')) > 0 ||
  sql("INSERT INTO redemptions VALUES ('WELCOME')");

/** The token comes from the row that it guards, so no fault of Redis can repeat it. */
const fenced =
  (onRefusal) =>
  ({ locked, atomic, sql }) =>
    locked(async () => {
      const token = await sql('UPDATE shows SET token = token + 1 WHERE id = 1 RETURNING token');
      await atomic(
        async () => (await sell(sql, await sql(SEATS), ` AND token = ${token}`)) || onRefusal(sql),
      );
    });

export const FORMS = {
  'release-before-commit': ({ locked, atomic, sql }) =>
    atomic(() => locked(async () => sell(sql, await sql(SEATS)))),
  'read-before-lock': ({ locked, atomic, sql }) =>
    sql(SEATS).then((seats) => locked(() => atomic(() => sell(sql, seats)))),
  'wrong-key': ({ locked, atomic, sql }) =>
    locked(() => atomic(async () => sell(sql, await sql(SEATS))), `show:${process.pid}`),
  'plain-lock': ({ locked, atomic, sql }) =>
    locked(() => atomic(async () => sell(sql, await sql(SEATS)))),
  'checks-owner': ({ locked, atomic, sql }) =>
    locked((isOwner) =>
      atomic(() => sql(SEATS).then(async (seats) => (await isOwner()) && sell(sql, seats))),
    ),
  'fenced-ignored': fenced((sql) => sql('INSERT INTO tickets (show_id) VALUES (1)')),
  fenced: fenced(() => {}),
  conditional: ({ locked, atomic, sql }) =>
    locked(() =>
      atomic(() => sql(SEATS).then((seats) => sell(sql, seats, ` AND seats = ${seats}`))),
    ),
  'for-update': ({ locked, atomic, sql }) =>
    locked(() => atomic(async () => sell(sql, await sql(`${SEATS} FOR UPDATE`)))),
  'voucher-unlocked': ({ atomic, sql }) => atomic(() => redeem(sql)),
  'voucher-lock-inside': ({ locked, atomic, sql }) => atomic(() => locked(() => redeem(sql))),
  'voucher-lock-outside': ({ locked, atomic, sql }) => locked(() => atomic(() => redeem(sql))),
  'no-transaction': ({ sql }) =>
    sql(SEATS).then((seats) => sell(sql, seats, ` AND seats = ${seats}`)),
};
