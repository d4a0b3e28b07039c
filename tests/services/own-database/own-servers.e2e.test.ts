/** A test must leave the developer's own Redis and web server alone. */
// @module-tag prepared
// @module-tag nightly
// @sample gets no command if the test has a Redis
// @sample gets no write from a client
import { afterAll, describe, expect, it } from 'vitest';
import { leftBehind } from '../../../src/cli/command.fixture.ts';
import { ownRedis, ownWebServer } from './developer.fixture.ts';
import { MIGRATE, NO_GUARD, ORDER, PRODUCTION, SERVERS, testShop } from './shop.fixture.ts';

const RACES = [...PRODUCTION, '--setup', MIGRATE, '--races-only'];
const WITH_REDIS = [...SERVERS, ...RACES, ...ORDER];
const WITHOUT_REDIS = ['--on', 'postgresql-single', ...RACES];
const UNTOUCHED = 'order\n';

const answer = (code: number, text: string) => ({ code, said: expect.stringContaining(text) });

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

describe("the developer's Redis", () => {
  it('gets no command if the test has a Redis, even if REDIS_URL has named it', async () => {
    await using own = await ownRedis();
    const result = await testShop({ redis: own.url }, [
      ...WITH_REDIS,
      '--env',
      `REDIS_URL=${own.url}`,
    ]);
    expect(result).toEqual(
      answer(64, `your application tried to use Redis at 127.0.0.1:${own.port}`),
    );
    expect(result.said).toMatch(/That address is in settings\.json\. .*REDIS_PORT=\{port\}/);
    expect(result.said).toContain('The test replaces your value of REDIS_URL');
    expect(await own.dump()).toBe(UNTOUCHED);
  });

  it('is recognised behind TLS by its URL in the settings', async () => {
    await using own = await ownRedis();
    const result = await testShop({ redis: own.url.replace('redis', 'rediss') }, WITH_REDIS);
    expect(result).toEqual(answer(64, `tried to use Redis at 127.0.0.1:${own.port}`));
  });

  it('keeps the test from starting where no guard can run', async () => {
    await using own = await ownRedis();
    const result = await testShop({ redis: own.url }, WITH_REDIS, NO_GUARD);
    expect(result).toEqual(answer(64, `your project names 127.0.0.1:${own.port} (settings.json)`));
    expect(await own.dump()).toBe(UNTOUCHED);
  });

  it("may be allowed, and the answer then says that the test's Redis was unused", async () => {
    await using own = await ownRedis();
    const allow = ['--allow-database', `localhost:${own.port}`];
    const result = await testShop({ redis: own.url }, [...WITH_REDIS, ...allow]);
    expect(result).toEqual(answer(0, "The test's Redis got no command"));
  });

  it('is suspected if a test without a guard runs out of time before any command', async () => {
    await using own = await ownRedis();
    // The preflight gives up 12 s after the service is ready, so this limit always comes first.
    const load = ['--env', 'PORT={listen}', '--load', 'curl -s 127.0.0.1:{listen}', '--for', '12s'];
    const result = await testShop(
      { redis: own.socketUrl },
      [...SERVERS, ...PRODUCTION, ...load, '--allow-unguarded'],
      NO_GUARD,
    );
    expect(result).toEqual(answer(3, "The test's Redis has got no command"));
  });

  it('gets no command either if the test has none, whatever --yes says', async () => {
    await using own = await ownRedis();
    const result = await testShop({ redis: own.url }, [...WITHOUT_REDIS, ...ORDER]);
    expect(result).toEqual(answer(64, `tried to use Redis at 127.0.0.1:${own.port}`));
    expect(await own.dump()).toBe(UNTOUCHED);
  });
});

describe("the developer's web server", () => {
  const BUY = 'curl -s -d x $BASE_URL/orders';
  const LOG_IN = [...WITHOUT_REDIS, '--client', `curl -sL -d x $BASE_URL/login; ${BUY}`];
  const testScript = (script: string, settings = {}, variables = {}) =>
    testShop(settings, [...WITHOUT_REDIS, '--client', 'sh client'], variables, { client: script });

  it('is not reached through a redirect, even without a guard, unless it is allowed', async () => {
    using own = await ownWebServer();
    const settings = { appUrl: `http://${own.address}/home` };
    expect(await testShop(settings, [...LOG_IN, '--allow-unguarded'], NO_GUARD)).toEqual(
      answer(64, `redirects its client to ${own.address}`),
    );
    expect(own.methods).toEqual([]);
    expect(await testShop(settings, [...LOG_IN, '--allow-server', own.address])).toEqual(
      answer(0, 'No bugs found'),
    );
    expect(own.methods).toContain('POST');
  });

  it('gets no write from a client with a fixed address', async () => {
    using own = await ownWebServer();
    const result = await testScript(`${BUY}; curl -s -d x ${own.address}`);
    expect(result).toEqual(answer(64, `may change data to ${own.address}`));
    expect(own.methods).toEqual([]);
  });

  it('gets no write from --prepare, even if a variable has its address', async () => {
    using own = await ownWebServer();
    const appUrl = `http://${own.address}`;
    const prepare = [
      '--prepare',
      'curl -sL -d x 127.0.0.1:{listen}/login',
      '--env',
      `APP_URL=${appUrl}`,
    ];
    expect(await testShop({ appUrl }, [...WITHOUT_REDIS, ...ORDER, ...prepare])).toEqual(
      answer(64, '--prepare tried to send'),
    );
    expect(own.methods).toEqual([]);
  });

  it('is replaced by the recording in links, if APP_URL is set as the advice says', async () => {
    const client = ['--client', 'curl -s -d x $(curl -s $BASE_URL/link)'];
    const advice = ['--env', 'APP_URL=http://localhost:{listen}'];
    expect(await testShop({}, [...WITHOUT_REDIS, ...client, ...advice, '--verbose'])).toEqual(
      answer(0, 'recorded 2 requests'),
    );
  });

  it('is named if a client has only tried to read from it', async () => {
    using own = await ownWebServer();
    expect(await testScript(`curl -s ${own.address}`)).toEqual(
      answer(64, `refused to let --client reach ${own.address}`),
    );
  });

  it.each(['localhost', '127.0.0.1'])(
    'is not needed by an application that accepts only the host %s',
    async (onlyHost) => {
      // Playwright finds its browsers by this variable.
      const cache = {
        XDG_CACHE_HOME: process.env['XDG_CACHE_HOME'] ?? `${process.env['HOME']}/.cache`,
      };
      const result = await testScript(`test -n "$XDG_CACHE_HOME" && ${BUY}`, { onlyHost }, cache);
      expect(result).toEqual(answer(0, 'No bugs found'));
    },
  );
});
