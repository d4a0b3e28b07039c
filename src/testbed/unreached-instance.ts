/**
 * Checks that signals reach an instance of the user's program. With a command such as `docker run`,
 * a daemon starts the real program, and our signals reach only the client. Every pause and kill
 * would then test nothing, so such a program is refused. `checkNoContainer` recognises a
 * container's client at the instance's first query. `checkDeath` catches any other daemon at the
 * first kill.
 */

import { pause, until } from '../model/deadline.ts';
import { BypassError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import { connectionsOfGroups } from '../servers/runtime/connections.ts';
import { kill, processTable } from '../servers/runtime/process-table.ts';

/**
 * The limit is a count and not a time, so that no program is blamed when the whole machine stalls.
 */
const MAX_CHECKS = 500;
const CHECK_INTERVAL: Millis = 10;

export const START_DIRECTLY =
  'Name a command that starts the program itself. To test your containers, name no command, and use --stack compose.yaml.';

const CONTAINER_CLIENT = /^\S*\b(?:docker|podman|nerdctl)(?:-compose)? .*\b(?:run|up|start|exec)\b/;
/** The client passes SIGTERM on to its container, which gets this long to end. */
const CONTAINER_END_LIMIT: Millis = 5_000;

interface Instances {
  /** The process group of each instance. */
  readonly groups: ReadonlyMap<string, number>;
  stop(instance: string): void;
}

const containerClientsIn = (groups: readonly number[]): number[] => {
  const commands = processTable.commands();
  return processTable
    .relations()
    .filter(
      ({ pid, group }) => groups.includes(group) && CONTAINER_CLIENT.test(commands.get(pid) ?? ''),
    )
    .map(({ pid }) => pid);
};

/**
 * Call this when an instance has sent a query. If none of its processes has a connection, and one
 * of them runs a container, that container has sent the query. The containers of all instances are
 * then asked to end, which a kill of their clients would not achieve.
 * @throws BypassError
 */
export const checkNoContainer = async (instance: string, instances: Instances): Promise<void> => {
  const group = instances.groups.get(instance);
  if (group === undefined) return;
  const connections = (await connectionsOfGroups([group]))?.get(group);
  if (connections?.size !== 0 || containerClientsIn([group]).length === 0) return;
  const clients = containerClientsIn([...instances.groups.values()]);
  // Pausing the instances keeps them from being restarted when their clients end. It stops the
  // clients too, so those need SIGCONT to handle their SIGTERM.
  for (const name of instances.groups.keys()) instances.stop(name);
  const haveEndedNow = async (): Promise<true | undefined> => {
    const running = clients.filter((pid) => processTable.startOf(pid) !== undefined);
    for (const pid of running) kill(pid, 'SIGCONT');
    return running.length === 0 || undefined;
  };
  for (const pid of clients) kill(pid, 'SIGTERM');
  const haveEnded = await until(CONTAINER_END_LIMIT, 'the containers', haveEndedNow).catch(
    () => false,
  );
  throw new BypassError(
    `${instance} starts a container, which is a child of the Docker daemon, so no pause or kill would reach it`,
    { hint: `${haveEnded ? '' : 'End the containers that still run. '}${START_DIRECTLY}` },
  );
};

/**
 * Waits until the connections of a killed instance have closed, as they do if the kill has reached
 * the program.
 * @throws BypassError if one stays open
 */
export const checkDeath = async (
  instance: string,
  isConnected: () => Promise<boolean>,
): Promise<void> => {
  for (let check = 0; check < MAX_CHECKS; check += 1) {
    if (!(await isConnected())) return;
    await pause(CHECK_INTERVAL);
  }
  throw new BypassError(
    `${instance} was killed, but its connections stayed open: a daemon runs the program, as with \`docker run\`, so no pause or kill reaches it`,
    { hint: `End the instances that still run. ${START_DIRECTLY}` },
  );
};
