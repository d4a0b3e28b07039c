/**
 * Pulls or builds the images of a stack, which is the part of the user's compose project that
 * `--stack` starts for each run. That happens before the first run, so that no run's deadline
 * includes a pull or a build.
 */
import { runCompose } from '../stack/compose-program.ts';
import { imageOf } from '../stack/project.ts';
import { type Stack, type StackServer, servicesOf, tcpPortsIn } from '../stack/stack.ts';
import { call } from './call.ts';
import { connectEngine } from './engine.ts';
import { imageId } from './images.ts';

/**
 * Gets each image that the engine lacks. One that it has is never replaced.
 * @returns the stack's servers. One whose port the compose file does not name gets the port that
 *   its image exposes, if there is exactly one.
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
      (candidate) =>
        project.services[candidate]?.['build'] && imageOf(project, candidate) === image,
    );
    say(`${builder === undefined ? 'Pulling' : 'Building'} ${image} …`);
    // A minimal compose file, with which Compose pulls only this image.
    const content = { name: project.name, services: { [name]: { image, platform } } };
    if (builder === undefined) {
      await runCompose({ content, folder: project.folder }, ['pull', name], signal);
    } else {
      // The build uses the user's own files, since it may refer to other services.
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
