/** Finds containers, networks and volumes of runs by their labels, and removes those of one run. */
import type Docker from 'dockerode';
import { pause, within } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { call, callUnlessGone } from './call.ts';
import { KEPT_LABEL, OWNER_LABEL, RUN_LABEL } from './labels.ts';

/** For a busy engine. If it does not answer at all, each call has its own limit. */
const LIMIT: Millis = 60_000;
/**
 * Rounds before we give up: if the engine refuses a removal, and if another process is removing the
 * same things.
 */
const REFUSED_ROUNDS = 5;
const ROUNDS = 90;
const BETWEEN_ROUNDS: Millis = 200;

interface EngineResource {
  /** In words, for messages. */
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
      // v: the public Redis image declares a volume, which would be left behind.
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

/** In the order of removal. */
const LISTS = [listContainers, listNetworks, listVolumes];

/** A run that has something in the engine. */
export interface EngineRun {
  readonly project: string;
  /** See `owner.ts`. */
  readonly owner: string;
  readonly kept: boolean;
}

/** Includes runs whose process has ended. */
export const listRuns = async (docker: Docker): Promise<EngineRun[]> => {
  const things = (await Promise.all(LISTS.map((list) => list(docker, RUN_LABEL)))).flat();
  const runs = things.map(({ labels }): [string, EngineRun] => {
    const project = labels[RUN_LABEL] ?? '';
    return [
      project,
      { project, owner: labels[OWNER_LABEL] ?? '', kept: labels[KEPT_LABEL] === 'true' },
    ];
  });
  return [...new Map(runs).values()];
};

/** Removes everything that is listed now. One failure does not stop the others. */
const removeOnce = async (
  list: (docker: Docker, label: string) => Promise<EngineResource[]>,
  docker: Docker,
  project: string,
): Promise<RemovalRound> => {
  const things = await list(docker, `${RUN_LABEL}=${project}`);
  const outcomes = await Promise.allSettled(things.map(({ remove }) => remove()));
  return {
    found: things.map(({ name }) => name),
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
    const looks: RemovalRound[] = [];
    for (const list of LISTS) looks.push(await removeOnce(list, docker, project));
    const found = looks.flatMap((look) => look.found);
    if (found.length === 0) return;
    const [cause] = looks.flatMap(({ failures }) => failures);
    if (round === ROUNDS || (cause !== undefined && round >= REFUSED_ROUNDS)) {
      throw new InfrastructureError(
        cause instanceof Error ? `${found.join(', ')} (${cause.message})` : found.join(', '),
        { cause },
      );
    }
    if (round > 1 || cause !== undefined) await pause(BETWEEN_ROUNDS);
  }
};

/** @throws InfrastructureError with the names of what is left, and the command that removes it */
export const removeProject = async (docker: Docker, project: string): Promise<void> => {
  try {
    await within(LIMIT, `removing ${project}`, removeEverything(docker, project));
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
