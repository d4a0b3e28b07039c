/**
 * Pulls or builds the images of a stack. That happens before the first run, so that no run's
 * deadline includes a pull or a build.
 */

import { InfrastructureError, messageOf } from '../../../model/errors.ts';
import { runCompose } from '../stack/compose-program.ts';
import { builderOf, imageOf, type Project } from '../stack/project.ts';
import { type Stack, type StackServer, servicesOf, tcpPortsIn } from '../stack/stack.ts';
import { inspectImage } from './call.ts';
import { connectEngine } from './engine.ts';
import { leakyNetworkWarning } from './engine-kind.ts';
import { adviceOnRateLimit, imageId } from './images.ts';

/**
 * The builds that this process has made. A command makes many runs, and all must test the same
 * code. The next command builds again, and so sees what the user has changed.
 */
const builds = new Map<string, Promise<void>>();

/** The build uses the user's own files, since it may refer to other services. */
const buildOnce = (project: Project, builder: string, context: FetchContext): Promise<void> => {
  const image = imageOf(project, builder);
  const key = `${project.folder} ${image}`;
  if (!builds.has(key)) {
    context.say(`Building ${image} …`);
    const build = runCompose({ files: project.files }, ['build', builder], context.signal);
    builds.set(key, build);
    build.catch(() => builds.delete(key));
  }
  return builds.get(key) as Promise<void>;
};

interface FetchContext {
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

const pull = (project: Project, name: string, { say, signal }: FetchContext): Promise<void> => {
  const image = imageOf(project, name);
  say(`Pulling ${image} …`);
  // A minimal compose file, with which Compose pulls only this image.
  const services = { [name]: { image, platform: project.services[name]?.['platform'] } };
  const content = { name: project.name, services };
  return runCompose({ content, folder: project.folder }, ['pull', name], signal).catch(
    (error: unknown) => {
      const hint = adviceOnRateLimit(messageOf(error), image);
      throw hint && error instanceof InfrastructureError ? error.withHint(hint) : error;
    },
  );
};

/**
 * Gets each image that the engine lacks. If the application runs in containers, every image with a
 * `build` is rebuilt too, so that the current code is tested. No other image is ever replaced.
 * @returns the stack's servers. If the compose file names no port for a server, it gets the only
 * port that its image exposes, if any.
 */
export const fetchStackImages = async (
  stack: Stack,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<StackServer[]> => {
  const { project } = stack;
  const docker = await connectEngine();
  const warning = await leakyNetworkWarning(docker);
  if (warning !== undefined) say(warning);
  for (const [name] of servicesOf(stack)) {
    // One service may use the image that another builds.
    const builder = builderOf(project, name);
    const isUnderTest = builder !== undefined && stack.application.length > 0;
    if (!isUnderTest && (await imageId(docker, imageOf(project, name))) !== undefined) continue;
    if (builder === undefined) await pull(project, name, { say, signal });
    else await buildOnce(project, builder, { say, signal });
  }
  const exposedPort = async (image: string): Promise<number | undefined> => {
    const { Config } = await inspectImage(docker, image);
    const ports = tcpPortsIn(Object.keys(Config.ExposedPorts ?? {}));
    return ports.length === 1 ? ports[0] : undefined;
  };
  return Promise.all(
    stack.servers.map(async (server) => ({
      ...server,
      port: server.port ?? (await exposedPort(imageOf(project, server.name))),
    })),
  );
};
