/**
 * Finds and removes what dead runs have left behind: contenders, temporary folders, containers,
 * networks and volumes.
 */
import { until } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';
import { connectEngine } from './docker/engine.ts';
import { listRuns, removeProject } from './docker/leftovers.ts';
import { removeFolder } from './local/leftovers.ts';
import { type OwnerMark, ownerState, pidOf, readMark } from './owner.ts';
import { endFamily, marksOf } from './process-family.ts';
import { kill, processTable } from './process-table.ts';
import type { Runtime } from './runtime.ts';
import { removeShortPath } from './short-path.ts';
import { listTempFolders } from './temp-folder.ts';

const GONE_LIMIT: Millis = 5_000;

/** A run may have several: contenders, containers, a folder. */
export interface Leftover extends OwnerMark {
  /** Left on purpose, by `up` or `--keep`. Only `down` removes it. */
  readonly kept: boolean;
  readonly remove: () => Promise<void>;
}

/**
 * Whether nobody uses it any more but the user who left it running: its owner has ended, or is the
 * process that `up --on` leaves beside the servers, for their clients and for faults.
 */
export const isLeftToUser = ({ kept, owner }: Leftover): boolean =>
  kept && (ownerState(owner) === 'dead' || hostOf(owner) !== undefined);

/** The process id of an owner that only serves those who use its servers. */
const hostOf = (owner: string): number | undefined => {
  const pid = pidOf(owner);
  const isHost =
    ownerState(owner) === 'alive' &&
    /server-host\/main\.[jt]s/.test(processTable.commands().get(pid) ?? '');
  return isHost ? pid : undefined;
};

/** Ends the process that `up --on` has left beside the servers, if there is one. */
export const endHost = async ({ owner }: Leftover): Promise<void> => {
  const pid = hostOf(owner);
  if (pid === undefined) return;
  kill(pid);
  await until(
    GONE_LIMIT,
    `process ${pid} ending`,
    async () => ownerState(owner) === 'dead' || undefined,
  );
};

/**
 * The last argument of a contender, of a supervisor and of the shell that waits for a program is
 * the mark of its run.
 */
const markOfContender = (command: string): OwnerMark | undefined =>
  readMark(
    /(?:contender\/(?:main|supervisor)\.[jt]s|REDLOCK_CHAOS_START.*exit \$\?) (\S+)\s*$/.exec(
      command,
    )?.[1] ?? '',
  );

const contenders = (): Leftover[] =>
  [...processTable.commands()].flatMap(([pid, command]) => {
    const mark = markOfContender(command);
    const remove = async (): Promise<void> => {
      endFamily({ group: pid });
      await until(
        GONE_LIMIT,
        `the contender with process id ${pid} ending`,
        async () => processTable.startOf(pid) === undefined || undefined,
      );
    };
    return mark ? [{ ...mark, kept: false, remove }] : [];
  });

const folders = (): Leftover[] =>
  listTempFolders().map(({ path, ...found }) => ({
    ...found,
    remove: () => {
      removeShortPath(path);
      return removeFolder(path);
    },
  }));

const inEngine = async (): Promise<Leftover[]> => {
  const docker = await connectEngine();
  return (await listRuns(docker)).map((run) => ({
    ...run,
    remove: () => removeProject(docker, run.project),
  }));
};

/**
 * Includes live runs. In docker mode it also asks the engine.
 * @throws InfrastructureError if the engine does not answer
 */
export const findLeftovers = async (mode: Runtime['mode']): Promise<Leftover[]> => [
  ...contenders(),
  ...folders(),
  ...(mode === 'docker' ? await inEngine() : []),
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
  // A run with a custom lock has a folder for as long as its programs may run, so its owner is
  // among these.
  for (const owner of new Set(dead.map(({ owner }) => owner))) {
    endFamily({ mark: marksOf(owner) }, 0);
  }
  const outcomes = await Promise.allSettled(dead.map(({ remove }) => remove()));
  for (const outcome of outcomes) {
    if (outcome.status === 'rejected') throw outcome.reason;
  }
  return [...new Set(dead.map(({ project }) => project))];
};
