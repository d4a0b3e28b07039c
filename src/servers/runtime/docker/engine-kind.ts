/**
 * Handles the differences between container engines that matter to a run. Docker, Docker Desktop,
 * rootless Docker and Podman all serve the same API, and are told apart by their answer to
 * `version`.
 */
import type Docker from 'dockerode';
import { UsageError } from '../../../model/errors.ts';
import { call } from './call.ts';

interface EngineVersion {
  readonly Version: string;
  readonly Platform?: { readonly Name: string };
  readonly Components?: readonly { readonly Name: string }[];
}

const askVersion = (docker: Docker): Promise<EngineVersion> =>
  call('asking for its version', () => docker.version() as Promise<EngineVersion>);

const hasComponent = ({ Components = [] }: EngineVersion, part: string): boolean =>
  Components.some(({ Name }) => Name.startsWith(part));

const namesDesktop = ({ Platform }: EngineVersion): boolean => /Desktop/.test(Platform?.Name ?? '');

export const isDesktop = async (docker: Docker): Promise<boolean> =>
  namesDesktop(await askVersion(docker));

/**
 * Returns a warning if the closed network of a stack may have a way to this machine. Podman ignores
 * the option that leaves its bridge without an address:
 * https://github.com/containers/podman/blob/main/pkg/api/handlers/compat/networks.go
 */
export const leakyNetworkWarning = async (docker: Docker): Promise<string | undefined> =>
  hasComponent(await askVersion(docker), 'Podman')
    ? 'On Podman, the copy of your services may be able to reach the ports of this machine, such as that of your own database. Check that none of their settings points there.'
    : undefined;

/**
 * The argument for the engine's `top` call that lists the id and state of each process. Podman has
 * its own names for the columns, and would run options of `ps` as a command inside the container.
 */
export const psColumns = async (docker: Docker): Promise<string> =>
  hasComponent(await askVersion(docker), 'Podman') ? 'pid,state' : '-o pid,stat';

/**
 * Checks that the engine counts how often it throttled a container's CPU. Without that count, a run
 * cannot prove that the fault `throttle` took effect.
 * @throws UsageError on Podman, which does not
 */
export const checkThrottleCounters = async (docker: Docker): Promise<void> => {
  const version = await askVersion(docker);
  if (!hasComponent(version, 'Podman')) return;
  throw new UsageError(
    `the fault throttle cannot be proved on Podman ${version.Version}, which does not count how often it throttled a container`,
    {
      hint: 'Use --infra local, or a Docker engine.',
    },
  );
};

/**
 * The first Docker that keeps other machines away from ports on 127.0.0.1:
 * https://docs.docker.com/engine/release-notes/28/
 */
const FIRST_SAFE_VERSION = 28;

/** These run in a virtual machine of their own, and may route the ports out of it. */
const DESKTOP_SYSTEM = /Desktop|OrbStack/;

/**
 * Whether the engine routes packets from its local network to a port that is published on
 * 127.0.0.1. A rootless engine has its containers in a network namespace that no route leads to.
 */
export const routesNeighboursToPorts = async (docker: Docker): Promise<boolean> => {
  const version = await askVersion(docker);
  const blocksNeighbours = Number.parseInt(version.Version, 10) >= FIRST_SAFE_VERSION;
  if (blocksNeighbours || hasComponent(version, 'rootlesskit') || hasComponent(version, 'Podman')) {
    return false;
  }
  const { OperatingSystem } = await call('asking what it runs on', () => docker.info());
  return !DESKTOP_SYSTEM.test(OperatingSystem);
};
