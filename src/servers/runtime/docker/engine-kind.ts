/** Differences between Docker, Docker Desktop, rootless Docker and Podman that matter to a run. */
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

const hasPart = ({ Components = [] }: EngineVersion, part: string): boolean =>
  Components.some(({ Name }) => Name.startsWith(part));

/**
 * The columns for `top`. Podman has its own names for them, and runs options of `ps` as a command
 * inside the container.
 */
export const psColumns = async (docker: Docker): Promise<string> =>
  hasPart(await askVersion(docker), 'Podman') ? 'pid,state' : '-o pid,stat';

/**
 * @throws UsageError for an engine that does not count throttled periods: without that the fault
 *   throttle cannot be proved
 */
export const checkCounters = async (docker: Docker): Promise<void> => {
  const version = await askVersion(docker);
  if (!hasPart(version, 'Podman')) return;
  throw new UsageError(
    `the fault throttle cannot be proved on Podman ${version.Version}, which does not count how often it throttled a container`,
    {
      hint: 'Use --infra local, or a Docker engine.',
    },
  );
};

/** The first version that blocks neighbours: https://docs.docker.com/engine/release-notes/28/ */
const CLOSED_SINCE = 28;

/**
 * A warning if machines of the local network can reach published ports. Rootless engines and Docker
 * Desktop are not affected.
 */
export const openPorts = async (docker: Docker): Promise<string | undefined> => {
  const version = await askVersion(docker);
  const { Version, Platform } = version;
  const closed =
    Number.parseInt(Version, 10) >= CLOSED_SINCE || /Desktop/.test(Platform?.Name ?? '');
  if (closed || hasPart(version, 'rootlesskit') || hasPart(version, 'Podman')) return undefined;
  return `Docker ${Version} lets machines of its local network reach the ports of containers on 127.0.0.1, and these servers ask for no password. Docker ${CLOSED_SINCE} does not.`;
};
