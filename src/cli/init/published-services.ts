/**
 * Finds the application in a compose file that does not build it, and names a published image for
 * it. Such a file may just as well have only servers and third-party tools, so a pulled image needs
 * a further sign before it counts as the application.
 */
import { servicesUsedBy } from '../../servers/runtime/stack/addresses.ts';
import { labelledKindOf, ROLE_LABEL } from '../../servers/runtime/stack/labels.ts';
import { isIntermediary } from '../../servers/runtime/stack/products.ts';
import { imageOf, type Project, replicasOf } from '../../servers/runtime/stack/project.ts';
import { purposeOf, WORKER_WORD } from '../../servers/runtime/stack/purposes.ts';
import { hasWord, programOf, wordsOf } from '../../servers/runtime/stack/service-program.ts';
import { filesInFolder } from '../../testbed/project-files.ts';
import { hasAnyServer, serversIn } from './dependencies.ts';

const APPLICATION_WORD = /^(web(app)?|api|app|backend|server)$/;

/**
 * @param hasSource whether the folder has an application that could run on this machine. Then only
 *   several services, such as a web service and its worker, are preferred to it.
 */
const publishedServicesOf = (project: Project, hasSource: boolean): string[] => {
  const isDeployment = !hasAnyServer(serversIn(filesInFolder('.')));
  const candidates = Object.entries(project.services)
    .filter(([name, service]) => replicasOf(service) > 0 && !isIntermediary(project, name))
    .map(([name]) => name)
    .filter((name) => purposeOf(project, name) === 'unknown' && !labelledKindOf(project, name));
  const usesServer = (name: string): boolean =>
    servicesUsedBy(project, name).some(
      (other) => purposeOf(project, other) === 'server' || isIntermediary(project, other),
    );
  const withImageOf = (name: string): string[] =>
    candidates.filter((other) => imageOf(project, other) === imageOf(project, name));
  const isNamedLikeApplication = (name: string): boolean =>
    hasWord(name, APPLICATION_WORD) ||
    wordsOf(programOf(project, name).image).some((word) => wordsOf(project.name).includes(word));
  const clients = candidates.filter(usesServer);
  const main = clients.filter(
    (name) => withImageOf(name).length > 1 || isNamedLikeApplication(name),
  );
  // In a folder that only deploys a product, the sole client of its servers is that product.
  if (main.length === 0) return isDeployment && clients.length === 1 ? clients : [];
  // A worker may have an image of its own, from the same publisher.
  const publisherOf = (name: string): string => imageOf(project, name).replace(/[^/]*$/, '');
  const workers = clients.filter(
    (name) => hasWord(name, WORKER_WORD) && main.map(publisherOf).includes(publisherOf(name)),
  );
  const names = [...new Set([...main.flatMap(withImageOf), ...workers])];
  return hasSource && names.length === 1 ? [] : names;
};

/** The project with a label on each service of its published application, if it has one. */
export const withPublishedApplication = (
  project: Project,
  hasSource: boolean,
): Project | undefined => {
  const names = publishedServicesOf(project, hasSource);
  if (names.length === 0) return undefined;
  const services = Object.entries(project.services).map(([name, service]) => [
    name,
    names.includes(name)
      ? { ...service, labels: { ...service.labels, [ROLE_LABEL]: 'application' } }
      : service,
  ]);
  return { ...project, services: Object.fromEntries(services) };
};
