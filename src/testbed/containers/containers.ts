/**
 * The part of a test bed for an application that runs in the containers of its own compose file. It
 * gives each instance, such as `c3`, a container that reaches the same addresses as a process
 * would: the test's proxy in front of each server, and `WORK_URL`. The instance's port on this
 * machine, `{listen}`, leads into that container. So the rest of the test need not know whether an
 * instance is a process or a container.
 */

import { join } from 'node:path';
import { WORK_URL } from '../../model/application.ts';
import type { InstanceAssignment, Source } from '../../model/custom-lock.ts';
import { hasPlaceholder } from '../../model/placeholder.ts';
import { INSTANCES_PER_ROLE, type Role, roleOf, rolesOf } from '../../model/roles.ts';
import { LISTEN, serviceOutputOf } from '../../model/service.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { LockServers } from '../../model/topology.ts';
import { followingPrimary } from '../../servers/following-primary.ts';
import type {
  Application,
  InstanceContainer,
  Variables,
} from '../../servers/runtime/application.ts';
import type { Service } from '../../servers/runtime/stack/project.ts';
import { variablesOf as variablesOfService } from '../../servers/runtime/stack/service-program.ts';
import { fillPlaceholders } from '../drivers/placeholders.ts';
import type { Refusals } from '../guard/refusals.ts';
import type { UsersProgram } from '../instance-resources.ts';
import { filesInContainer, type ProjectFiles } from '../project-files.ts';
import { outsideHostsOf } from './outside-hosts.ts';

/**
 * Matches a command that calls Docker or Podman itself, and so chooses its own container. A mere
 * argument such as `--profile docker` does not match.
 */
const CALLS_DOCKER =
  /\b(?:docker|podman)[ -]compose\b|(?:^|[;&|(`]|\b(?:do|then|sudo)\s)\s*(?:\w+=\S*\s+)*(?:\S*\/bin\/)?(?:docker|podman)\s/m;
/** Matches a command that is more than a program with its arguments. */
const NEEDS_SHELL = /[;&|<>$`(*\n]|^\s*\w+=/;

/**
 * A setup needs the application's code and tools, so it runs in a container of the first role,
 * unless it calls Docker itself. An image may have no shell, so a simple command gets none.
 * @returns the script to run on this machine, and advice for a failure if we have wrapped the
 * user's command
 */
export const setupInService = (
  setup: string,
  source: Source,
): { script: string; hint: string | undefined } => {
  if (CALLS_DOCKER.test(setup)) return { script: setup, hint: undefined };
  const run = `docker compose run ${rolesOf(source)[0]?.name}`;
  const needsShell = NEEDS_SHELL.test(setup.trim());
  const command = needsShell ? shellWords(['sh', '-c', setup]) : setup;
  const advice = needsShell
    ? `Several commands run through \`sh -c\`. If the entry point does not accept that, put \`${run}\` before each command`
    : 'If the entry point is your program already, leave out its name and give only its arguments';
  return {
    script: `${run} ${command.trim()}`,
    hint: `The test runs the setup with \`${run}\`, which passes it to the image's entry point. ${advice}.`,
  };
};

/** What an instance would get if it were a process. */
export interface InstanceAccess {
  /** Its folders and ports on this machine. */
  readonly resources: InstanceAssignment;
  /** Its addresses of the test's proxy. */
  readonly servers: LockServers;
  /** `WORK_URL`. */
  readonly work: Variables;
}

/**
 * The values of `--env`, in which a server's placeholder stands for that server's host name and
 * port within the stack.
 */
const variablesOf = (
  { environment }: UsersProgram,
  { resources, work }: InstanceAccess,
  { servers }: Application,
): Variables => {
  const nodes = servers.map((address) => ({ name: address.host, address }));
  const urls = servers.map(({ host, port }) => `${host}:${port}`);
  const addresses = { nodes: urls, url: urls[0] ?? '', sentinels: [], variables: {} };
  // The PORT that the test adds is a port of this machine, and is meant for the user's commands.
  // The container gets it only if the user has asked for that, with `--env 'PORT={listen}'`.
  const { PORT: _, ...templates } = resources.variables;
  const variables = hasPlaceholder(environment['PORT'], LISTEN)
    ? { ...templates, PORT: LISTEN }
    : templates;
  return fillPlaceholders(
    {
      on: 'other',
      environment: { ...work, ...environment },
      resources: { ...resources, variables },
    },
    { servers: { nodes }, addresses },
  ).environment;
};

export class Containers implements AsyncDisposable {
  readonly #application: Application;
  readonly #program: UsersProgram;
  readonly #refusals: Refusals;
  readonly #instances = new Map<string, InstanceContainer>();
  /** The forwarders by which a host name follows the primary. */
  readonly #opened: AsyncDisposable[] = [];

  constructor(application: Application, program: UsersProgram, refusals: Refusals) {
    this.#refusals = refusals;
    this.#application = application;
    this.#program = program;
  }

  /** Undefined before `add`. */
  of(instance: string): InstanceContainer | undefined {
    return this.#instances.get(instance);
  }

  /** The project's files, by the paths that they have in this instance's container. */
  filesOf(instance: string): ProjectFiles {
    const { name } = roleOf(this.#program.source, instance) as Role;
    return filesInContainer(this.#application.project, name);
  }

  /** The variables that the compose file gives this instance. */
  environmentOf(instance: string): Readonly<Record<string, unknown>> {
    const { name } = roleOf(this.#program.source, instance) as Role;
    return this.#application.project.services[name]?.environment ?? {};
  }

  /** Prepares the container of an instance, whose output goes into the folder `logs`. */
  async add(
    instance: string,
    access: InstanceAccess,
    logs: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { source, environment } = this.#program;
    const { resources, work } = access;
    const servers = await followingPrimary(access.servers, (resource) => {
      this.#opened.push(resource);
      return resource;
    });
    const role = roleOf(source, instance) as Role;
    const roleIndex = rolesOf(source).indexOf(role);
    const variables = variablesOf(this.#program, access, this.#application);
    const port = Number(resources.values['listen']);
    // `--env` can change the port in the container, as with `PORT=9000` or `HTTP_PORT={listen}`.
    const usesListen = Object.values(environment).some((value) => hasPlaceholder(value, LISTEN));
    const inside = (usesListen ? port : Number(variables['PORT'])) || undefined;
    const { project } = this.#application;
    const allVariables = {
      ...variablesOfService(project.services[role.name] as Service),
      ...variables,
    };
    const container = await this.#application.openInstance(
      {
        role: role.name,
        // Its number within its role: with two instances for each role, `c3` is the first instance
        // of the second role.
        number: Number(instance.slice(1)) - roleIndex * INSTANCES_PER_ROLE,
        // Maps each server's service name, which is its first host name, to the address at which
        // this instance reaches it.
        servers: new Map(
          servers.announced?.map(({ hostNames: [name = ''], link }) => [name, link]),
        ),
        ...outsideHostsOf(source, { project, variables: allVariables }, this.#refusals),
        sharedPorts: work[WORK_URL] ? [Number(new URL(work[WORK_URL]).port)] : [],
        // Only the first role gets requests.
        entrance: roleIndex === 0 && port ? { port, inside } : undefined,
        variables,
        output: join(logs, serviceOutputOf(instance)),
      },
      signal,
    );
    this.#instances.set(instance, container);
  }

  /** The containers themselves are removed with the run. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#opened.map((resource) => resource[Symbol.asyncDispose]()));
  }
}
