/** Gives traits to a query for which the proxy has recorded none, such as one to etcd or ZooKeeper. */

import type { EventOf } from '../../model/event.ts';
import type { QueryTraits } from '../../model/stored/query-traits.ts';
import { basicUseOf, classifyCommand } from './classify-command.ts';

/** The shapes of settings, of DDL, and of the steps of a protocol. */
const SETUP =
  /^(?:connect|disconnect|prepare|cancel|SET|SHOW|CREATE|ALTER|DROP|PREPARE|DEALLOCATE)\b/;

const classifyOther = ({ shape, topic, commits }: EventOf<'request'>): QueryTraits => {
  const traits = { ...classifyCommand(shape), use: basicUseOf(shape) };
  if (commits) return { ...traits, use: 'commit' };
  const isChatter = topic === 'heartbeat' || (topic === 'other' && SETUP.test(shape));
  if (isChatter) return { ...traits, use: 'chatter' };
  // A query with a topic of its own, such as `lock`, is no chatter, whatever its command.
  return traits.use === 'chatter' && topic !== 'other' ? { ...traits, use: 'unknown' } : traits;
};

/** Returns a function that gives the traits of any query, and classifies each shape only once. */
export const createTraitsReader = (): ((line: EventOf<'request'>) => QueryTraits) => {
  const cache = new Map<string, QueryTraits>();
  return (line) => {
    if (line.traits) return line.traits;
    const key = `${line.topic} ${line.commits} ${line.shape}`;
    const traits = cache.get(key) ?? classifyOther(line);
    cache.set(key, traits);
    return traits;
  };
};
