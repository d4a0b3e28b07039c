import { expect, it } from 'vitest';
import { classifyCommand } from '../../history/queries/classify-command.ts';
import { RunState } from '../../history/run-state.ts';
import { PROXY } from '../../model/conversation.ts';
import type { ConversationLine } from '../../model/stored/conversation.ts';
import type { Shard } from '../../servers/cluster.ts';
import { ShardChoice } from './shard-choice.ts';

const SHARDS = ['a', 'b', 'c'].map((name) => ({ nodes: [name] }) as unknown as Shard);
const [FIRST, SECOND, THIRD] = SHARDS;

const open = () => {
  const run = new RunState();
  let seq = 0;
  const write = (line: ConversationLine): void => {
    seq += 1;
    run.observe({ writer: PROXY, incarnation: 1, seq, at: seq, ...line }, seq);
  };
  for (const node of ['a', 'b', 'c']) write({ type: 'watch', node, state: 'on' });
  const ask = (node: string, shape: string, { key = '', error = '' } = {}): void => {
    const id = seq;
    const name = { by: 'c1', node, connection: 1 };
    write({
      type: 'request',
      ...name,
      id,
      topic: 'lock',
      text: shape,
      shape,
      traits: classifyCommand(shape),
    });
    if (key) write({ type: 'change', node, key, what: 'created', by: 'c1', request: id });
    if (error) write({ type: 'reply', ...name, request: id, text: error, error: true });
  };
  return { choice: new ShardChoice(SHARDS, run), ask };
};

it('numbers only the shards that have served keys, with the busiest first', () => {
  const { choice, ask } = open();
  for (const shape of ['CLUSTER SLOTS', 'PING', 'PUBLISH']) ask('a', shape);
  ask('a', 'GET', { error: 'MOVED' });
  for (const node of ['b', 'c', 'c']) ask(node, 'GET');
  const numbered = () => [1, 2, 3].map((number) => choice.turnTo(number) && choice.current);
  expect(numbered()).toEqual([THIRD, SECOND, false]);
  for (const node of ['a', 'b', 'b']) ask(node, 'GET');
  expect(numbered()).toEqual([THIRD, SECOND, false]);
});

it('numbers a shard with only a subscription after those with keys', () => {
  const { choice, ask } = open();
  ask('a', 'SUBSCRIBE');
  ask('b', 'GET');
  const numbered = [1, 2, 3].map((number) => choice.turnTo(number) && choice.current);
  expect(numbered).toEqual([SECOND, FIRST, false]);
});

it("prefers the holder's lock to its newer keys", () => {
  const { choice, ask } = open();
  ask('c', 'SET NX', { key: 'order:7' });
  ask('b', 'SET NX', { key: 'order:17' });
  ask('a', 'SET', { key: 'cache' });
  choice.followHolder('c1', '7');
  expect(choice.current).toBe(THIRD);
  choice.followHolder('c1');
  expect(choice.current).toBe(SECOND);
});

it('awaits the promotion where the fault was, even after the holder has changed', () => {
  const { choice, ask } = open();
  ask('b', 'SET NX', { key: 'order:7' });
  choice.followFault(['a']);
  expect(choice.current).toBe(FIRST);
  choice.followHolder('c1');
  expect([choice.current, choice.lastHit]).toEqual([SECOND, FIRST]);
});
