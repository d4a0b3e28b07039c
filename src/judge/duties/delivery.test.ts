import { expect, it } from 'vitest';
import type { Delivery } from '../../model/delivery.ts';
import { RESTART_WITH_DATA } from '../../model/job-trials.ts';
import type { Exit, Safeguards } from '../../model/stored/contender-lines.ts';
import { callTokensCheck } from '../checkers/safety/safeguards.ts';
import { DeliveryCheck } from './delivery.ts';
import { Talk } from './talk.fixture.ts';

class Queue extends Talk {
  constructor(promise?: Delivery) {
    super({ work: true, witness: 'work', ttl: null });
    Object.assign(this.events[0] ?? {}, { jobs: { promise, deadline: 10_000 } });
  }

  job(
    instance: string,
    key: string,
    safeguards: Safeguards = {},
    end: Pick<Exit, 'left' | 'rejected' | 'unanswered'> = {},
  ): this {
    const hold = { op: this.events.length, key };
    return this.line(`${instance}/1`, { type: 'enter', ...hold, ...safeguards })
      .wait(200)
      .line(`${instance}/1`, { type: 'exit', ...hold, ...end });
  }

  brokenOff(): this {
    return this.during('c1', () => this.job('c1', 'a', {}, { left: true }));
  }

  submit(...jobs: string[]): this {
    for (const job of jobs) this.line('c1', { type: 'submit', job });
    return this;
  }

  restartServer(): this {
    return this.during('redis-1', () => {}, 'kill');
  }

  get findings() {
    this.wait(1).line('conductor', {
      type: 'milestone',
      step: 'jobs',
      what: 'drained',
      detail: '',
    });
    return new DeliveryCheck(this.run)
      .conclude()
      .findings.map(({ breach, caveat }) => breach?.name ?? caveat);
  }
}

const X = { idempotency: 'x' };
const Y = { idempotency: 'y' };

it.each([
  [200, 'job overdue'],
  [5_000, 'delivery:overdue'],
])(
  'with a timeout of %i ms, calls a job that ends after 200 ms of a fault %s',
  (hangsUpAfter, finding) => {
    const queue = new Queue('at-least-once');
    Object.assign(queue.events[0] ?? {}, { application: { interval: 100, hangsUpAfter } });
    expect(queue.brokenOff().wait(11_000).findings).toEqual([finding]);
  },
);

it('excuses a lost job in a restart only if Redis has not kept its data', () => {
  const losing = () => new Queue('at-least-once').submit('1', '2').job('c1', '1').restartServer();
  const forgetful = losing().wait(11_000);
  expect(forgetful.findings).toEqual(['limit']);
  expect(new DeliveryCheck(forgetful.run).conclude().findings[0]?.harm).toBe('lost');
  const durable = losing();
  const jobs = { promise: 'at-least-once', deadline: 10_000, trial: RESTART_WITH_DATA };
  Object.assign(durable.events[0] ?? {}, { jobs });
  expect(durable.wait(11_000).findings).toEqual(['delivery:overdue']);
});

it('points to the producer of a lost job that was confirmed while its server was down', () => {
  const queue = new Queue().submit('1').job('c1', '1');
  const jobs = { promise: 'at-least-once', deadline: 10_000, trial: RESTART_WITH_DATA };
  Object.assign(queue.events[0] ?? {}, { jobs });
  const submit = () =>
    queue.wait(1).line('c1', { type: 'offer', job: '2', state: 'begun' }).submit('2').wait(1);
  expect(queue.during('redis-1', submit, 'kill').wait(11_000).findings).toHaveLength(1);
  const [finding] = new DeliveryCheck(queue.run).conclude().findings;
  expect(finding?.breach?.advice).toContain('Let the producer');
});

it('blames a worker that drops its job at SIGTERM, however late it exits', () => {
  const drop = (queue: Queue) => queue.job('c1', 'a', {}, { left: true });
  const queue = new Queue('at-least-once').during('c1', drop, 'terminate-contender');
  expect(queue.wait(11_000).findings).toEqual(['delivery:overdue']);
});

