/**
 * Finds the user's login for the registry of an image that we are about to pull. The engine's API
 * expects the client to send it, so this looks where the `docker` command does: in
 * DOCKER_AUTH_CONFIG, then in a credential helper or in config.json.
 */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { z } from 'zod';
import { InfrastructureError } from '../../../model/errors.ts';
import { jsonIn } from '../../../model/or-undefined.ts';
import type { Millis } from '../../../model/time.ts';
import { type Logins, logins, readCliConfig } from './cli-config.ts';

/** The user may have to unlock a keychain first. */
const HELPER_LIMIT: Millis = 60_000;

/** The name under which `docker` stores the login for Docker Hub. */
const HUB = 'https://index.docker.io/v1/';

/** A login, with the field names of the engine's API. It is sent only to the engine. */
export interface RegistryLogin {
  readonly serveraddress: string;
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
}

/**
 * The registry of an image, such as `ghcr.io` for `ghcr.io/some/redis:7`. A first part without a
 * dot or a port is a user of Docker Hub.
 */
export const registryOf = (image: string): string => {
  const [first = '', ...rest] = image.split('/');
  const namesRegistry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  return namesRegistry && !/^(index\.)?docker\.io$/.test(first) ? first : HUB;
};

export const loginCommandFor = (image: string): string =>
  registryOf(image) === HUB ? 'docker login' : `docker login ${registryOf(image)}`;

/** Old versions of `docker` stored `https://host/v1/`, new ones store the host. */
const hostOf = (key: string): string => key.replace(/^https?:\/\//, '').replace(/\/.*$/, '');

/** The stored login for a registry, if any. Its `auth` is `user:password` in Base64. */
const loginIn = (stored: Logins | undefined, registry: string): RegistryLogin | undefined => {
  const found =
    stored?.[registry] ??
    Object.entries(stored ?? {}).find(([key]) => hostOf(key) === registry)?.[1];
  if (!found) return undefined;
  const { auth = '', identitytoken } = found;
  const [, username, password] =
    /^([^:]+):(.*?)\0*$/s.exec(Buffer.from(auth, 'base64').toString()) ?? [];
  if (username === undefined && !identitytoken) return undefined;
  return {
    serveraddress: registry,
    ...(username !== undefined && { username, password: password ?? '' }),
    ...(identitytoken && { identitytoken }),
  };
};

const authConfigVariable = z.object({ auths: logins });
const helperAnswer = z.object({ Username: z.string(), Secret: z.string() });

/** A credential helper prints its errors on standard output too. */
const runHelper = async (
  program: string,
  registry: string,
): Promise<{ readonly printed: string; readonly failed: boolean }> => {
  const running = promisify(execFile)(program, ['get'], { timeout: HELPER_LIMIT });
  running.child.stdin?.on('error', () => {}); // it ended without reading, and its output says why
  running.child.stdin?.end(registry);
  return running.then(
    ({ stdout }) => ({ printed: stdout, failed: false }),
    ({ stdout = '', code }) => ({
      printed: code === 'ENOENT' ? 'it is not on the PATH' : stdout.trim() || 'no answer',
      failed: true,
    }),
  );
};

/**
 * Asks a credential helper, which takes the registry on standard input and answers in JSON
 * (https://github.com/docker/docker-credential-helpers). Undefined if it has no login.
 */
const askHelper = async (name: string, registry: string): Promise<RegistryLogin | undefined> => {
  const program = `docker-credential-${name}`;
  const { printed, failed } = await runHelper(program, registry);
  if (failed && printed.includes('credentials not found')) return undefined;
  const answer = helperAnswer.safeParse(failed ? undefined : jsonIn(printed));
  // An invalid answer is left out of the error, since it may contain the secret.
  if (!answer.success) {
    throw new InfrastructureError(
      `${program} gives no login for ${registry}: ${failed ? printed : 'its answer is not valid'}`,
    );
  }
  const { Username, Secret } = answer.data;
  // This user name marks a token instead of a password.
  if (Username === '<token>') return { serveraddress: registry, identitytoken: Secret };
  return { serveraddress: registry, username: Username, password: Secret };
};

/**
 * @returns undefined if there is no login.
 * @throws InfrastructureError if a credential helper fails
 */
export const findLogin = async (image: string): Promise<RegistryLogin | undefined> => {
  const registry = registryOf(image);
  const { auths, credsStore, credHelpers } = readCliConfig();
  const fromEnvironment = loginIn(
    authConfigVariable.safeParse(jsonIn(process.env['DOCKER_AUTH_CONFIG'] ?? '')).data?.auths,
    registry,
  );
  if (fromEnvironment) return fromEnvironment;
  const helper = credHelpers?.[registry] || credsStore;
  return helper ? await askHelper(helper, registry) : loginIn(auths, registry);
};
