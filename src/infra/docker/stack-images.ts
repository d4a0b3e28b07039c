/** Gets the images of a stack before the first run, so that no run's deadline includes a pull or a build. */
import { runCompose } from '../stack/compose-program.ts';
import { imageOf } from '../stack/project.ts';
import { type Stack, type StackServer, servicesOf, tcpPortsIn } from '../stack/stack.ts';
import { call } from './call.ts';
import { connectEngine } from './engine.ts';
import { imageId } from './images.ts';

/** An image that is there is never replaced. @returns the servers, with the ports that only their images tell */
export const fetchStackImages = async (stack: Stack, say: (line: string) => void, signal: AbortSignal): Promise<StackServer[]> => {
  const { project } = stack;
  const docker = await connectEngine();
  // One service may use the image that another builds.
  const buildsFirst = servicesOf(stack).toSorted(([, one], [, other]) => Number('build' in other) - Number('build' in one));
  for (const [name, { build, platform }] of buildsFirst) {
    const image = imageOf(project, name);
    if ((await imageId(docker, image)) !== undefined) continue;
    say(`${build ? 'Building' : 'Pulling'} ${image} …`);
    const content = { name: project.name, services: { [name]: { image, build, platform } }, secrets: project.secrets };
    await runCompose({ content, folder: project.folder }, [build ? 'build' : 'pull', name], signal);
  }
  const exposedPort = async (image: string): Promise<number | undefined> => {
    const { Config } = await call(`looking at the image ${image}`, () => docker.getImage(image).inspect());
    const ports = tcpPortsIn(Object.keys(Config.ExposedPorts ?? {}));
    return ports.length === 1 ? ports[0] : undefined;
  };
  return Promise.all(
    stack.servers.map(async (server) => ({ ...server, port: server.port ?? (await exposedPort(imageOf(project, server.name))) })),
  );
};
