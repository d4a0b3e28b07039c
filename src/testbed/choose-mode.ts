/**
 * Decides whether the servers of a test run in Docker or as local processes (`--infra`), and opens
 * the runtime of that mode.
 */

import { randomBytes } from 'node:crypto';
import { InfrastructureError, messageOf, type RedlockChaosError } from '../model/errors.ts';
import type { INFRA_CHOICES } from '../model/options/server-options.ts';
import { type RedisVersion, redisVersionIn } from '../model/redis-version.ts';
import { readBuiltInServers } from '../servers/runtime/compose/built-in-servers.ts';
import { interpolate, userValue } from '../servers/runtime/compose/interpolate.ts';
import { findEndpoint } from '../servers/runtime/docker/endpoint.ts';
import { connectEngine } from '../servers/runtime/docker/engine.ts';
import { chooseImage } from '../servers/runtime/docker/images.ts';
import { portAccessTo } from '../servers/runtime/docker/port-access.ts';
import { DockerRuntime } from '../servers/runtime/docker/runtime.ts';
import { findRedis, REDIS_SERVER } from '../servers/runtime/local/redis-program.ts';
import { LocalRuntime } from '../servers/runtime/local/runtime.ts';
import { checkLocalMode } from '../servers/runtime/programs.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';

export type InfraChoice = (typeof INFRA_CHOICES)[number];

/** A new name for a run. All its containers, networks, processes and folders carry that name. */
export const newProject = (): string => `redlock-chaos-${randomBytes(3).toString('hex')}`;

type Docker = Awaited<ReturnType<typeof connectEngine>>;

export interface ModeContext {
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
  readonly publishAddress?: string | undefined;
  /**
   * The user's replacement for our docker-compose.yml. With it, a failed pull is no reason to fall
   * back to local processes.
   */
  readonly topologyFile?: string | undefined;
  /** The value of `--redis-version`. */
  readonly redisVersion?: string | undefined;
}

/** Every run needs the images of these two servers. */
const BASIC_SERVERS = ['toxiproxy', 'ledger'];

/**
 * Resolves to the reason why the basic images could not be pulled, or to undefined if they could.
 * The result is kept for all runs of this process, since a pull may take half a minute to fail.
 */
let pullFailure: Promise<string | undefined> | undefined;

/**
 * Pulls the basic images that are missing, to find out whether Docker is usable.
 * @returns why a pull failed, or undefined if Docker should be used
 */
const pullBasicImages = async (
  docker: Docker,
  { say, signal, redisVersion }: ModeContext,
): Promise<string | undefined> => {
  const services = Object.values(readBuiltInServers({ redisVersion }).services);
  const basicServices = BASIC_SERVERS.flatMap(
    (role) => services.find(({ labels }) => labels['redlock-chaos.role'] === role) ?? [],
  );
  // An image is a template such as `${NAME:-default}`. If the user's environment changes its value,
  // the user has chosen that image for the test, so we stay with Docker without trying a pull.
  const hasUsersImage = basicServices.some(
    ({ image }) => interpolate(image, userValue) !== interpolate(image, () => undefined),
  );
  if (hasUsersImage) return undefined;
  try {
    for (const service of basicServices) {
      await chooseImage(docker, service.image, say, signal, service);
    }
    return undefined;
  } catch (cause) {
    signal.throwIfAborted();
    return messageOf(cause);
  }
};

/**
 * Whether the default socket of Docker is missing. That is ordinary, so the user gets a calm note
 * instead of the error. The error is shown if the user has named an engine, or if it refuses us.
 */
const isWithoutDocker = (error: unknown): boolean =>
  ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === 'ENOENT' &&
  !process.env['DOCKER_HOST'] &&
  findEndpoint().kind === 'socket';

/**
 * `auto` prefers Docker. It falls back to local processes, and says why, if no engine answers or
 * the engine cannot pull.
 * @throws UsageError or InfrastructureError if the mode is not available
 */
export const chooseMode = async (
  choice: InfraChoice,
  context: ModeContext,
): Promise<Runtime['mode']> => {
  const { say, publishAddress, topologyFile } = context;
  const useLocalMode = async (reason?: string): Promise<'local'> => {
    const redisVersion = redisVersionIn(context.redisVersion);
    await checkLocalMode(redisVersion && REDIS_SERVER);
    if (redisVersion) await findRedis(redisVersion);
    if (reason !== undefined) {
      say(`Servers run as local processes (--infra local): ${reason}.`);
    }
    return 'local';
  };
  if (choice === 'local') return useLocalMode();
  let docker: Docker;
  try {
    docker = await connectEngine();
  } catch (cause) {
    if (choice === 'docker') throw cause;
    return useLocalMode(
      isWithoutDocker(cause) ? 'Docker is not running, and is not needed' : messageOf(cause),
    );
  }
  // This is called only for its error: it throws for a remote engine whose ports we cannot reach,
  // before anything is pulled.
  portAccessTo(findEndpoint(), publishAddress);
  if (choice === 'auto' && topologyFile === undefined) {
    pullFailure ??= pullBasicImages(docker, context);
    const reason = await pullFailure;
    if (reason !== undefined) {
      return useLocalMode(reason).catch((cause: unknown) => {
        throw new InfrastructureError(
          `${reason}. And --infra local does not work here: ${(cause as RedlockChaosError).sentence}`,
          {
            cause,
          },
        );
      });
    }
  }
  return 'docker';
};

export interface OpenOptions {
  /** The run's name, from `newProject`. */
  readonly project: string;
  /** The servers may outlive this process. */
  readonly outlivesUs: boolean;
  /** The compose file. */
  readonly file: string;
  /** Chooses the program of local processes. In Docker, the plan's images have the version. */
  readonly redisVersion?: RedisVersion | undefined;
  readonly say: (line: string) => void;
  /** The address on which containers publish their ports. Default: loopback. */
  readonly publishAddress?: string | undefined;
}

export const openRuntime = async (
  mode: Runtime['mode'],
  { project, outlivesUs, file, say, publishAddress, redisVersion }: OpenOptions,
): Promise<Runtime> => {
  if (mode === 'local') return LocalRuntime.open(project, { kept: outlivesUs, redisVersion });
  const portAccess = portAccessTo(findEndpoint(), publishAddress);
  return new DockerRuntime({
    docker: await connectEngine(),
    portAccess,
    project,
    kept: outlivesUs,
    file,
    say,
  });
};
