/**
 * Issues fencing tokens from a counter that each of Redlock's nodes stores. A token counts only once
 * a majority has stored it, and any two majorities share a node, so each token is higher than all
 * earlier ones. That holds for as long as no node forgets its counter.
 */

import type { RedisNode } from './redis-node.ts';

export const counterOf = (key: string): string => `${key}:fence`;

/** A node accepts each number only once, so two holders cannot both get a majority for it. */
const RAISE = `if tonumber(redis.call('get', KEYS[1]) or 0) >= tonumber(ARGV[1]) then return 0 end
redis.call('set', KEYS[1], ARGV[1])
return 1`;

/** @returns undefined if fewer than `quorum` nodes have stored the token */
export const nextToken = async (
  nodes: readonly RedisNode[],
  key: string,
  quorum: number,
): Promise<string | undefined> => {
  const counter = counterOf(key);
  const counts = await Promise.all(nodes.map((node) => node.count(counter)));
  const token = Math.max(...counts) + 1;
  const answers = await Promise.all(nodes.map((node) => node.run(RAISE, counter, [token])));
  return answers.filter(({ said }) => said === '1').length >= quorum ? String(token) : undefined;
};
