// @module-tag long
// @module-tag nightly
// @sample finds a lost update in Redis
/** What the serial check compares, on the routes of club.mjs. */
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand } from '../../../src/cli/command.fixture.ts';
import { warningsIn } from '../../../src/cli/problems.fixture.ts';
import { pathOf } from '../service.fixture.ts';
import { findingsOf } from './library.fixture.ts';

const CLUB = `node '${pathOf('data/club.mjs')}'`;
const POSTGRESQL = ['--on', 'postgresql-single', '--setup', `${CLUB} migrate`];
const WITH_REDIS = ['--on', 'single', '--data', 'postgresql', '--setup', `${CLUB} migrate`];
const PREPARED = [...POSTGRESQL, '--prepare', 'curl -sf -X POST http://127.0.0.1:{listen}/join'];
const WITH_WORKER = [...WITH_REDIS, '--process', `worker=${CLUB} worker`];
const WITH_BAR = ['--on', 'postgresql-single', '--setup', `${CLUB} migrate bar`];
const MENDED = ['--env', 'MENDED=1'];

const raced = async (routes: readonly string[], options: readonly string[]) => {
  using command = new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--races-only'],
    ...['--process', `web=${CLUB}`, ...options],
    ...routes.flatMap((route) => ['--request', `POST /${route}`]),
  ]);
  const { code, findings, said } = await findingsOf(command);
  const document = JSON.parse((await command.finished).stdout);
  const warnings = warningsIn(document);
  const { serial } = document.test.data;
  return { code, differs: findings.flatMap(({ differs }) => differs), warnings, serial, said };
};

afterAll(async () => expect(await leftBehind()).toEqual([]));

it.concurrent.each([
  ['a secret that is undone', ['secret', 'profile'], POSTGRESQL, 'members.secret'],
  [
    'the same in a prepared row',
    ['secret/${member}', 'profile/${member}'],
    PREPARED,
    'members.secret',
  ],
  ['a lost item of a JSON list', ['bag'], POSTGRESQL, 'members.bag'],
  ['one number on two receipts', ['receipt'], POSTGRESQL, 'receipts.number'],
  ['a second credit by a request that fails', ['bonus'], POSTGRESQL, 'members.points'],
  ['a race beside a job that begins early', ['promote'], WITH_WORKER, 'members.tier'],
  ['a lost update in Redis, the only store', ['lap'], ['--on', 'single'], 'key:laps'],
  ['a lost update in a hash beside a database', ['swim'], WITH_REDIS, 'key:card:*'],
  ['a lost update in a second database', ['drink'], WITH_BAR, 'bar.tabs.drinks'],
])(
  'finds %s, and passes the mended form',
  async (_, routes, options, what) => {
    expect(await raced(routes, options)).toMatchObject({
      code: 1,
      differs: expect.arrayContaining([what]),
    });
    expect(await raced(routes, [...options, ...MENDED])).toMatchObject({ code: 0, differs: [] });
  },
  400_000,
);

it.concurrent.each([
  ['one place for two callers', ['queue'], POSTGRESQL, 'the field place.'],
  ['a stale cache', ['tier', 'upgrade'], WITH_REDIS, 'key:tier:*'],
  ['a cache that is written through', ['score'], WITH_REDIS, 'key:points:*'],
  ['another free locker', ['locker'], POSTGRESQL, 'other rows'],
  ['numbers in another order', ['numbered'], WITH_REDIS, 'no number is given twice'],
])('only warns of %s', async (_, routes, options, words) => {
  expect(await raced(routes, options)).toMatchObject({
    code: 0,
    warnings: expect.arrayContaining([expect.stringContaining(words)]),
  });
});

it.concurrent('does not take the 404 on restored data for the usual request', async () => {
  // Only the first preparation makes the member 1, since the sequence runs on.
  expect(await raced(['greet/1'], PREPARED)).toMatchObject({
    code: 0,
    said: expect.stringMatching(/needs fresh servers.*answered 404 on restored data/),
  });
});

it.concurrent('does not warn of a mended cache or reply', async () => {
  expect(await raced(['queue', 'tier', 'upgrade'], [...WITH_REDIS, ...MENDED])).toMatchObject({
    code: 0,
    warnings: [],
  });
});

it.concurrent('accepts a key with --ignore, and names the request that writes nothing else', async () => {
  expect(await raced(['tier', 'upgrade'], [...WITH_REDIS, '--ignore', 'key:tier:*'])).toMatchObject(
    {
      code: 0,
      warnings: [],
      serial: { uncompared: ['POST /tier'] },
    },
  );
});
