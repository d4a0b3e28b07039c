import { expect, it } from 'vitest';
import { addressesIn, urlOf } from './addresses.ts';

const hostsIn = (text: string): string[] =>
  addressesIn(text).flatMap(({ hosts }) =>
    hosts.map(({ name, port }) => (port === 'usual' ? name : `${name} ${port}`)),
  );

it.each([
  ['postgresql://app@proxy/shop?host=db', ['db']],
  ['postgresql://app@proxy:6432/shop?host=db', ['db 6432']],
  ['postgresql://app@db1,db2/shop', ['db1', 'db2']],
  ['postgresql://db1:5433,db2:5434/shop?target_session_attrs=read-write', ['db1 5433', 'db2 5434']],
  ['postgresql:///shop?host=/run/postgresql&port=5433', ['/run/postgresql 5433']],
  ['postgres://%2Frun%2Fpostgresql/shop', ['/run/postgresql']],
  ['postgres://[::1]:5433/shop', ['::1 5433']],
  ['postgres://db/shop?sslmode=require&sslrootcert=/no/such/file', ['db']],
  ['mysql+pymysql://dev@/shop?unix_socket=/cloudsql/shop', ['/cloudsql/shop']],
  ['mongodb://app:p@ss@m1:27017,m2:27018/shop?replicaSet=rs0', ['m1 27017', 'm2 27018']],
  ['redis://a:6379/0,redis://b:6380/0', ['a 6379', 'b 6380']],
  ['redis://a,redis://b', ['a', 'b']],
  ['redis+socket:///run/redis.sock', ['/run/redis.sock']],
  ['sentinel://s1:26379;sentinel://s2:26379', ['s1 26379', 's2 26379']],
  ['jdbc:sqlserver://db:1433;encrypt=true', ['db 1433']],
  ['(https://api.example.com) https://example.com/?host=db', ['api.example.com', 'example.com']],
  ['host=db1,db2 port=5433 dbname=shop', ['db1 5433', 'db2 5433']],
  ['Server=tcp:db,1433;Database=shop', ['db 1433']],
  ['app:secret@tcp(db:3306)/shop', ['db 3306']],
  ['kafka-1:9092,kafka-2:9092', ['kafka-1 9092', 'kafka-2 9092']],
  ['redis://cache:$PORT', ['cache unknown']],
  ['postgres://app@{host}:5432/shop', []],
  ["replace('postgres://', 'postgresql://')", []],
])('finds the hosts in %s', (text, hosts) => expect(hostsIn(text)).toEqual(hosts));

it.each([
  ['postgresql+asyncpg://app:s%40cret@db/shop', 'postgresql', 's@cret'],
  ['postgres://app:100%#?@db/shop', 'postgresql', '100%#?'],
  ['jdbc:mariadb://db/shop?user=app&password=secret', 'mysql', 'secret'],
  ['mongodb+srv://app:secret@cluster.example.com/shop', 'mongodb', 'secret'],
  ['host=db user=app password=secret dbname=shop', 'postgresql', 'secret'],
  ['Server=db;User Id=app;Password=secret;Database=shop', undefined, 'secret'],
  ['DSN=app:secret@tcp(db)/shop?parseTime=true', 'mysql', 'secret'],
])('decodes the product, the database and the login of %s', (text, product, password) => {
  expect(addressesIn(text)).toMatchObject([
    { product, database: 'shop', username: 'app', password },
  ]);
});

it('tells a wrapper from the scheme, in a value that begins with a URL', () => {
  expect(urlOf('db+postgresql://db/shop')).toMatchObject({ wrapper: 'db+', scheme: 'postgresql' });
  expect(urlOf('--url postgresql://db/shop')).toBeUndefined();
});
