/**
 * Finds and removes the leftovers of runs: contenders, temporary folders, and Docker's containers,
 * networks and volumes. The command line, name or labels of each tell its run and its owner. A
 * leftover is removed only if its owner is certainly dead.
 */
import { until } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';
import { connectEngine } from './docker/engine.ts';
import { listRuns, removeProject } from './docker/leftovers.ts';
import { removeFolder } from './local/leftovers.ts';
import { type OwnerMark, ownerState, pidOf, readMark } from './owner.ts';
import { endFamily, markPrefixOf } from './process-family.ts';
import { kill, processTable } from './process-table.ts';
import type { Runtime } from './runtime.ts';
import { removeShortPath } from './short-path.ts';
import { listTempFolders } from './temp-folder.ts';

const GONE_LIMIT: Millis = 5_000;

/**
 * One thing that a run has created. A run may have several: contenders, containers and a folder.
 */
export interface Leftover extends OwnerMark {
  readonly kept: boolean;
  readonly remove: () => Promise<void>;
}

/**
 * Whether the leftover belongs to a kept run whose command has finished. Its owner is then dead, or
 * is the *server host*: the background process that `up --on` leaves running to serve clients and
 * to inject faults.
 */
export const isLeftToUser = ({ kept, owner }: Leftover): boolean =>
  kept && (ownerState(owner) === 'dead' || serverHostPidOf(owner) !== undefined);

const serverHostPidOf = (owner: string): number | undefined => {
  const pid = pidOf(owner);
  const isHost =
    ownerState(owner) === 'alive' &&
    /server-host\/main\.[jt]s/.test(processTable.commands().get(pid) ?? '');
  return isHost ? pid : undefined;
};

export const endServerHost = async ({ owner }: Leftover): Promise<void> => {
  const pid = serverHostPidOf(owner);
  if (pid === undefined) return;
  kill(pid);
  await until(
    GONE_LIMIT,
    `process ${pid} ending`,
    async () => ownerState(owner) === 'dead' || undefined,
  );
};

/**
 * Reads the owner mark from a command line. Three kinds of process have one as their last argument:
 * - a contender (`contender/main.js`)
 * - the supervisor of a user's program (`contender/supervisor.js`)
 * - the shell around a user's program, whose script uses REDLOCK_CHAOS_START and ends in `exit $?`
 */
const markOfContender = (command: string): OwnerMark | undefined =>
  readMark(
    /(?:contender\/(?:main|supervisor)\.[jt]s|REDLOCK_CHAOS_START.*exit \$\?) (\S+)\s*$/.exec(
      command,
    )?.[1] ?? '',
  );

const contenderLeftovers = (): Leftover[] =>
  [...processTable.commands()].flatMap(([pid, command]) => {
    const mark = markOfContender(command);
    const remove = async (): Promise<void> => {
      endFamily({ group: pid });
      // A process that has ended has no start time.
      await until(
        GONE_LIMIT,
        `the instance with process id ${pid} ending`,
        async () => processTable.startOf(pid) === undefined || undefined,
      );
    };
    return mark ? [{ ...mark, kept: false, remove }] : [];
  });

const folderLeftovers = (): Leftover[] =>
  listTempFolders().map(({ path, ...found }) => ({
    ...found,
    remove: () => {
      removeShortPath(path);
      return removeFolder(path);
    },
  }));

const engineLeftovers = async (): Promise<Leftover[]> => {
  const docker = await connectEngine();
  return (await listRuns(docker)).map((run) => ({
    ...run,
    remove: () => removeProject(docker, run.project),
  }));
};

/**
 * Lists what all runs have created, including live ones. In docker mode it also asks the engine.
 * @throws InfrastructureError if the engine does not answer
 */
export const findLeftovers = async (mode: Runtime['mode']): Promise<Leftover[]> => [
  ...contenderLeftovers(),
  ...folderLeftovers(),
  ...(mode === 'docker' ? await engineLeftovers() : []),
];

/**
 * Removes the leftovers of dead runs. Clusters that were left on purpose stay, and so does
 * everything that may belong to a live run.
 * @returns the names of these runs.
 * @throws InfrastructureError for the first failure; the rest has been removed
 */
export const cleanUp = async (mode: Runtime['mode']): Promise<string[]> => {
  const dead = (await findLeftovers(mode)).filter(
    ({ kept, owner }) => !kept && ownerState(owner) === 'dead',
  );
  // A dead run's programs may be older than this process, so the search goes back to the boot.
  const bootTime = 0;
  // First kill the user's programs that these owners started. No owner is missed, because a run
  // keeps its folder for as long as its programs may run.
  for (const owner of new Set(dead.map(({ owner }) => owner))) {
    endFamily({ mark: markPrefixOf(owner) }, bootTime);
  }
  const outcomes = await Promise.allSettled(dead.map(({ remove }) => remove()));
  for (const outcome of outcomes) {
    if (outcome.status === 'rejected') throw outcome.reason;
  }
  return [...new Set(dead.map(({ project }) => project))];
};
