/**
 * Runs a container's process with native/preload.c, and sets its process controls (wall clock, disk
 * delay) by a command inside.
 */
import { readFileSync } from 'node:fs';
import type Docker from 'dockerode';
import type { Container } from 'dockerode';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import {
  CONTROLS_FILE_SIZE,
  controlBytes,
  controlOffset,
  controlsEnvironment,
  type ProcessControl,
  preloadLibrary,
} from '../preload.ts';
import { call } from './call.ts';
import { writeContainerFiles } from './files.ts';

const LIBRARY = '/redlock-chaos/preload.so';
const FILE = '/redlock-chaos/knobs';

export const CONTROLS_ENVIRONMENT = controlsEnvironment(LIBRARY, FILE);

/**
 * The library for an image.
 * @throws UsageError if there is none for its architecture
 */
export const preloadFor = async (docker: Docker, image: string): Promise<Buffer> => {
  const { Architecture } = await call(`looking at the image ${image}`, () =>
    docker.getImage(image).inspect(),
  );
  return readFileSync(preloadLibrary(Architecture, `the image ${image}`));
};

/**
 * Writable for all, since a command inside writes it as the server's user. The process has mapped
 * the file, so it must not be replaced.
 */
const controlsFile = (content: Buffer) => ({ path: FILE, content, mode: 0o666, uid: 0, gid: 0 });

/** Must be called before the container starts. */
export const copyControls = (container: Container, library: Buffer): Promise<void> =>
  writeContainerFiles(container, [
    { path: LIBRARY, content: library, mode: 0o755, uid: 0, gid: 0 },
    controlsFile(Buffer.alloc(CONTROLS_FILE_SIZE)),
  ]);

/**
 * The engine's exit codes for a command that is not in the image. One without a shell, such as
 * etcd's, has a static program, which loads no library. So this is no error: the proof of the fault
 * says that the clock did not move.
 */
const NO_SHELL: readonly number[] = [126, 127];

/** Bytes as arguments for `printf` of sh. */
const octal = (bytes: Buffer): string =>
  [...bytes].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/**
 * Writes all values in place: `1<>` opens the file without truncating it. A dead container runs no
 * command, so it gets a new file for its next start.
 * @throws InfrastructureError
 */
export const setContainerControl = async (
  container: Container,
  name: string,
  values: ReadonlyMap<ProcessControl, Millis>,
  isDead: boolean,
): Promise<void> => {
  const bytes = Buffer.alloc(CONTROLS_FILE_SIZE);
  for (const [control, value] of values) controlBytes(value).copy(bytes, controlOffset(control));
  if (isDead) return writeContainerFiles(container, [controlsFile(bytes)]);
  const script = `printf '${octal(bytes)}' 1<>${FILE}`;
  const what = `setting a process control of ${name}`;
  const exec = await call(what, (abortSignal) =>
    container.exec({
      Cmd: ['sh', '-c', script],
      AttachStdout: true,
      AttachStderr: true,
      Env: ['LD_PRELOAD='],
      abortSignal,
    }),
  );
  const output = await call(what, (abortSignal) => exec.start({ abortSignal }));
  await call(what, () => output.resume().toArray());
  const { ExitCode } = await call(what, (abortSignal) => exec.inspect({ abortSignal }));
  if (ExitCode !== 0 && !NO_SHELL.includes(ExitCode ?? 0)) {
    throw new InfrastructureError(`Docker, ${what}: the command inside ended with ${ExitCode}`);
  }
};
