/**
 * Opens a short-lived connection to a Redis that the user runs (`--own-redis`), for the checks
 * before a run and the cleanup after it. Any failure becomes an error with the server's message and
 * advice on what to do about it.
 */
import { once } from 'node:events';
import { Redis } from 'ioredis';
import { within } from '../../../../model/deadline.ts';
import { InfrastructureError, messageOf } from '../../../../model/errors.ts';
import type { Millis } from '../../../../model/time.ts';
import { PLAIN_HANDSHAKE } from '../plain-handshake.ts';
import type { ExternalServer } from './external-server.ts';

const LIMIT: Millis = 5_000;

/** The first pattern that matches the error message chooses the advice. */
const ADVICE: readonly (readonly [when: RegExp, advice: string])[] = [
  [
    /^NOPERM/,
    'Grant what is missing with ACL SETUSER: +COMMAND for a command, or ~redlock-chaos-* for the keys.',
  ],
  [/^(NOAUTH|WRONGPASS)/, 'Add user and password: redis://user:password@host:port.'],
  [/certificate/, 'Set NODE_EXTRA_CA_CERTS to the certificate file of your authority.'],
  [/^[A-Z]+ /, 'This is the answer of the server.'],
  [
    /./,
    'Check that it runs, that this machine can reach it, and whether it needs rediss:// (TLS).',
  ],
];

/**
 * Waits for the connection, and sends AUTH and SELECT itself, so that each error is reported. Left
 * to itself, ioredis would continue with database 0 if SELECT fails.
 */
const authenticate = async (
  redis: Redis,
  { username, password, db }: ExternalServer['endpoint'],
): Promise<void> => {
  const ready = once(redis, 'ready');
  redis.on('error', () => {}); // `ready` and the commands report the errors
  await ready;
  if (password !== undefined) {
    await (username === undefined ? redis.auth(password) : redis.auth(username, password));
  }
  if (db !== undefined) await redis.select(db);
};

/**
 * Connects, calls `use`, and disconnects.
 * @throws InfrastructureError without a `cause`, since errors of ioredis contain the password
 */
export const withClient = async <T>(
  { label, endpoint }: ExternalServer,
  use: (redis: Redis) => Promise<T>,
): Promise<T> => {
  // ioredis does not get the login, since `authenticate` sends it.
  const { username: _, password: __, db: ___, ...withoutLogin } = endpoint;
  const redis = new Redis({
    ...withoutLogin,
    family: 0, // IPv4 or IPv6
    connectTimeout: LIMIT,
    retryStrategy: () => null,
    enableOfflineQueue: false,
    enableReadyCheck: false,
    ...PLAIN_HANDSHAKE,
  });
  try {
    await within(LIMIT, 'connecting', authenticate(redis, endpoint));
    return await within(LIMIT, 'its answers', use(redis));
  } catch (error) {
    const message = messageOf(error).replace(/\.$/, '');
    throw new InfrastructureError(`${label}: ${message}`, {
      hint: ADVICE.find(([when]) => when.test(message))?.[1] ?? '',
    });
  } finally {
    redis.disconnect();
  }
};
