/**
 * Reads the compose files that the user names with `--stack`. Compose itself merges and resolves
 * them (`docker compose config`), and the result is validated here as a `Project`. The schemas list
 * only the keys that we read; other keys of a service are kept unchanged.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../../model/errors.ts';
import { firstIssue } from '../../../model/first-issue.ts';
import { filesToMerge } from './compose-files.ts';
import { composeConfig } from './compose-program.ts';

const mount = z.looseObject({
  type: z.string(),
  source: z.string().optional(),
  target: z.string(),
  read_only: z.boolean().optional(),
  bind: z.looseObject({ selinux: z.string().optional() }).optional(),
});

const variables = z.record(z.string(), z.unknown()).optional();
/** Configs and secrets: those that a service uses, and those that the project defines. */
const usedFiles = z
  .array(z.looseObject({ source: z.string(), target: z.string().optional() }))
  .optional();
const definedFile = z.looseObject({
  file: z.string().optional(),
  content: z.string().optional(),
  environment: z.string().optional(),
});
const definedFiles = z.record(z.string(), definedFile).optional();
const words = z.union([z.string(), z.array(z.string())]).nullish();
const build = z.looseObject({
  context: z.string().optional(),
  dockerfile: z.string().optional(),
  dockerfile_inline: z.string().optional(),
  target: z.string().optional(),
  args: variables,
});
const resources = z.looseObject({ reservations: z.record(z.string(), z.unknown()).optional() });

const service = z.looseObject({
  image: z.string().optional(),
  build: build.optional(),
  entrypoint: words,
  command: words,
  working_dir: z.string().optional(),
  container_name: z.string().optional(),
  hostname: z.string().optional(),
  restart: z.string().optional(),
  network_mode: z.string().optional(),
  labels: z.record(z.string(), z.string()).default({}),
  depends_on: z.record(z.string(), z.looseObject({ condition: z.string() })).default({}),
  ports: z
    .array(
      z.object({
        target: z.number(),
        published: z.coerce.string().optional(),
        protocol: z.string().default('tcp'),
      }),
    )
    .default([]),
  expose: z.array(z.coerce.string()).default([]),
  links: z.array(z.string()).default([]),
  networks: z
    .record(z.string(), z.looseObject({ aliases: z.array(z.string()).optional() }).nullable())
    .default({}),
  volumes: z.array(mount).default([]),
  volumes_from: z.array(z.string()).optional(),
  tmpfs: z.union([z.string(), z.array(z.string())]).optional(),
  read_only: z.boolean().optional(),
  environment: variables,
  configs: usedFiles,
  secrets: usedFiles,
  pre_start: z
    .array(z.looseObject({ image: z.string().optional(), environment: variables }))
    .optional(),
  scale: z.number().optional(),
  deploy: z.object({ replicas: z.number().optional(), resources: resources.optional() }).optional(),
});

const schema = z.object({
  name: z.string(),
  services: z.record(z.string(), service).default({}),
  configs: definedFiles,
  secrets: definedFiles,
});

export type Build = z.output<typeof build>;
export type Mount = z.output<typeof mount>;
export type Service = z.output<typeof service>;

/**
 * The user's compose project. Its variables are filled in, so it may contain secrets, and must not
 * be stored or shown. A literal `$` is still written `$$`.
 */
export interface Project extends z.output<typeof schema> {
  /** The merged files, in their order. */
  readonly files: readonly string[];
  /** Their names, joined for messages. */
  readonly file: string;
  readonly folder: string;
  /** The variables that the files use, and that have no value. */
  readonly unsetVariables?: readonly string[];
}

/** @throws UsageError */
export const parseProject = (files: readonly string[], config: unknown): Project => {
  const file = files.join(', ');
  const { data, error } = schema.safeParse(config);
  if (error) throw new UsageError(`--stack ${file}: ${firstIssue(error, 'the file')}`);
  return { ...data, files, file, folder: dirname(resolve(files[0] ?? '')) };
};

/**
 * Reads these files, of which later ones override earlier ones.
 * @throws UsageError, or InfrastructureError if Compose is not installed
 */
export const readProject = (named: readonly string[]): Project => {
  const missing = named.find((file) => !existsSync(file));
  if (missing !== undefined) {
    throw new UsageError(`--stack ${missing}: there is no such file`, {
      hint: '--stack takes a compose file. For an address or a command, use --server.',
    });
  }
  const files = filesToMerge(named);
  const { json, unsetVariables } = composeConfig(files);
  return { ...parseProject(files, JSON.parse(json)), unsetVariables };
};

/**
 * The services that this one depends on, directly or not. The recursion ends because Compose
 * refuses cycles. An optional dependency that the project lacks is left out.
 */
export const dependenciesOf = (project: Project, name: string): string[] => {
  const direct = Object.keys(project.services[name]?.depends_on ?? {}).filter(
    (dependency) => dependency in project.services,
  );
  return [
    ...new Set(
      direct.flatMap((dependency) => [...dependenciesOf(project, dependency), dependency]),
    ),
  ];
};

/**
 * The image of a service. If the service names none, it is the name under which Compose builds the
 * image for the user's own containers.
 */
export const imageOf = (project: Project, name: string): string =>
  project.services[name]?.image ?? `${project.name}-${name}`;

/** The service that builds this one's image: itself, another, or none if the image is pulled. */
export const builderOf = (project: Project, name: string): string | undefined => {
  const plainImage = (service: string): string => imageOf(project, service).replace(/:latest$/, '');
  return [name, ...Object.keys(project.services)].find(
    (other) => project.services[other]?.build && plainImage(other) === plainImage(name),
  );
};

/** How this service's image is built, also if another service does that. */
export const buildOf = (project: Project, name: string): Build | undefined =>
  project.services[builderOf(project, name) ?? '']?.build;

/** Whether another service waits for this one to exit, so that it is meant to run once. */
export const isAwaitedToExit = ({ services }: Project, name: string): boolean =>
  Object.values(services).some(
    ({ depends_on }) => depends_on[name]?.condition === 'service_completed_successfully',
  );

export const isAwaitedToBeHealthy = (services: readonly Service[], name: string): boolean =>
  services.some(({ depends_on }) => depends_on[name]?.condition === 'service_healthy');

export const replicasOf = ({ scale, deploy }: Service): number => scale ?? deploy?.replicas ?? 1;

/**
 * The service whose container has this name in one of these Compose projects. That is its
 * `container_name`, or a default such as `shop-db-1`, which Compose 1 wrote as `shop_db_1`.
 */
export const serviceOfContainer = (
  { services }: Project,
  container: string,
  projectNames: readonly string[],
): string | undefined => {
  const names = Object.keys(services);
  const stem = /^(.+)[-_]\d+$/.exec(container)?.[1];
  const hasDefaultName = (name: string): boolean =>
    projectNames.some((project) => stem === `${project}-${name}` || stem === `${project}_${name}`);
  return (
    names.find((name) => services[name]?.container_name === container) ?? names.find(hasDefaultName)
  );
};

/** All names by which other services may reach this one. */
export const hostNamesOf = ({ services }: Project, name: string): string[] => {
  const { container_name, hostname, networks = {} } = services[name] ?? {};
  const aliases = Object.values(networks).flatMap((network) => network?.aliases ?? []);
  const linked = Object.values(services).flatMap(({ links }) =>
    links.filter((link) => link.startsWith(`${name}:`)),
  );
  return [
    ...new Set([
      name,
      container_name ?? name,
      hostname ?? name,
      ...aliases,
      ...linked.map((link) => link.slice(name.length + 1)),
    ]),
  ];
};
