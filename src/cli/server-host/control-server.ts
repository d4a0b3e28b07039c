/**
 * The HTTP server that `redlock-chaos up --on` leaves running, through which tests in any language
 * inject faults into their servers. For example, `POST /kill/primary` kills the primary, and
 * `POST /promoted` waits for its successor. Each answer is one line of text.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { messageOf, RedlockChaosError, UsageError } from '../../model/errors.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { FaultOrder } from './protocol.ts';

const LOOPBACK = '127.0.0.1';

const decoded = (part: string): string => {
  try {
    return decodeURIComponent(part);
  } catch (cause) {
    throw new UsageError(`${part}: a % in a path must be followed by two hex digits of UTF-8`, {
      cause,
    });
  }
};

/**
 * Parses a path such as `/latency/redis-1?latency=200`: the kind of fault, the servers that it
 * hits, and its other parameters, as in a scenario file.
 */
export const faultOrderIn = (path: string): FaultOrder => {
  const { pathname, searchParams } = new URL(path, `http://${LOOPBACK}`);
  const [kind = '', nodes] = pathname.slice(1).split('/').map(decoded);
  const selector = nodes?.includes(',') ? nodes.split(',') : nodes;
  if (kind === 'promoted') return { await: 'promotion' };
  if (kind === 'heal') return { heal: 'all' };
  if (kind === 'restart') return { restart: selector ?? 'all' };
  const parameters = [...searchParams].map(([name, value]) => [
    name,
    /^-?\d+(\.\d+)?$/.test(value) ? Number(value) : value,
  ]);
  // A fault that cuts the network needs a direction. Unless the path gives one, both are cut.
  const defaults = effectsOf(kind).cutsLinks ? { direction: 'both' } : {};
  return {
    inject: {
      ...defaults,
      ...Object.fromEntries(parameters),
      kind,
      ...(selector !== undefined && { nodes: selector }),
    },
  };
};

/** Compares in constant time, so that response times do not reveal the secret. */
const beginsWith = (path: string, secret: string): boolean => {
  const actual = Buffer.from(path).subarray(0, secret.length);
  const wanted = Buffer.from(secret);
  return actual.length === wanted.length && timingSafeEqual(actual, wanted);
};

/**
 * Starts the server, and resolves to its URL. Every user of this machine can reach the port, so the
 * URL ends with a secret.
 */
export const startControlServer = async (
  answerTo: (order: FaultOrder) => Promise<string>,
): Promise<string> => {
  const secret = `/${randomBytes(16).toString('hex')}`;
  const server = createServer(async ({ method, url = '/', headers }, response) => {
    const reply = (status: number, text: string): void =>
      void response.writeHead(status, { 'content-type': 'text/plain' }).end(`${text}\n`);
    // Browsers send `Origin` with every POST. Refusing it keeps web pages from injecting faults.
    if (headers.origin !== undefined) return reply(403, 'not for web pages');
    if (!beginsWith(url, `${secret}/`)) {
      return reply(
        403,
        'the secret is missing or wrong: append the fault to the whole control address',
      );
    }
    if (method !== 'POST') return reply(405, `${method}: only POST injects a fault`);
    try {
      reply(200, await answerTo(faultOrderIn(url.slice(secret.length))));
    } catch (error) {
      reply(
        error instanceof UsageError ? 400 : 500,
        error instanceof RedlockChaosError ? error.sentence : messageOf(error),
      );
    }
  });
  // 0 turns the timeout off.
  server.requestTimeout = 0;
  server.listen(0, LOOPBACK);
  await once(server, 'listening');
  const address = server.address();
  return `http://${LOOPBACK}:${typeof address === 'object' && address ? address.port : 0}${secret}`;
};
