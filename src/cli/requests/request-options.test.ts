import { expect, it } from 'vitest';
import { InfrastructureError } from '../../model/errors.ts';
import { bugNamed } from '../../model/options/run-options.ts';
import { serviceOptionsIn } from '../custom-lock/service-options.ts';
import { DEFAULTS, type RunFlags } from '../run-flags.ts';
import { unusedLoadsNotice, withUnsentRequests } from './unused-requests.ts';

const optionsOf = (flags: Partial<RunFlags>) =>
  serviceOptionsIn({ ...DEFAULTS, ...flags }, ['shop']) ?? {};
const namesOf = (flags: Partial<RunFlags>) => optionsOf(flags).requests?.map(({ name }) => name);

it('reads the method, the path and the body, and turns the serial check on', () => {
  expect(optionsOf({ request: ['patch /sites/1?a=b {"name": "new one"}'] })).toEqual({
    verifySerial: true,
    requests: [
      {
        name: 'PATCH /sites/1?a=b',
        http: { method: 'PATCH', path: '/sites/1?a=b', body: '{"name": "new one"}' },
      },
    ],
  });
});

it('tells requests to the same path apart by their bodies, or else by a number', () => {
  const long = 'x'.repeat(30);
  const request = ['PUT /a 1', 'PUT /a 2', `PUT /b ${long}1`, `PUT /b ${long}2`, 'PUT /c 1'];
  expect(namesOf({ request })).toEqual([
    'PUT /a 1',
    'PUT /a 2',
    'PUT /b (1)',
    'PUT /b (2)',
    'PUT /c',
  ]);
});

it("prefers a request's own header, whatever its letter case", () => {
  const { requests } = optionsOf({
    header: ['Authorization: shared', 'Referer: http://shop/'],
    request: [{ send: 'GET /a', headers: { authorization: 'own' } }],
  });
  expect(requests?.[0]).toHaveProperty('http.headers', {
    authorization: 'own',
    Referer: 'http://shop/',
  });
});

it('keeps the last load, and lists the loads after the requests', () => {
  expect(optionsOf({ load: ['./a', './a'] })).toEqual({ load: './a' });
  expect(optionsOf({ load: ['./a', './b'] })).toEqual({
    load: './b',
    requests: [
      { name: './a', command: './a' },
      { name: './b', command: './b' },
    ],
  });
  expect(namesOf({ load: './a', request: 'GET /b' })).toEqual(['GET /b', './a']);
  expect(optionsOf({ load: './a', state: './dump' }).verifySerial).toBe(true);
});

it.each([
  ['curl -sf -X POST http://127.0.0.1:{listen}/orders/7/pay', 'POST /orders/7/pay'],
  ['curl -sXPUT "localhost:{listen}/a?b=1&c=2"', 'PUT /a?b=1&c=2'],
  [`curl -u ann:1234 -d '{"a": "x;y"}' http://127.0.0.1:{listen}`, 'POST /'],
  ['curl -s 127.0.0.1:{listen}/stock >/dev/null', 'GET /stock'],
  [`curl -H 'Authorization: secret' "$URL" | grep -q ok`, 'curl "$URL" | grep -q ok'],
  [`python client.py ${'x'.repeat(40)}`, `python client.py ${'x'.repeat(22)}…`],
])('names the load %s', (load, name) => {
  expect(namesOf({ request: 'GET /other', load })?.[1]).toBe(name);
});

it('says that only the last load is used, unless the serial check races them', () => {
  const load = ['./a', './b'];
  expect(unusedLoadsNotice(optionsOf({ load }))).toMatch(
    /only the last is used \(\.\/b\).*--verify-serial/,
  );
  expect(unusedLoadsNotice(optionsOf({ load, verifySerial: true }))).toBeUndefined();
  expect(unusedLoadsNotice(optionsOf({ load: './a' }))).toBeUndefined();
});

it('explains why `run` asks for a load although requests are configured', () => {
  expect(
    withUnsentRequests(
      new InfrastructureError('no lock', { hint: 'Give it work.', suggests: '--load' }),
    ),
  ).toMatchObject({
    exitCode: 4,
    hint: expect.stringMatching(/^Give it work\. .* only by `redlock-chaos test`/),
  });
  const unrelated = new InfrastructureError('no Redis', { hint: 'Install it with --loader.' });
  expect(withUnsentRequests(unrelated)).toBe(unrelated);
});

