/**
 * Finds the containers, networks and volumes that runs have created in the Docker engine, by their
 * labels, and removes those of one run.
 */
import type Docker from 'dockerode';
import { pause, within } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { call, callUnlessGone } from './call.ts';
import { KEPT_LABEL, OWNER_LABEL, RUN_LABEL } from './labels.ts';

/**
 * The time for a whole removal, which is generous for a busy engine. If the engine does not answer
 * at all, the limit of a single call ends it sooner.
 */
const REMOVAL_LIMIT: Millis = 60_000;
/** Removal is repeated in rounds. We give up after this many if the engine refuses a removal. */
const MOST_ROUNDS_IF_REFUSED = 5;
/**
 * Without a refusal we wait much longer, since another process may be removing the same resources.
 */
const MOST_ROUNDS = 90;
const BETWEEN_ROUNDS: Millis = 200;

interface EngineResource {
  /** Such as `the container redis-1`, for messages. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly remove: () => Promise<void>;
}

const listContainers = async (docker: Docker, label: string): Promise<EngineResource[]> => {
  const found = await call('listing containers', (abortSignal) =>
    docker.listContainers({ all: true, filters: { label: [label] }, abortSignal }),
  );
  return found.map(({ Id, Names, Labels, State }): EngineResource => {
    const container = docker.getContainer(Id);
    const name = `the container ${Names[0]?.slice(1) ?? Id.slice(0, 12)}`;
    const remove = async (): Promise<void> => {
      // Not every engine removes a paused container by force.
      if (State === 'paused') {
        await callUnlessGone(`thawing ${name}`, (abortSignal) =>
          container.unpause({ abortSignal }),
        ).catch(() => {});
      }
      // `v` also removes its volumes. The public Redis image declares one, which would be left
      // behind.
      await callUnlessGone(`removing ${name}`, (abortSignal) =>
        container.remove({ force: true, v: true, abortSignal }),
      );
    };
    return { name, labels: Labels, remove };
  });
};

const listNetworks = async (docker: Docker, label: string): Promise<EngineResource[]> => {
  const found = await call('listing networks', (abortSignal) =>
    docker.listNetworks({ filters: { label: [label] }, abortSignal }),
  );
  return found.map(({ Id, Name, Labels }): EngineResource => {
    const name = `the network ${Name}`;
    const remove = (): Promise<void> =>
      callUnlessGone(`removing ${name}`, (abortSignal) =>
        docker.getNetwork(Id).remove({ abortSignal }),
      );
    return { name, labels: Labels ?? {}, remove };
  });
};

const listVolumes = async (docker: Docker, label: string): Promise<EngineResource[]> => {
  const { Volumes } = await call('listing volumes', (abortSignal) =>
    docker.listVolumes({ filters: { label: [label] }, abortSignal }),
  );
  return (Volumes ?? []).map(({ Name, Labels }): EngineResource => {
    const name = `the volume ${Name}`;
    const remove = (): Promise<void> =>
      callUnlessGone(`removing ${name}`, (abortSignal) =>
        docker.getVolume(Name).remove({ abortSignal }),
      );
    return { name, labels: Labels, remove };
  });
};

/** The functions that list each kind of resource, in the order in which they must be removed. */
const LISTERS = [listContainers, listNetworks, listVolumes];

export interface EngineRun {
  readonly project: string;
  readonly owner: string;
  readonly kept: boolean;
}

/** Lists all runs with resources in the engine, including those whose process has ended. */
export const listRuns = async (docker: Docker): Promise<EngineRun[]> => {
  const resources = (await Promise.all(LISTERS.map((list) => list(docker, RUN_LABEL)))).flat();
  const runs = resources.map(({ labels }): [string, EngineRun] => {
    const project = labels[RUN_LABEL] ?? '';
    return [
      project,
      { project, owner: labels[OWNER_LABEL] ?? '', kept: labels[KEPT_LABEL] === 'true' },
    ];
  });
  return [...new Map(runs).values()]; // one entry for each run
};

/** Removes everything that is listed now. One failure does not stop the others. */
const removeOnce = async (
  list: (docker: Docker, label: string) => Promise<EngineResource[]>,
  docker: Docker,
  project: string,
): Promise<RemovalRound> => {
  const resources = await list(docker, `${RUN_LABEL}=${project}`);
  const outcomes = await Promise.allSettled(resources.map(({ remove }) => remove()));
  return {
    found: resources.map(({ name }) => name),
    failures: outcomes.flatMap((outcome) =>
      outcome.status === 'rejected' ? [outcome.reason] : [],
    ),
  };
};

interface RemovalRound {
  readonly found: readonly string[];
  readonly failures: readonly unknown[];
}

/**
 * Repeats until nothing is left: a container that was being created may appear after the first
 * round.
 */
const removeEverything = async (docker: Docker, project: string): Promise<void> => {
  for (let round = 1; ; round += 1) {
    const results: RemovalRound[] = [];
    for (const list of LISTERS) results.push(await removeOnce(list, docker, project));
    const found = results.flatMap((result) => result.found);
    if (found.length === 0) return;
    const [cause] = results.flatMap(({ failures }) => failures);
    if (round === MOST_ROUNDS || (cause !== undefined && round >= MOST_ROUNDS_IF_REFUSED)) {
      throw new InfrastructureError(
        cause instanceof Error ? `${found.join(', ')} (${cause.message})` : found.join(', '),
        { cause },
      );
    }
    // There is no pause after a first round without failures, since the second usually only
    // confirms that nothing is left.
    if (round > 1 || cause !== undefined) await pause(BETWEEN_ROUNDS);
  }
};

/** @throws InfrastructureError with the names of what is left, and the command that removes it */
export const removeProject = async (docker: Docker, project: string): Promise<void> => {
  try {
    await within(REMOVAL_LIMIT, `removing ${project}`, removeEverything(docker, project));
  } catch (cause) {
    throw new InfrastructureError(
      `not everything of ${project} could be removed: ${messageOf(cause)}`,
      {
        hint: `Remove the rest with: docker rm -fv $(docker ps -aq --filter label=${RUN_LABEL}=${project}); docker network prune -f --filter label=${RUN_LABEL}=${project}; docker volume prune -af --filter label=${RUN_LABEL}=${project}`,
        cause,
      },
    );
  }
};
