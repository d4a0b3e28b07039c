/**
 * Gives each instance of a service the variable PORT if the test sends it requests, so that the
 * user need not write `--env 'PORT={listen}'`. Only the requests decide that. They are stored with
 * the run, so a replay gets PORT too, although it has no `--env`.
 */

import { type Source, serviceOptionsOf, type Templates } from '../model/custom-lock.ts';
import { UsageError } from '../model/errors.ts';
import { hasPlaceholder } from '../model/placeholder.ts';
import { rolesOf, runsInContainers } from '../model/roles.ts';
import { appRequestsOf, LISTEN, recordsClient, type ServiceOptions } from '../model/service.ts';
import { requestScriptsOf, templatesOf, templateTextsOf } from './drivers/placeholders.ts';

/** A value such as that of APP_URL may only tell the application what to write into its links. */
const PUBLIC_ADDRESS = /^(?:https?:\/\/[\w.-]+|localhost):\{listen\}/;

const sendsHttp = (options: ServiceOptions): boolean =>
  recordsClient(options) || appRequestsOf(options).some((request) => 'http' in request);

const namesPort = (script: string): boolean =>
  hasPlaceholder(script, LISTEN) || /\$\{?PORT\b/.test(script);

/**
 * A command that names no port may reach the service through a queue. Such a service never listens,
 * so it gets no port for which the test would wait.
 */
export const requestsUsePort = (options: ServiceOptions): boolean =>
  sendsHttp(options) || requestScriptsOf(options).some(namesPort);

/**
 * With `--load`, only the test's own HTTP requests count. If a shell command uses a port then, the
 * user must pass that port to the program.
 */
const needsPort = (options: ServiceOptions): boolean =>
  options.load === undefined ? requestsUsePort(options) : sendsHttp(options);

/**
 * The templates of the variables of `--env`, with `PORT={listen}` if the requests need a port and
 * the program does not get `{listen}` in another way.
 * @throws UsageError if the user has set PORT to something else, or a file of `--env` is missing
 */
export const templatesWithPort = (
  source: Source,
  environment: Templates['variables'],
  hasUsersServers: boolean,
): Templates => {
  const templates = templatesOf(environment, hasUsersServers);
  const withPort = { ...templates, variables: { ...templates.variables, PORT: LISTEN } };
  // An application with roles finds its port in PORT, as with a Procfile. The user's own PORT is no
  // obstacle in containers: they keep it, and only the user's commands get ours.
  const maySetPort = environment['PORT'] === undefined || runsInContainers(source);
  if (rolesOf(source).length > 0 && maySetPort) {
    return requestsUsePort(serviceOptionsOf(source)) ? withPort : templates;
  }
  if (!needsPort(serviceOptionsOf(source))) return templates;
  const withListen = templateTextsOf(source, templates).filter((text) =>
    hasPlaceholder(text, LISTEN),
  );
  if (withListen.length > 0) {
    return maySetPort && withListen.every((text) => PUBLIC_ADDRESS.test(text))
      ? withPort
      : templates;
  }
  if (environment['PORT'] !== undefined) {
    throw new UsageError('--env PORT gives every instance the same port, and each needs its own', {
      hint: `Leave it out, and the test sets PORT itself. If the service takes its HTTP port from elsewhere, put ${LISTEN} there, such as --port ${LISTEN}.`,
    });
  }
  return withPort;
};
