/**
 * Chooses the variables whose URL can take a client's parameters. Those reach everything that reads
 * the variable. Celery's broker raises a TypeError for those of redis-py, a timeout makes a worker of
 * Dramatiq lose messages, and it ends a quiet subscription or a blocking read.
 */

import { CLIENTS, type ClientId } from '../../model/clients/clients.ts';
import { queuesOn } from '../../model/clients/layers.ts';
import type { ProjectTraits } from '../../model/stored/recovery-lines.ts';

/** What the test knows of the other users of the server, in all instances. */
export interface Neighbours {
  /** The libraries that the project depends on, or whose keys a connection has used. */
  readonly libraries: readonly string[];
  /** A connection that belongs to no queue has subscribed, or has sent a blocking read. */
  readonly hasListener: boolean;
}

const OF_BROKER = /CELERY|BROKER/i;
const OF_ANY_QUEUE = /CELERY|BROKER|DRAMATIQ|QUEUE|RESULT_BACKEND|(^|_)RQ_/i;

/**
 * @returns undefined if every URL may be shared with something that the parameters would harm. An
 *   empty list only means that no variable of the test has a URL.
 */
export const urlPlacesOf = (
  client: ClientId,
  project: ProjectTraits | undefined,
  { libraries, hasListener }: Neighbours,
): string[] | undefined => {
  const names = (project?.urlVariables ?? []).flatMap(({ name, product }) =>
    product === CLIENTS[client].product ? name : [],
  );
  if (CLIENTS[client].product !== 'redis') return names;
  if (hasListener) return undefined;
  const hasQueue =
    queuesOn(client).some((queue) => libraries.includes(queue) || project?.versions[queue]) ||
    names.some((name) => OF_BROKER.test(name));
  if (!hasQueue) return names;
  // Unless the queue has a variable of its own, it may read any of them.
  const others = names.filter((name) => !OF_ANY_QUEUE.test(name));
  return others.length > 0 && others.length < names.length ? others : undefined;
};
