/**
 * Finds the address of the Docker engine that the `docker` command would use: DOCKER_HOST, or else
 * the current context, or else the default socket. An engine is reached through a Unix socket, TCP
 * (with or without TLS) or SSH.
 */

import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { InfrastructureError } from '../../../model/errors.ts';
import { orUndefined } from '../../../model/or-undefined.ts';
import { cliFolder, readCliConfig, readConfigFile } from './cli-config.ts';

const DEFAULT_SOCKET = '/var/run/docker.sock';

/** Certificates and key, under the names that Node's TLS options use. */
export interface TlsMaterial {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
  readonly rejectUnauthorized: boolean;
}

/** The address of an engine. `name` is the address as the user wrote it, for messages. */
export type EngineEndpoint = { readonly name: string } & (
  | { readonly kind: 'socket'; readonly path: string }
  | {
      readonly kind: 'tcp';
      readonly host: string;
      readonly port: number;
      readonly tls?: TlsMaterial;
    }
  | {
      readonly kind: 'ssh';
      readonly host: string;
      readonly user: string;
      readonly port: string;
      readonly socket: string;
    }
);

const contextMeta = z.object({
  Endpoints: z.object({
    docker: z.object({ Host: z.string(), SkipTLSVerify: z.boolean().optional() }),
  }),
});

const readMaterial = (folder: string): Omit<TlsMaterial, 'rejectUnauthorized'> | undefined => {
  const [ca, cert, key] = ['ca', 'cert', 'key'].map((name) =>
    orUndefined(() => readFileSync(join(folder, `${name}.pem`))),
  );
  return ca || cert || key
    ? { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) }
    : undefined;
};

/**
 * Parses an address such as `tcp://host:2376` or `ssh://user@host`. The forms and defaults are
 * those of docker/cli, in opts/hosts.go and cli/connhelper/ssh.
 * @throws InfrastructureError if it is not valid
 */
const parseEndpoint = (name: string, tls: TlsMaterial | undefined): EngineEndpoint => {
  const defaultScheme = /^\.{0,2}\//.test(name) ? 'unix' : 'tcp';
  const [, scheme = defaultScheme, rest = ''] = /^(?:(\w+):\/\/)?(.*)$/s.exec(name.trim()) ?? [];
  if (scheme === 'unix' || scheme === 'npipe') {
    return { name, kind: 'socket', path: rest || DEFAULT_SOCKET };
  }
  // [user@](host or [IPv6])[:port][/path]
  const address = /^(?:([^:@/]+)@)?(?:\[([\da-f:.]+)\]|([^:@/[\]]*))(?::(\d*))?(\/.*)?$/i.exec(
    rest,
  );
  const [, user = '', ipv6, host = ipv6, port = '', socket = ''] = address ?? [];
  if (address && scheme === 'tcp') {
    return {
      name,
      kind: 'tcp',
      host: host || 'localhost',
      port: Number(port || 2375),
      ...(tls && { tls }),
    };
  }
  if (host && scheme === 'ssh') {
    return { name, kind: 'ssh', host, user, port, socket: socket === '/' ? '' : socket };
  }
  throw new InfrastructureError(`the Docker endpoint ${name} is not valid`, {
    hint: 'Set DOCKER_HOST to unix:///path, tcp://host:port or ssh://user@host, or use --infra local.',
  });
};

/** Reads the files of a context, which `docker` stores under the SHA-256 of its name. */
const endpointOfContext = (context: string, folder: string): EngineEndpoint => {
  const digest = hash('sha256', context);
  const meta = contextMeta.safeParse(
    readConfigFile(join(folder, 'contexts', 'meta', digest, 'meta.json')),
  );
  if (!meta.success) {
    throw new InfrastructureError(`the Docker context ${context} has no endpoint in ${folder}`, {
      hint: 'Choose another with `docker context use`, set DOCKER_HOST, or use --infra local.',
    });
  }
  const { Host, SkipTLSVerify = false } = meta.data.Endpoints.docker;
  const material = readMaterial(join(folder, 'contexts', 'tls', digest, 'docker'));
  return parseEndpoint(
    Host,
    material || SkipTLSVerify ? { ...material, rejectUnauthorized: !SkipTLSVerify } : undefined,
  );
};

/** @throws InfrastructureError if the context does not exist, or the endpoint is not valid */
export const findEndpoint = (environment = process.env): EngineEndpoint => {
  const { DOCKER_HOST, DOCKER_CONTEXT, DOCKER_CERT_PATH, DOCKER_TLS, DOCKER_TLS_VERIFY } =
    environment;
  const folder = cliFolder();
  const context = DOCKER_HOST ? 'default' : DOCKER_CONTEXT || readCliConfig().currentContext;
  if (context && context !== 'default') return endpointOfContext(context, folder);
  // These variables belong to DOCKER_HOST; a context has its own TLS settings. Any value that is
  // not empty turns a switch on, even `0`, as in docker/cli, cli/flags/options.go.
  const tls = DOCKER_TLS || DOCKER_TLS_VERIFY;
  const material = tls
    ? {
        ...readMaterial(DOCKER_CERT_PATH || folder),
        rejectUnauthorized: Boolean(DOCKER_TLS_VERIFY),
      }
    : undefined;
  return parseEndpoint(
    DOCKER_HOST || (tls ? 'tcp://localhost:2376' : `unix://${DEFAULT_SOCKET}`),
    material,
  );
};