it('passes on the ignored columns and tables, and not the ignored bugs', () => {
  const ignore = ['Column:Shop.Orders.Views', 'data:race', 'table:log', 'column:t.n'].map(bugNamed);
  expect(optionsOf({ request: 'GET /a', ignore }).ignoredData).toEqual([
    'column:shop.orders.views',
    'table:log',
    'column:t.n',
  ]);
});

it.each(['column:views', 'column:orders.', 'column:.views', 'table:'])(
  'refuses --ignore %s',
  (name) => {
    expect(() => bugNamed(name)).toThrow('no table, column or key');
  },
);

it.each<[object, string]>([
  [{ request: 'POST http://localhost:3000/pay' }, "so write 'POST /pay'"],
  [{ request: 'POST //shop/pay' }, 'a full URL'],
  [{ request: '/pay' }, 'it needs a method'],
  [{ request: 'PSOT /pay' }, 'Did you mean POST?'],
  [{ request: [] }, 'it has no value'],
  [{ request: ['POST /a', 'post /a'] }, 'POST /a is given twice'],
  [
    {
      request: [
        { name: 'a', send: 'GET /a' },
        { name: 'a', send: 'GET /b' },
      ],
    },
    'are called "a"',
  ],
  [{ request: { pay: { send: 'GET /a', header: {} } } }, 'Did you mean headers?'],
  [{ request: { pay: { send: 'GET /a', command: 'x' } } }, 'exactly one of send and command'],
  [{ request: { pay: { command: 'x', body: 'y' } } }, 'body goes with send'],
  [{ request: { pay: { send: 'PUT /a 1', body: '2' } } }, 'another in body'],
  [{ request: { pay: { send: 'GET /a', refusedIf: '(' } } }, '"pay": refused-if: Invalid regular'],
  [{ request: { pay: { send: 'GET /a', prepare: 'x {listen2}' } } }, '"pay" uses {listen2}'],
  [{ request: Array.from({ length: 20 }, (_, n) => `GET /${n}`), load: 'x' }, '21 requests'],
  [{ request: 'GET /a', header: ['Bearer secret'] }, '--header: a header needs a name'],
  [{ request: 'GET /a', header: ['A: b\nC: d'] }, 'a line break'],
  [{ request: 'GET /a', refusedIf: '[' }, '--refused-if: Invalid regular expression'],
  [{ request: 'GET /a', prepare: ' ' }, '--prepare: it names no command'],
  [{ request: 'GET /a', env: { PORT: '3000' } }, 'each needs its own'],
  [{ request: 'GET /a', infra: 'external' }, 'servers that are already running'],
  [{ verifySerial: true }, '--verify-serial needs a request'],
  [{ state: 'x' }, '--state needs a request'],
  [{ header: ['A: b'] }, '--header needs a request'],
  [{ load: 'x', prepare: 'y' }, '--prepare is for a test of the data'],
  [{ load: 'x', showValues: true }, '--show-values is for a test of the data'],
  [{ ignore: ['table:log'] }, '--ignore table:log is for a test of the data'],
])('refuses %j', (flags, message) => {
  expect(() => optionsOf(flags)).toThrow(
    expect.objectContaining({ exitCode: 64, sentence: expect.stringContaining(message) }),
  );
});

it('turns the serial check on for a recording', () => {
  expect(optionsOf({ record: true })).toEqual({ record: true, verifySerial: true });
  expect(optionsOf({ client: 'curl {url}' })).toEqual({ client: 'curl {url}', verifySerial: true });
});

it.for<[Partial<RunFlags>, string]>([
  [{ client: ' ' }, '--client: it names no command'],
  [{ client: 'true', record: true }, 'does not go with --client'],
  [{ record: true, shard: { index: 1, total: 2 } }, 'does not go with --shard'],
  [{ record: true, request: ['POST /'] }, '--request does not go with --record'],
  [{ request: ['POST /'], skipRoute: ['/'] }, '--skip-route is for recorded requests'],
  [{ record: true, route: ['orders'] }, '--route "orders": not a route'],
  [{ record: true, recordPort: 65_536 }, 'not a port'],
])('refuses the recording %j', ([flags, message]) => {
  expect(() => optionsOf(flags)).toThrow(message);
});
