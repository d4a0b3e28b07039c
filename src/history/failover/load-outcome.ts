/** Decides whether a request of the stream has worked after a fault. */

import type { EventOf } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';
import { hasSucceeded } from '../call-queries.ts';
import type { Exchange } from '../traffic.ts';
import { wasServed } from './commands.ts';
import type { Calm } from './routine.ts';

/** What this function needs of a `FailoverRecord`. */
interface Watched {
  readonly calm: Pick<Calm, 'loads'>;
  commandsOf(instance: string, from: Nanos, to: Nanos): Exchange[];
}

/**
 * A refusal such as 409 may be the right answer, or may stand for an error of the server. It is
 * right if it also came without the fault and the server played the same part then. A new refusal
 * is right if the server has answered the request with data, as when the stock has run out.
 */
export const hasLoadWorked = (load: EventOf<'load'>, record: Watched): boolean => {
  if (load.outcome !== 'refused') return load.outcome === 'accepted';
  const servedIn = ({ instance, from, at }: EventOf<'load'>): Exchange[] =>
    record.commandsOf(instance, from, at).filter(wasServed);
  const served = servedIn(load);
  const isUsual = record.calm.loads
    .filter(({ request, reply }) => request === load.request && reply === load.reply)
    .some((usual) => served.length > 0 || servedIn(usual).length === 0);
  const wasLockedOut = served.some(({ traits, reply }) => traits.takesLock && reply?.refused);
  return isUsual || (served.some(hasSucceeded) && !wasLockedOut);
};
