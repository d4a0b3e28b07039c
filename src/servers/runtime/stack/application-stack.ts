/**
 * Chooses the stack for a test of the application's own containers. Take a compose file with `web`,
 * `worker`, `db`, `migrate`, `mail` and `nginx`. Then `web` and `worker` are the roles under test,
 * `db` is a server, which gets a proxy and faults, `migrate` runs once as a setup, `mail` runs as
 * support without faults, and `nginx` is not started.
 *
 * What the user names in options comes first, then the label `redlock-chaos.role`, then our guess.
 */
import { UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import { adaptServices } from './adapt-services.ts';
import { servicesDeclaredBy, servicesUsedBy } from './addresses.ts';
import { caveatsOf, outsideVariablesOf } from './caveats.ts';
import { checkIsolable } from './check-isolable.ts';
import { labelledKindOf, ROLE_LABEL } from './labels.ts';
import { withHooksAsServices } from './pre-start.ts';
import { isIntermediary, productOf } from './products.ts';
import {
  builderOf,
  dependenciesOf,
  imageOf,
  type Project,
  replicasOf,
  type Service,
} from './project.ts';
import { type Purpose, purposeOf } from './purposes.ts';
import { chooseRoles, MissingServiceError, type Purposes } from './roles.ts';
import type { Variables } from './service-program.ts';
import { type Stack, serverOf } from './stack.ts';

/** A run has this many proxies for servers. Further servers run as support. */
const MAX_SERVERS = 5;

export interface ApplicationChoice {
  /** The values of `--service`, such as `web` or `web:8000`. May be empty. */
  readonly services: readonly string[];
  /**
   * The services that the user has named as servers, by a placeholder such as `{db}` in `--env`.
   * May be empty.
   */
  readonly servers: readonly string[];
  /**
   * The variables of `--env`. They count in place of the file's when we look at what the roles
   * connect to. The stack's project does not contain them.
   */
  readonly variables?: Variables;
}

interface Survey {
  readonly project: Project;
  readonly purposes: Purposes;
  readonly roles: readonly string[];
  /** The other services that may be started. */
  readonly available: readonly string[];
}

const hasPurpose = ({ purposes }: Survey, name: string, ...wanted: Purpose[]): boolean =>
  wanted.includes(purposes.get(name) as Purpose);

/** Whether the project builds the service's image, or a role runs the same published one. */
const hasOwnImage = ({ project, roles }: Survey, name: string): boolean =>
  builderOf(project, name) !== undefined ||
  roles.some((role) => imageOf(project, role) === imageOf(project, name));

/** A database that is neither SQL nor Redis. */
const isOtherStore = (survey: Survey, name: string): boolean =>
  hasPurpose(survey, name, 'store') || productOf(survey.project, name) === 'mongodb';

/** These services, and all that `next` leads to from them. */
const reachedFrom = (names: readonly string[], next: (name: string) => string[]): string[] => {
  const reached = new Set(names);
  for (const name of reached) for (const other of next(name)) reached.add(other);
  return [...reached];
};

/**
 * Whether the service is not for tests, serves no other non-role service, and is no replica. Then
 * the application probably uses it, through an address in its own configuration files.
 */
const isUnclaimed = (survey: Survey, name: string): boolean => {
  const { project, available } = survey;
  const isForTests = /test/i.test(name);
  if (isForTests) return false;
  const servesAnotherService = available.some(
    (other) =>
      hasPurpose(survey, other, 'unknown', 'backing', 'own code') &&
      servicesUsedBy(project, other).includes(name),
  );
  if (servesAnotherService) return false;
  // A server that uses another server is taken for its replica.
  const isReplica = servicesUsedBy(project, name).some(
    (other) => hasPurpose(survey, other, 'server') && !isOtherStore(survey, other),
  );
  return !isReplica;
};

const chooseServers = (survey: Survey, named: readonly string[]): string[] => {
  const { project, roles, available } = survey;
  // A role also uses the servers of its pooler, and of the team's other code, such as a migration.
  // It does not use the database of a third-party service such as Keycloak.
  const actsForRoles = (name: string): boolean =>
    roles.includes(name) ||
    isIntermediary(project, name) ||
    (hasOwnImage(survey, name) && hasPurpose(survey, name, 'setup', 'own code'));
  const used = reachedFrom(roles, (name) =>
    actsForRoles(name) ? servicesUsedBy(project, name) : [],
  );
  // If any of these servers is known to be used, we do not guess. The `named` ones are added at the
  // end.
  const usedOrUnclaimed = (names: readonly string[]): string[] =>
    names.some((name) => used.includes(name) || named.includes(name))
      ? names.filter((name) => used.includes(name))
      : names.filter((name) => isUnclaimed(survey, name));
  const unlabelled = available.filter((name) => labelledKindOf(project, name) === undefined);
  const ofProducts = (...products: string[]): string[] =>
    usedOrUnclaimed(unlabelled.filter((name) => products.includes(productOf(project, name) ?? '')));
  const sql = ofProducts('postgresql', 'mysql');
  const stores = usedOrUnclaimed(unlabelled.filter((name) => isOtherStore(survey, name)));
  const labelled = available.filter(
    (name) => labelledKindOf(project, name) === 'server' && !hasPurpose(survey, name, 'setup'),
  );
  // Beside an SQL database, another store such as MongoDB runs only as support.
  const guessed = [...(sql.length > 0 ? sql : stores), ...ofProducts('redis')];
  return [...new Set([...named, ...labelled, ...guessed])];
};

/** All services to start besides the roles, including the servers. */
const chooseOtherServices = (survey: Survey, servers: readonly string[]): string[] => {
  const { project, roles, available } = survey;
  // A reverse proxy that reads the Docker socket, as Traefik does, only leads requests to
  // containers. The test sends its requests straight to the instances.
  const isRouter = (name: string): boolean =>
    hasPurpose(survey, name, 'proxy') &&
    (project.services[name] as Service).volumes.some(({ source }) => source?.endsWith('.sock'));
  const servicesNeededBy = (name: string): string[] =>
    servicesUsedBy(project, name).filter((other) => {
      if (!available.includes(other) || hasPurpose(survey, other, 'tool')) return false;
      const isDeclared = servicesDeclaredBy(project, name).includes(other);
      if (isDeclared) return !isRouter(other);
      // `other` appears only in an address, and not in `depends_on` or `links`. The address of a
      // front end or a reverse proxy is usually for hyperlinks, and not for connections.
      const isFrontEnd = servicesDeclaredBy(project, other).some((used) => roles.includes(used));
      return !isFrontEnd && !hasPurpose(survey, other, 'proxy');
    });
  // These are started even if the file shows no service that uses them.
  const wanted = available.filter(
    (name) =>
      ['setup', 'support'].includes(labelledKindOf(project, name) ?? '') ||
      (hasPurpose(survey, name, 'scheduler') && hasOwnImage(survey, name)) ||
      ((hasPurpose(survey, name, 'backing') || isOtherStore(survey, name)) &&
        isUnclaimed(survey, name)),
  );
  const running = reachedFrom([...roles, ...servers, ...wanted], servicesNeededBy);
  const setups = available.filter((name) => {
    const used = servicesUsedBy(project, name);
    // If the file does not show what a setup uses, it counts only if it is the team's own code.
    const preparesStack =
      used.length === 0 ? hasOwnImage(survey, name) : used.some((other) => running.includes(other));
    // A setup that waits for a role cannot run, since the roles start after the setups.
    const waitsForRole = dependenciesOf(project, name).some((other) => roles.includes(other));
    return hasPurpose(survey, name, 'setup') && preparesStack && !waitsForRole;
  });
  return reachedFrom([...running, ...setups], servicesNeededBy).filter(
    (name) => !roles.includes(name),
  );
};

const noServerError = ({ project, roles }: Survey): UsageError => {
  const outside = outsideVariablesOf(project, roles);
  const note = outside.length > 0 ? `, and the test cannot reach what ${list(outside)} names` : '';
  return new MissingServiceError(
    `${project.file}: found no database or Redis for ${list(roles)} among its services${note}`,
    {
      hint: `Add the server in a second file and repeat --stack, or give its service the label \`${ROLE_LABEL}: server\`. If it has a profile, set COMPOSE_PROFILES.`,
      suggests: '--stack',
    },
  );
};

const withVariables = (project: Project, roles: readonly string[], variables: Variables) => {
  const services = Object.entries(project.services).map(([name, service]) => [
    name,
    roles.includes(name)
      ? { ...service, environment: { ...service.environment, ...variables } }
      : service,
  ]);
  return { ...project, services: Object.fromEntries(services) } as Project;
};

/**
 * Chooses the roles, the servers, the setups and the support of an application.
 * @throws UsageError if there is no role or no server, or if a needed service cannot run apart from
 *   the user's own containers
 */
export const chooseApplicationStack = (userProject: Project, choice: ApplicationChoice): Stack => {
  const project = withHooksAsServices(userProject);
  const names = Object.keys(project.services);
  if (names.length === 0) {
    throw new MissingServiceError(`${project.file}: it has no services`, {
      hint: 'If they have profiles, set COMPOSE_PROFILES.',
    });
  }
  const purposes = new Map(
    names.map((name) => [
      name,
      choice.servers.includes(name) ? 'server' : purposeOf(project, name),
    ]),
  ) as Purposes;
  const application = chooseRoles(project, purposes, choice.services);
  const roles = application.map(({ name }) => name);
  const roleThatIsServer = roles.find(
    (name) => choice.servers.includes(name) || productOf(project, name),
  );
  // A role that is also a server is an error only if `--service` or `--env` has caused the
  // conflict. A label may make a role of a service that merely looks like a server.
  if (
    roleThatIsServer !== undefined &&
    (choice.services.length > 0 || choice.servers.includes(roleThatIsServer))
  ) {
    throw new UsageError(
      `${project.file}: ${roleThatIsServer} is a server, and cannot be tested as a service`,
      {
        hint: '--service names your own services, such as web and worker.',
      },
    );
  }
  const available = names.filter(
    (name) =>
      !roles.includes(name) &&
      labelledKindOf(project, name) !== 'unused' &&
      replicasOf(project.services[name] as Service) > 0,
  );
  const withEnv = (original: Project): Project =>
    withVariables(original, roles, choice.variables ?? {});
  const survey = { project: withEnv(project), purposes, roles, available };
  const candidates = chooseServers(survey, choice.servers);
  if (candidates.length === 0) throw noServerError(survey);
  const servers = candidates.slice(0, Math.max(MAX_SERVERS, choice.servers.length));
  const otherServices = chooseOtherServices(survey, candidates);
  const setupsAndSupport = names.filter(
    (name) => otherServices.includes(name) && !servers.includes(name),
  );
  const adapted = adaptServices(project, [...roles, ...otherServices], roles);
  for (const name of [...roles, ...servers]) checkIsolable(adapted, name, true);
  for (const name of setupsAndSupport) checkIsolable(adapted, name, false);
  const stack: Stack = {
    project: adapted,
    application,
    servers: servers.map((name) => serverOf(adapted, name)),
    setups: setupsAndSupport.filter((name) => purposes.get(name) === 'setup'),
    support: setupsAndSupport.filter((name) => purposes.get(name) !== 'setup'),
  };
  return { ...stack, caveats: caveatsOf({ ...stack, project: withEnv(adapted) }, choice.servers) };
};
