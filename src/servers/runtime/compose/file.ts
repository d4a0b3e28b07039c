/**
 * Reads and validates this package's docker-compose.yml, which describes every server that a run
 * can start. Both runtimes follow it, so only the part of the Compose specification that both
 * support is accepted.
 *
 * The label `redlock-chaos.role` says what a service is: a server, a Toxiproxy, or a `pod`, which
 * is an idle container that owns a network namespace.
 */
import { existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { UsageError } from '../../../model/errors.ts';
import { firstIssue } from '../../../model/first-issue.ts';
import { readYaml } from '../../../model/read-yaml.ts';
import type { RedisVersion } from '../../../model/redis-version.ts';
import { NODE_ROLES } from '../../../model/topology.ts';
import { readYamlFile } from '../../../model/user-file.ts';
import { builtComposePath } from '../package-root.ts';
import type { ServicePlan } from '../plan.ts';

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const words = z.array(scalar);

const service = z.strictObject({
  image: z.string(),
  entrypoint: words.optional(),
  command: words,
  network_mode: z
    .string()
    .regex(/^service:[\w-]+$/, 'only service:<name>')
    .optional(),
  extra_hosts: z.array(z.string()).default([]),
  ports: z
    .array(
      z.string().regex(/^127\.0\.0\.1::\d+$/, 'only 127.0.0.1::<port>: a free port on loopback'),
    )
    .default([]),
  environment: z.record(z.string(), scalar).default({}),
  configs: z.array(z.strictObject({ source: z.string(), target: z.string() })).default([]),
  labels: z.looseObject({
    'redlock-chaos.role': z.enum([...NODE_ROLES, 'pod', 'toxiproxy']),
    'redlock-chaos.port': z.coerce.number().int().optional(),
  }),
  /** Used only by a plain `docker compose up`. A run derives its services from the scenario. */
  profiles: z.array(z.string()).default([]),
  user: z.string().optional(),
  working_dir: z.string().optional(),
  stop_signal: z.string().optional(),
  cap_drop: z.array(z.string()).default([]),
  cap_add: z.array(z.string()).optional(),
  security_opt: z.array(z.string()).default([]),
  pids_limit: z.number().int().optional(),
  mem_limit: z
    .string()
    .regex(/^\d+[kmg]$/)
    .optional(),
});

const proxies = z.array(
  z.strictObject({
    name: z.string(),
    listen: z.string(),
    upstream: z.string(),
    enabled: z.literal(true),
  }),
);

const file = z.looseObject({
  services: z.record(z.string(), service),
  configs: z.record(z.string(), z.strictObject({ content: z.string() })).default({}),
  networks: z.strictObject({ default: z.strictObject({ driver: z.literal('bridge') }) }).optional(),
});

export type ComposeService = z.infer<typeof service> & Pick<ServicePlan, 'needsExactImage'>;
export type ComposeProxy = z.infer<typeof proxies>[number];

export interface ComposeFile {
  readonly path: string;
  readonly text: string;
  readonly services: Readonly<Record<string, ComposeService>>;
  /** The version that `--redis-version` asks for. */
  readonly redisVersion?: RedisVersion;
  /** The content of an entry under `configs`. */
  config(name: string): string;
  /** The content of a Toxiproxy configuration that the file holds inline. */
  proxies(config: string): readonly ComposeProxy[];
}

/** Services share most settings by aliases. The limit refuses a file that expands to gigabytes. */
const MOST_ALIASES = 1_000;

const KNOWN_TOP_LEVEL = new Set(['services', 'configs', 'networks', 'name']);

/** @throws YAMLParseError */
export const readComposeText = (text: string): unknown =>
  readYaml(text, { merge: true, maxAliasCount: MOST_ALIASES });

/**
 * The tree that the build has parsed, if this is the package's own file. Parsing it again would
 * cost each command a fifth of a second.
 */
const parsedByBuild = (text: string): unknown => {
  if (!existsSync(builtComposePath())) return undefined;
  const built = JSON.parse(readFileSync(builtComposePath(), 'utf8')) as {
    text: string;
    tree: unknown;
  };
  return built.text === text ? built.tree : undefined;
};

const parseComposeFile = (path: string, text: string): ComposeFile => {
  const refuse = (what: string, cause?: unknown): never => {
    throw new UsageError(`${path}: ${what}`, {
      hint: 'redlock-chaos follows every line of this file. Remove what it does not know.',
      cause,
    });
  };
  const parsed = file.safeParse(parsedByBuild(text) ?? readComposeText(text));
  if (!parsed.success) return refuse(firstIssue(parsed.error, 'top level'), parsed.error);
  for (const key of Object.keys(parsed.data)) {
    if (!KNOWN_TOP_LEVEL.has(key) && !key.startsWith('x-')) refuse(`${key}: not supported`);
  }
  const contentOf = (config: string): string =>
    parsed.data.configs[config]?.content ?? refuse(`configs.${config}: missing`);
  return {
    path,
    text,
    services: parsed.data.services,
    config: contentOf,
    proxies: (config) => {
      const content = contentOf(config);
      try {
        return proxies.parse(JSON.parse(content));
      } catch (cause) {
        return refuse(
          `configs.${config}.content: ${cause instanceof z.ZodError ? firstIssue(cause, 'top level') : 'not JSON'}`,
          cause,
        );
      }
    },
  };
};

/** @throws UsageError naming the first setting that is not supported */
export const readComposeFile = (path: string): ComposeFile =>
  readYamlFile(path, (text) => parseComposeFile(path, text));
