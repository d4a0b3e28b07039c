/** Chooses the roles of an application from its compose file. The first role gets the requests. */
import { UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import { servicesDeclaredBy, servicesUsedBy } from './addresses.ts';
import { isPort, labelledKindOf, labelledPortOf } from './labels.ts';
import { isIntermediary } from './products.ts';
import { builderOf, buildOf, type Project, replicasOf, type Service } from './project.ts';
import { type Purpose, WEB_COMMAND, WORKER_COMMAND, WORKER_WORD } from './purposes.ts';
import { hasWord, programOf, variablesOf } from './service-program.ts';
import { type StackRole, tcpPortsIn } from './stack.ts';

export type Purposes = ReadonlyMap<string, Purpose>;

/**
 * The usual ports of debuggers and of live reloading, for Node.js, Python, Java, Ruby, Go and PHP.
 */
const DEBUGGER_PORTS = [
  9229, 9230, 5858, 5678, 5005, 1234, 12_345, 26_162, 2345, 40_000, 9003, 35_729, 24_678,
];
const DEBUGGER_OPTION =
  /(?:--inspect(?:-brk)?=|debugpy.*?--listen |jdwp\S*address=)(?:\S*:)?(\d+)/g;
const PORT_OPTION = /(?:--port[ =]|\s-p |(?:0\.0\.0\.0|\[::\]|\s0?):)(\d{2,5})\b/g;

const WEB_WORD = /^(web(app)?|api|app|backend|server|django|rails|http|gateway)$/;
const FRONT_WORD = /^(front(end)?|client|ui|spa|www|website|landing|react|vue|angular|next(js)?)$/;

/** The ports on which a service may serve HTTP, the likeliest first. */
const portsOf = (project: Project, name: string): number[] => {
  const labelled = labelledPortOf(project, name);
  if (labelled !== undefined) return [labelled];
  const service = project.services[name] as Service;
  const variables = variablesOf(service);
  const { command, exposed } = programOf(project, name);
  const portsIn = (text: string, option: RegExp): number[] =>
    [...text.matchAll(option)].map(([, port]) => Number(port));
  const debuggers = [
    ...DEBUGGER_PORTS,
    ...portsIn([command, ...Object.values(variables)].join(' '), DEBUGGER_OPTION),
  ];
  const ports = [
    ...service.ports.filter(({ protocol }) => protocol === 'tcp').map(({ target }) => target),
    ...tcpPortsIn(service.expose),
    Number(variables['PORT']),
    // Only the last step counts, since an earlier one may wait for a database with `-p 5432`.
    ...portsIn(command.split(/&&|;| -- /).at(-1) ?? '', PORT_OPTION),
    ...tcpPortsIn(exposed),
  ];
  return [...new Set(ports)].filter((port) => isPort(String(port)) && !debuggers.includes(port));
};

const isWorker = (project: Project, name: string): boolean => {
  const { command } = programOf(project, name);
  // A web server's command can mention workers too, as in `gunicorn --workers 4`.
  return hasWord(name, WORKER_WORD) || (WORKER_COMMAND.test(command) && !WEB_COMMAND.test(command));
};

/**
 * How much a service looks like the one that serves HTTP. A port label outweighs everything else.
 */
const webScoreOf = (project: Project, name: string): number => {
  const service = project.services[name] as Service;
  const signs: readonly (readonly [applies: boolean, weight: number])[] = [
    [labelledPortOf(project, name) !== undefined, 16],
    [isWorker(project, name), -8],
    [service.ports.some(({ target }) => portsOf(project, name).includes(target)), 3],
    [WEB_COMMAND.test(programOf(project, name).command), 2],
    [hasWord(name, WEB_WORD), 2],
    [WEB_WORD.test(name), 1],
    [portsOf(project, name).length > 0, 1],
  ];
  return signs.reduce((sum, [applies, weight]) => sum + (applies ? weight : 0), 0);
};

/** Services with equal results run the same code. */
const buildKeyOf = (project: Project, name: string): string => {
  const build = buildOf(project, name);
  return JSON.stringify([build?.context, build?.dockerfile, build?.target]);
};

/**
 * Leaves out the project's own services that use no database, such as a front end. The variables
 * alone cannot tell, since a front end often shares one `env_file` with the back end.
 */
const backEndsAmong = (project: Project, purposes: Purposes, names: readonly string[]) => {
  const holdsData = (name: string): boolean =>
    ['server', 'store'].includes(purposes.get(name) ?? '') || isIntermediary(project, name);
  const looksLikeFront = (name: string): boolean =>
    hasWord(name, FRONT_WORD) && !servicesDeclaredBy(project, name).some(holdsData);
  const candidates = names.filter((name) => !looksLikeFront(name));
  const databaseClients = candidates.filter((name) =>
    servicesUsedBy(project, name).some(holdsData),
  );
  // If no service shows a database, the addresses may all be in the application's own configuration
  // files. Then only the names can tell.
  if (databaseClients.length === 0) return candidates.length > 0 ? candidates : names;
  return candidates.filter(
    (name) =>
      databaseClients.includes(name) ||
      isWorker(project, name) ||
      databaseClients.some((client) => buildKeyOf(project, client) === buildKeyOf(project, name)),
  );
};

/** The compose file lacks a service that the test needs. It may be in an inactive profile. */
export class MissingServiceError extends UsageError {}

/** The compose file has only servers, or only images that are built elsewhere. */
export class NoApplicationError extends MissingServiceError {}

const noRoleError = (project: Project, purposes: Purposes): UsageError => {
  const names = Object.keys(project.services);
  const built = names.filter((name) => builderOf(project, name) !== undefined);
  const candidates = names.filter((name) => purposes.get(name) === 'unknown');
  const reason =
    built.length === 0
      ? 'no service has `build:`'
      : `what it builds (${list(built)}) does not look like a web service or a worker`;
  return new NoApplicationError(`${project.file}: found no application to test, since ${reason}`, {
    hint:
      candidates.length > 0
        ? `Name your services, as in --service ${candidates[0]}.`
        : 'Name your services with --service. If they have profiles, set COMPOSE_PROFILES. If your application runs outside of Compose, give its command after `--`.',
    suggests: '--service',
  });
};

const guessedRoles = (project: Project, purposes: Purposes): string[] => {
  const names = Object.keys(project.services);
  const unlabelled = (purpose: Purpose): string[] =>
    names.filter(
      (name) =>
        purposes.get(name) === purpose &&
        labelledKindOf(project, name) === undefined &&
        builderOf(project, name) !== undefined &&
        replicasOf(project.services[name] as Service) > 0 &&
        !isIntermediary(project, name),
    );
  const labelled = names.filter(
    (name) => labelledKindOf(project, name) === 'application' && purposes.get(name) !== 'setup',
  );
  const roles = [...labelled, ...backEndsAmong(project, purposes, unlabelled('own code'))];
  // A scheduler that is the whole application is what the user wants to test.
  const chosen = roles.length > 0 ? roles : unlabelled('scheduler');
  if (chosen.length === 0) throw noRoleError(project, purposes);
  return chosen.toSorted((one, other) => webScoreOf(project, other) - webScoreOf(project, one));
};

/** Reads a value of `--service`, such as `web` or `web:8000`. */
const namedRole = (project: Project, text: string): StackRole => {
  const [, name = '', port] = /^([^:]*)(?::(.*))?$/s.exec(text) ?? [];
  if (!Object.hasOwn(project.services, name)) {
    throw new UsageError(`--service ${text}: ${project.file} has no such service`, {
      hint: `It has ${list(Object.keys(project.services))}. For a service with a profile, set COMPOSE_PROFILES.`,
    });
  }
  if (port === undefined) return { name, ports: portsOf(project, name) };
  if (isPort(port)) return { name, ports: [Number(port)] };
  throw new UsageError(`--service ${text}: "${port}" is not a port`, {
    hint: `Write the port inside the container, as in --service ${name}:8000.`,
  });
};

/**
 * The services to test. Without `--service`, they are guessed from the compose file.
 * @throws UsageError
 */
export const chooseRoles = (
  project: Project,
  purposes: Purposes,
  services: readonly string[],
): StackRole[] => {
  const serviceOptions = services.length > 0 ? services : guessedRoles(project, purposes);
  const roles = serviceOptions.map((text) => namedRole(project, text));
  const repeated = roles.find(({ name }, at) => roles.findIndex((role) => role.name === name) < at);
  if (repeated) throw new UsageError(`--service names ${repeated.name} twice`);
  return roles;
};
