/**
 * Mistakes that an editor shows: the compiler reads this file, and `npm run lint` fails if one of
 * them is no error any more.
 */

import { expectTypeOf, it } from 'vitest';
import { defineLock } from '../../index.ts';
import { type StartedServers, startServers } from './start-servers.ts';
import { type SurvivesOptions, testLock } from './test-lock.ts';

it('knows scenarios, servers, and what each kind of server can do', () => {
  expectTypeOf<StartedServers<'sentinel'>['options']['name']>().toBeString();
  expectTypeOf<StartedServers<'consul'>>().toHaveProperty('promoted');
  expectTypeOf<StartedServers<'consul'>>().not.toHaveProperty('failOver');
  expectTypeOf<StartedServers<'single'>>().not.toHaveProperty('cutReplication');
  expectTypeOf({ 'pause-holder': 'jobs are idempotent', orders: 'a scenario of our own' }).toExtend<
    SurvivesOptions['accept']
  >();
  const _mistakes = async (): Promise<void> => {
    // @ts-expect-error there is no such scenario
    await testLock({ module: './lock.mjs' }).survives('failver');
    // @ts-expect-error a program does not say which servers it needs
    testLock({ command: ['python', 'worker.py'] });
    // @ts-expect-error either a module or a program
    testLock({ module: './lock.mjs', command: ['python', 'worker.py'], on: 'single' });
    // @ts-expect-error there are no such servers
    await startServers('sentinels');
    const servers = await startServers('single');
    await servers.inject({ kind: 'latency', nodes: 'all', latency: 200 });
    // @ts-expect-error there is no such fault
    await servers.inject({ kind: 'latncy', nodes: 'all', latency: 200 });
  };
});

it('gives `release` the grant of `acquire`, and never its refusal', () => {
  interface Mutex {
    tryAcquire(): Promise<boolean>;
    release(): Promise<void>;
  }
  const _lock = (mutex: Mutex) =>
    defineLock(() => ({
      acquire: async (_key) => ((await mutex.tryAcquire()) ? mutex : undefined),
      release: (grant) => grant.release(),
      extend: (grant) => expectTypeOf(grant).toEqualTypeOf<Mutex>(),
    }));
  defineLock(async () => ({
    acquire: (key) => (key.length > 0 ? key !== 'taken' && { key } : null),
    release: (grant) => grant.key,
  }));
});
