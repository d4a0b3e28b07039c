/**
 * Says which client library a connection belongs to. The name that it sends to the server counts
 * first. The project's dependencies fill the gaps. A job queue is named only for a connection that
 * has used its keys, since the application may also use the queue's driver directly.
 */

import { CLIENTS, type ClientId } from '../../model/clients/clients.ts';
import {
  type ClientClue,
  type DependenciesLine,
  JDBC_DRIVER,
  type RecognisedClient,
} from '../../model/recovery-advice.ts';

type Dependencies = DependenciesLine['clients'];

export interface Candidate extends RecognisedClient {
  /** Undefined for a client that the benchmark lacks. */
  readonly id: ClientId | undefined;
}

/** The driver on which the benchmark runs each queue. Its lines fit no other. */
const DRIVERS = { bullmq: 'ioredis', celery: 'redis-py' } as const;

const candidate = (library: string, evidence: string, isCertain: boolean): Candidate => {
  const id = (Object.keys(CLIENTS) as ClientId[]).find((known) => known === library.toLowerCase());
  return {
    id,
    name: id ? CLIENTS[id].title : library,
    evidence,
    ...(!isCertain && { isUncertain: true }),
  };
};

const queueOf = (
  { queue, library }: ClientClue,
  dependencies: Dependencies,
): Candidate | undefined => {
  if (!queue || (library !== undefined && library !== DRIVERS[queue])) return undefined;
  const listed = dependencies.find(({ name }) => name === queue);
  // Bull, the predecessor of BullMQ, names its keys alike.
  const mayBeBull = dependencies.some(({ name }) => name === 'bull');
  if (mayBeBull && !listed) return undefined;
  const keys = 'the connection uses keys like those of this queue';
  return listed
    ? candidate(
        queue,
        `it is a dependency in ${listed.file}, and the connection uses its keys`,
        !mayBeBull,
      )
    : candidate(queue, keys, false);
};

const poolOf = (dependencies: Dependencies): Candidate => {
  const evidence = `the connection calls itself "${JDBC_DRIVER}"`;
  const listed = dependencies.find(({ name }) => name === 'hikaricp');
  if (listed)
    return candidate(
      'hikaricp',
      `${evidence}, and ${listed.file} has this pool among its dependencies`,
      dependencies.length === 1,
    );
  return dependencies.length > 0
    ? candidate(JDBC_DRIVER, evidence, true)
    : candidate('hikaricp', evidence, false);
};

/**
 * @param clue all that the connection's queries have revealed
 * @param dependencies those for this kind of server
 * @returns several if the evidence fits each of them
 */
export const recogniseClient = (clue: ClientClue, dependencies: Dependencies): Candidate[] => {
  const { library, version } = clue;
  const queue = queueOf(clue, dependencies);
  if (queue && !queue.isUncertain) return [queue];
  const queues = queue ? [queue] : [];
  if (library === JDBC_DRIVER) return [poolOf(dependencies)];
  if (library !== undefined) {
    const nameWithVersion = version === undefined ? library : `${library} ${version}`;
    return [
      ...queues,
      candidate(library, `the connection calls itself "${nameWithVersion}"`, !queue),
    ];
  }
  const drivers = dependencies.filter(({ name }) => !Object.hasOwn(DRIVERS, name));
  const isOnlyOne = drivers.length === 1 && !queue;
  return [
    ...queues,
    ...drivers
      .map(({ name, file }) => candidate(name, `it is a dependency in ${file}`, isOnlyOne))
      .filter(({ id }) => id !== undefined),
  ];
};
