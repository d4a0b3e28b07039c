/**
 * Gets the images of a stack before the first run, so that no run's deadline includes a pull or a
 * build.
 */
import { runCompose } from '../stack/compose-program.ts';
import { imageOf } from '../stack/project.ts';
import { type Stack, type StackServer, servicesOf, tcpPortsIn } from '../stack/stack.ts';
import { call } from './call.ts';
import { connectEngine } from './engine.ts';
import { imageId } from './images.ts';

/**
 * An image that is there is never replaced.
 * @returns the servers, with the ports that only their images tell
 */
export const fetchStackImages = async (
  stack: Stack,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<StackServer[]> => {
  const { project } = stack;
  const docker = await connectEngine();
  for (const [name, { platform }] of servicesOf(stack)) {
    const image = imageOf(project, name);
    if ((await imageId(docker, image)) !== undefined) continue;
    // One service may use the image that another builds.
    const builder = [name, ...Object.keys(project.services)].find(
      (one) => project.services[one]?.['build'] && imageOf(project, one) === image,
    );
    say(`${builder === undefined ? 'Pulling' : 'Building'} ${image} …`);
    const content = { name: project.name, services: { [name]: { image, platform } } };
    if (builder === undefined) {
      await runCompose({ content, folder: project.folder }, ['pull', name], signal);
    }
    // From the user's own files: a build may refer to other services.
    else {
      await runCompose({ files: project.files }, ['build', builder], signal);
    }
  }
  const exposedPort = async (image: string): Promise<number | undefined> => {
    const { Config } = await call(`looking at the image ${image}`, () =>
      docker.getImage(image).inspect(),
    );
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
