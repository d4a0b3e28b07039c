/** The numbers that the proxy gives to the answers of a real PostgreSQL. */
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { type ProxiedData, withProxiedData } from '../../../proxied-data.fixture.ts';
import { newClient } from '../client.ts';
import { encode } from './wire.ts';

const connect = async ({ addressOf }: ProxiedData, name: 'c1' | 'c2') => {
  const client = await newClient(addressOf(name), name);
  await client.connect();
  onTestFinished(() => void client.connection.stream.destroy());
  return client;
};

it('numbers equal answers alike, in both protocols and on all connections', () =>
  withProxiedData('postgresql', async (data) => {
    const one = await connect(data, 'c1');
    const other = await connect(data, 'c2');
    await one.query(`create table seats (id int primary key, name text);
      insert into seats values (1, 'a'), (2, ''), (3, 'a'), (4, null)`);
    for (const [sql, values, answers] of [
      ['select name from seats where id = $1', [1, 2, 3, 4, 9], [1, 2, 1, 3, 4]],
      ['select id from seats order by id * $1', [1, -1, 2], [1, 2, 1]],
      ["update seats set name = 'b' where id < $1", [2, 3, 0, 1], [1, 2, 3, 3]],
      ['insert into seats values (2 / $1)', [1, 2, 0], [1, 1, 2]],
      ["select repeat('a', 1000000) || $1", [1, 2, 1], [1, 2, 1]],
    ] as const) {
      for (const [index, value] of values.entries()) {
        await one.query({ name: sql, text: sql, values: [value] }).catch(() => {});
        expect(data.lastAnswer(), sql).toBe(answers[index]);
        await other.query(sql.replace('$1', `${value}`)).catch(() => {});
        expect(data.lastAnswer(), sql).toBe(answers[index]);
      }
    }
  }));

it('gives no number to a part of a result', () =>
  withProxiedData('postgresql', async (data) => {
    const { connection } = await connect(data, 'c1');
    // The client would reject replies to messages that it has not sent itself.
    connection.removeAllListeners().on('error', () => {});
    const answerTo = async (...messages: Buffer[]) => {
      connection.stream.write(Buffer.concat(messages));
      await once(connection, 'readyForQuery');
      return data.lastAnswer();
    };
    const query = (sql: string) => answerTo(encode('Q', `${sql}\0`));
    const rows = 'select generate_series(1, 3)';
    const bind = [encode('P', `\0${rows}\0\0\0`), encode('B', '\0'.repeat(8))];
    const fetchAll = [encode('E', '\0\0\0\0\0'), encode('S', '')];
    const fetchOne = [encode('E', '\0\0\0\0\x01'), encode('S', '')];
    expect(await query(rows)).toBe(1);
    expect(await answerTo(...bind, ...fetchAll)).toBe(1);
    // Outside a transaction, nobody can fetch the other rows.
    expect(await answerTo(...bind, ...fetchOne)).toBe(2);
    await query('begin');
    expect(await answerTo(...bind, ...fetchOne)).toBeUndefined();
    expect(await answerTo(...fetchAll)).toBeUndefined();
    expect(await query(`copy (${rows}) to stdout`)).toBeUndefined();
    expect(await query(`declare later cursor for ${rows}`)).toBeUndefined();
  }));
