/**
 * Connects to the Docker engine that the `docker` command would use, and returns a dockerode client
 * for it. If no engine answers, the error has advice that fits the reason, such as missing
 * permissions or TLS.
 */

import { existsSync } from 'node:fs';
import { Agent } from 'node:https';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { succeeds, until, within } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { statusOf } from './call.ts';
import { type EngineEndpoint, findEndpoint } from './endpoint.ts';
import { SshAgent } from './ssh.ts';

const PING_LIMIT: Millis = 5_000;
/** An SSH login takes a while, and longer on a busy machine. */
const SSH_PING_LIMIT: Millis = 15_000;
const RESTART_LIMIT: Millis = 20_000;
const POLL_INTERVAL: Millis = 100;

/**
 * dockerode is imported only here, since it loads slowly and most commands need no engine. It
 * accepts an agent, though its types do not say so.
 */
const clientFor = async (endpoint: EngineEndpoint): Promise<Docker> => {
  const { default: Docker } = await import('dockerode');
  if (endpoint.kind === 'socket') return new Docker({ socketPath: endpoint.path });
  if (endpoint.kind === 'ssh') {
    // The agent makes the connection, so the host is only a placeholder.
    return new Docker({
      protocol: 'http',
      host: 'docker',
      agent: new SshAgent(endpoint),
    } as Docker.DockerOptions);
  }
  const { host, port, tls } = endpoint;
  const agent = tls && new Agent({ ...tls, keepAlive: true });
  return new Docker({
    protocol: tls ? 'https' : 'http',
    host,
    port,
    agent,
  } as Docker.DockerOptions);
};

/** dockerode accepts the signal, though its types do not say so. */
const ping = (docker: Docker, abortSignal: AbortSignal): Promise<unknown> =>
  (docker.ping as (options: { abortSignal: AbortSignal }) => Promise<unknown>).call(docker, {
    abortSignal,
  });

/**
 * Looks for the socket of a rootless engine, Podman or Docker Desktop, to mention it in a hint.
 * `docker` finds these only by a context or DOCKER_HOST.
 */
const otherSocket = (): string | undefined => {
  const runtimeFolder = process.env['XDG_RUNTIME_DIR'] ?? `/run/user/${process.getuid?.() ?? 0}`;
  return [
    join(runtimeFolder, 'docker.sock'),
    join(runtimeFolder, 'podman/podman.sock'),
    join(homedir(), '.docker/run/docker.sock'),
  ].find(existsSync);
};

const adviceFor = (endpoint: EngineEndpoint, cause: unknown): string => {
  const code = (cause as NodeJS.ErrnoException).code ?? '';
  if (endpoint.kind === 'ssh') {
    return `\`docker -H ${endpoint.name} version\` must work without asking for anything; or use --infra local.`;
  }
  // An engine that expects TLS answers plain HTTP with the status 400.
  if (endpoint.kind === 'tcp' && statusOf(cause) === 400) {
    return 'It wants TLS: set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH.';
  }
  // dockerode reads the files in DOCKER_CERT_PATH too, and throws ENOENT if one is missing.
  if (endpoint.kind === 'tcp' && /SSL|TLS|CERT|ENOENT/.test(code)) {
    return 'Set DOCKER_CERT_PATH to the folder of its ca.pem, cert.pem and key.pem.';
  }
  if (code === 'EACCES') return 'Add yourself to the group docker, or use --infra local.';
  const other = otherSocket();
  return other === undefined
    ? 'Start Docker, set DOCKER_HOST, or use --infra local.'
    : `Another engine is there: set DOCKER_HOST=unix://${other}.`;
};

/** @throws InfrastructureError with the endpoint that was tried, and a hint */
export const connectEngine = async (): Promise<Docker> => {
  const endpoint = findEndpoint();
  const limit = endpoint.kind === 'ssh' ? SSH_PING_LIMIT : PING_LIMIT;
  const timeout = new AbortController();
  try {
    const docker = await clientFor(endpoint);
    await within(limit, 'the engine', ping(docker, timeout.signal));
    return docker;
  } catch (cause) {
    // An engine that accepts the connection and never answers must not keep this process alive.
    timeout.abort();
    const reason = (cause as NodeJS.ErrnoException).code ?? messageOf(cause);
    throw new InfrastructureError(`no Docker engine answers at ${endpoint.name} (${reason})`, {
      hint: adviceFor(endpoint, cause),
      cause,
    });
  }
};

/**
 * Whether an error, or one of its causes, shows that the engine has ended or is being restarted.
 */
const isGone = (cause: unknown): boolean =>
  cause instanceof Error &&
  (['ENOENT', 'ECONNREFUSED', 'ECONNRESET'].includes((cause as NodeJS.ErrnoException).code ?? '') ||
    isGone(cause.cause));

/** Does `work`. If the engine is restarted meanwhile, does it again when the engine answers. */
export const despiteRestart = async (docker: Docker, work: () => Promise<void>): Promise<void> => {
  try {
    await work();
  } catch (cause) {
    if (!isGone(cause)) throw cause;
    const answers = (): Promise<true | undefined> =>
      ping(docker, AbortSignal.timeout(PING_LIMIT)).then(
        () => true,
        () => undefined,
      );
    const noAbortSignal = undefined;
    await until(RESTART_LIMIT, 'the engine', answers, noAbortSignal, POLL_INTERVAL).catch(() => {
      throw cause;
    });
    await work();
  }
};

export const engineAnswers = (): Promise<boolean> => succeeds(connectEngine());
