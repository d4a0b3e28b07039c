/** Gathers from a history what decides whether a client's settings fit the project. */

import type { FailoverRecord } from '../../history/failover/failover-record.ts';
import { clientsOfLayer, queuesOn } from '../../model/clients/layers.ts';
import type { ClientClue } from '../../model/stored/conversation.ts';
import { cluesIn } from './connection-clues.ts';
import type { ProjectEvidence } from './fit-remedy.ts';
import { clientIdOf } from './recognise-client.ts';
import type { Neighbours } from './url-places.ts';

/** node-redis 4 names the version of its inner package, which is 1. */
const releaseOf = (library: string, version: string): string =>
  library === 'node-redis' && version.startsWith('1.') ? '4' : version;

const announcedIn = (clues: Iterable<ClientClue>): ProjectEvidence['announced'] =>
  Object.fromEntries(
    [...clues].flatMap(({ library = '', version }) => {
      const id = clientIdOf(library);
      return id && version ? [[id, releaseOf(id, version)]] : [];
    }),
  );

/** The roles of an application share their variables, so the connections of all of them count. */
const neighboursIn = ({ dependencies, traffic }: FailoverRecord): Neighbours => {
  const commands = traffic.all;
  const clues = cluesIn(commands);
  const librariesOn = (connection: number) => {
    const layer = clues.get(connection)?.layer;
    return layer ? clientsOfLayer(layer) : [];
  };
  // Of the clients of Redis, only redis-py has settings in the form of a URL.
  const queues = queuesOn('redis-py');
  return {
    libraries: [
      ...[...dependencies.values()].flatMap(({ clients }) => clients.map(({ name }) => name)),
      ...[...clues.keys()].flatMap(librariesOn),
    ],
    hasListener: commands.some(
      ({ listens, connection }) =>
        listens && !librariesOn(connection).some((library) => queues.includes(library)),
    ),
  };
};

/** @param clues those of the instance's own connections */
export const projectEvidenceOf = (
  record: FailoverRecord,
  instance: string,
  clues: Iterable<ClientClue>,
): ProjectEvidence => ({
  project: record.dependencies.get(instance)?.project,
  announced: announcedIn(clues),
  neighbours: neighboursIn(record),
});
