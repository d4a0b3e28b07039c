import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';

const NODES = ['redis-1', 'redis-2', 'redis-3', 'redis-4', 'redis-5'];
const OF_REDLOCK_5 = 'script 96da70';

type Options = ConstructorParameters<typeof HistoryBuilder>[0];

/** @param reached how many of the five nodes get the script */
const countIn = async (options: Options, shape: string, reached: number) => {
  const history = new HistoryBuilder({ nodes: NODES, ...options });
  for (const [id, node] of NODES.slice(0, reached).entries()) {
    const query = { topic: 'lock', text: shape, shape, keys: [] } as const;
    const traits = { use: 'unknown', verb: 'script' } as const;
    history.line('tap', { type: 'request', by: 'c1', node, connection: id, id, traits, ...query });
  }
  return (await checkHistory(bytesOf(history.finish(), '\n'))).redlockNodes;
};

const SERVICE = { topology: 'independent', work: true, witness: 'log' } as const;

it.each<[string, Options, string, number, number | undefined]>([
  ['a primary and its promoted replica as one', { topology: 'managed' }, OF_REDLOCK_5, 2, 1],
  ['nothing for another lock', { topology: 'managed' }, 'script abcdef', 1, undefined],
  ['the nodes that a service uses', SERVICE, OF_REDLOCK_5, 2, 2],
  ['the nodes of any directed lock', { nodes: NODES.slice(0, 2) }, 'SET NX', 1, 2],
])('counts %s', async (_, options, shape, reached, expected) => {
  expect(await countIn(options, shape, reached)).toBe(expected);
});