it('only warns of a job that its worker gave up without a fault', () => {
  const queue = new Queue('at-least-once').job('c1', 'a', {}, { left: true });
  expect(queue.wait(11_000).findings).toEqual(['job overdue']);
});

it.each([
  [undefined, ['job overdue', 'job repeated']],
  ['at-least-once', ['delivery:overdue']],
  ['at-most-once', ['delivery:repeated']],
  ['exactly-once', ['delivery:overdue', 'delivery:repeated']],
] as const)('judges a loss and a repeat under the promise %s', (promise, findings) => {
  expect(
    new Queue(promise).brokenOff().job('c1', 'b').job('c2', 'b').wait(11_000).findings,
  ).toEqual(findings);
});

it.each([
  [undefined, 'job repeated'],
  ['at-least-once', 'job repeated'],
  ['at-most-once', 'delivery:repeated'],
  ['exactly-once', 'delivery:repeated'],
] as const)('reports a repeat after a lost answer under the promise %s', (promise, finding) => {
  const findingsWith = (safeguards: Safeguards) =>
    new Queue(promise).job('c1', 'a', safeguards, { unanswered: true }).job('c2', 'a', safeguards)
      .findings;
  expect([findingsWith({}), findingsWith(X)]).toEqual([[finding], []]);
});

it.each<[string, (queue: Queue) => Queue, string[]]>([
  [
    'a job that returns in time',
    (queue) => queue.brokenOff().wait(9_000).job('c2', 'a').wait(20_000),
    [],
  ],
  [
    'a job that returns too late',
    (queue) => queue.brokenOff().wait(11_000).job('c2', 'a'),
    ['delivery:overdue'],
  ],
  ['a job that was not awaited', (queue) => queue.brokenOff().wait(9_000), []],
  [
    'a job that a fault kept waiting',
    (queue) =>
      queue
        .brokenOff()
        .during('c2>redis-1', () => queue.wait(9_000))
        .wait(5_000),
    [],
  ],
  [
    'a job that the test made fail',
    (queue) => queue.job('c1', 'a', {}, { rejected: 'failed' }).wait(20_000),
    [],
  ],
  [
    'a job that the server lost',
    (queue) => queue.brokenOff().restartServer().wait(11_000),
    ['limit'],
  ],
  [
    'a repeat after a loss of data',
    (queue) => queue.job('c1', 'a').restartServer().job('c2', 'a'),
    ['limit'],
  ],
  [
    'a job that never begins',
    (queue) => queue.submit('11', '22').job('c1', 'order-11').wait(11_000),
    ['delivery:overdue'],
  ],
  [
    'a backlog that moves',
    (queue) => queue.submit('11', '22').wait(9_000).job('c1', '11').wait(9_000),
    [],
  ],
  ['a repeat with one key', (queue) => queue.job('c1', 'a', X).job('c2', 'a', X), []],
  [
    'a repeat with two keys',
    (queue) => queue.job('c1', 'a', X).job('c2', 'a', Y),
    ['delivery:changing-key'],
  ],
  [
    'two jobs with one key',
    (queue) => queue.job('c1', 'a', X).job('c2', 'b', X),
    ['delivery:shared-key'],
  ],
  [
    'a repeat with a higher token',
    (queue) => queue.job('c1', 'a', { fencing: '1' }).job('c2', 'a', { fencing: '2' }),
    ['delivery:repeated'],
  ],
])('judges %s', (_, play, findings) => {
  expect(play(new Queue('exactly-once')).findings).toEqual(findings);
});

it("names a token that comes again after a restart, and not a leader's own", () => {
  const caveatsOf = (instance: string) => {
    const { run } = new Queue()
      .job('c1', 'a', { fencing: '1' })
      .job('c2', 'a', { fencing: '2' })
      .restartServer()
      .job(instance, 'a', { fencing: '1' });
    return callTokensCheck(run)
      .conclude(0, [])
      .findings.map(({ caveat }) => caveat);
  };
  expect([caveatsOf('c2'), caveatsOf('c1')]).toEqual([['token repeated'], []]);
});

it('names a migration that stays undone, although its promise allows a loss', () => {
  expect(new Queue('at-most-once').brokenOff().wait(11_000).findings).toEqual(['job overdue']);
});
