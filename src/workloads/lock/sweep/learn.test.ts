import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import type { LockPhase } from '../../../model/trial.ts';
import { learnFrom } from './learn.ts';

/**
 * The reply to a query with a `+` is deferred. A `?` marks a script that the server does not know.
 */
const learn = async (phase: LockPhase, conversation: string) => {
  const history = new HistoryBuilder();
  const mark = (what: 'entered-phase' | 'left-phase') =>
    history.line('nemesis', { type: 'milestone', step: phase, what, detail: '' });
  const from = { by: 'c1', node: 'redis-1', connection: 1 };
  mark('entered-phase');
  for (const [index, word] of conversation.split(' ').entries()) {
    const id = index + 1;
    const shape = word.replace(/^[+?]/, '');
    history.line('tap', {
      type: 'request',
      ...from,
      id,
      topic: 'lock',
      text: shape,
      shape,
      keys: [],
    });
    const reply = word.startsWith('+')
      ? ({ deferred: true } as const)
      : word !== shape && ({ errorKind: 'unknown-script' } as const);
    history.line('tap', { type: 'reply', ...from, request: id, text: 'OK', ...reply });
  }
  mark('left-phase');
  const { queries, leftOut } = await learnFrom(
    bytesOf(history.finish()),
    [{ name: phase, trial: { phase } }],
    1_000,
  );
  return { shapes: queries.map(({ shape }) => shape).join(' '), leftOut };
};

it("does not let a queue's transaction crowd out its renewal", async () => {
  const learned = await learn(
    'working',
    'MULTI +LREM +SREM +HDEL +PUBLISH EXEC BRPOPLPUSH HGET PEXPIRE SREM',
  );
  expect(learned).toEqual({ shapes: 'LREM EXEC BRPOPLPUSH HGET PEXPIRE SREM', leftOut: 0 });
});

it('keeps each statement of a transaction on PostgreSQL', async () => {
  expect((await learn('working', 'BEGIN +DELETE +INSERT COMMIT')).shapes).toBe(
    'BEGIN DELETE INSERT COMMIT',
  );
});

it('keeps each query of a phase in which traps count them', async () => {
  expect((await learn('acquiring', 'MULTI +SETNX +PEXPIRE EXEC')).shapes).toBe(
    'MULTI SETNX PEXPIRE EXEC',
  );
});

it('counts the queries beyond the limit of a phase', async () => {
  expect(await learn('working', 'A B C D E F G H I J A J')).toEqual({
    shapes: 'A B C D E F G H',
    leftOut: 2,
  });
});

it('keeps the last queries of a start, and counts the earlier ones', async () => {
  expect(await learn('starting', 'A B C D E F G H I J')).toEqual({
    shapes: 'C D E F G H I J',
    leftOut: 2,
  });
});

it('plans no fault for the loading of a script, which a warm-up will have done', async () => {
  expect((await learn('working', 'SET ?EVALSHA LOAD EVALSHA DEL')).shapes).toBe('SET EVALSHA DEL');
});
