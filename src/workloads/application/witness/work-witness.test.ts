import { EventEmitter, once } from 'node:events';
import { expect, it } from 'vitest';
import type { ServiceOptions } from '../../../model/service.ts';
import { clockFrom, millisToNanos, newOrigin } from '../../../model/time.ts';
import { WorkAddresses } from '../../../testbed/work-address/work-addresses.ts';
import { ServiceHolds } from './service-holds.ts';
import { WorkWitness } from './work-witness.ts';

const witnessed = async (options: ServiceOptions = {}) => {
  const lines = [] as string[];
  const changes = new EventEmitter();
  const addresses = new WorkAddresses();
  await addresses.open(['c1', 'c2']);
  const holds = new ServiceHolds({
    record: ({ who, type, key }, { left, unanswered } = {}) =>
      lines.push(`${who} ${left ? 'left' : type} ${key}${unanswered ? ' unanswered' : ''}`) > 0,
    note: ({ who }, type) => void lines.push(`${who} ${type}`),
  });
  const witness = new WorkWitness({
    addresses,
    options,
    holds,
    clock: clockFrom(newOrigin()),
    onChange: () => changes.emit('change'),
  });
  const request = (instance: string, path: string, init?: RequestInit) =>
    fetch(`${addresses.variablesOf(instance)['WORK_URL']}${path}`, init);
  return {
    lines,
    holds,
    witness,
    request,
    changed: () => once(changes, 'change'),
    /** Resolves when the call has arrived. It stays open. */
    async keep(instance: string, path: string, init?: RequestInit) {
      const arrived = once(changes, 'change');
      const answer = request(instance, path, init).catch(() => undefined);
      await arrived;
      for (const hold of holds.of(instance)) witness.keep(hold);
      return { answer };
    },
    [Symbol.dispose]() {
      witness[Symbol.dispose]();
      addresses[Symbol.dispose]();
    },
  };
};

it('holds a key until the answer', async () => {
  using work = await witnessed({ callAnswer: '{"paid":true}' });
  const kept = await work.keep('c1', '/7');
  await work.request('c2', '/7');
  for (const hold of work.holds.all) work.witness.finish(hold);
  expect(await (await kept.answer)?.json()).toEqual({ paid: true });
  expect(work.lines).toEqual(['c1/1 enter 7', 'c2/1 enter 7', 'c2/1 exit 7', 'c1/1 exit 7']);
});

it('proves nothing of a hold whose caller hangs up, unless it has outlasted the entry of a rival by some time', async () => {
  using work = await witnessed();
  const caller = new AbortController();
  await work.keep('c1', '/7', { signal: caller.signal });
  await work.keep('c2', '/7');
  const since = work.holds.of('c2')[0]?.since ?? 0;
  for (const hold of work.holds.of('c2')) work.witness.finish(hold);
  work.holds.confirmOverlaps(since + millisToNanos(100));
  expect(work.lines).toHaveLength(3);
  work.holds.confirmOverlaps(since + millisToNanos(300));
  caller.abort();
  await work.changed();
  expect(work.lines.slice(3)).toEqual(['c1/1 inside', 'c1/1 left 7']);
});

it("takes an instance's parallel calls to an API for one hold, and answers other calls at once", async () => {
  using work = await witnessed({ call: '/charge/{key}' });
  await work.keep('c1', '/charge/7');
  await work.keep('c1', '/charge/7');
  expect((await work.request('c1', '/rates')).status).toBe(200);
  expect(work.lines).toEqual(['c1/1 enter 7']);
});

it('refuses a call whose fencing token was overtaken for its key while it lasted', async () => {
  using work = await witnessed();
  const token = (value: string) => ({ headers: { 'Fencing-Token': value } });
  const kept = [
    await work.keep('c1', '/7', token('9')),
    await work.keep('c1', '/8', token('9')),
    await work.keep('c2', '/7', token('10')),
  ];
  for (const hold of work.holds.all) work.witness.finish(hold);
  const answers = await Promise.all([
    ...kept.map(({ answer }) => answer),
    work.request('c1', '/7', token('none')),
  ]);
  expect(answers.map((answer) => answer?.status)).toEqual([409, 200, 200, 400]);
});

it('lets a call take effect although its answer is lost, and answers the retry', async () => {
  using work = await witnessed();
  const kept = await work.keep('c1', '/7');
  using _ = work.witness.fail('c1', 'lost-answer');
  expect(await kept.answer).toBeUndefined();
  expect((await work.request('c1', '/7')).status).toBe(200);
  expect(work.lines).toEqual([
    'c1/1 enter 7',
    'c1/1 exit 7 unanswered',
    'c1/1 enter 7',
    'c1/1 exit 7',
  ]);
});

it.each([
  ['status', 500],
  ['reset', undefined],
] as const)(
  'fails a call and its retries by %s, until another instance has the key',
  async (how, status) => {
    using work = await witnessed();
    const statusOf = async (instance: string, path: string) =>
      (await work.request(instance, path).catch(() => undefined))?.status;
    const kept = await work.keep('c1', '/7');
    using _ = work.witness.fail('c1', how);
    expect([
      (await kept.answer)?.status,
      await statusOf('c1', '/7'),
      await statusOf('c1', '/8'),
    ]).toEqual([status, status, 200]);
    expect([await statusOf('c2', '/7'), await statusOf('c1', '/7')]).toEqual([200, 200]);
  },
);
