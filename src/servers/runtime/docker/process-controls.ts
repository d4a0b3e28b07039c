/**
 * Copies the preload library into a server's container, and sets the process controls while the
 * server runs. The library reads them from a small file that it has mapped into memory.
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
import { call, inspectImage } from './call.ts';
import { writeContainerFiles } from './files.ts';

const LIBRARY_PATH = '/redlock-chaos/preload.so';
const CONTROLS_PATH = '/redlock-chaos/knobs';

export const CONTROLS_ENVIRONMENT = controlsEnvironment(LIBRARY_PATH, CONTROLS_PATH);

/**
 * The content of the preload library for an image's architecture.
 * @throws UsageError if there is none for it
 */
export const preloadFor = async (docker: Docker, image: string): Promise<Buffer> => {
  const { Architecture } = await inspectImage(docker, image);
  return readFileSync(preloadLibrary(Architecture, `the image ${image}`));
};

/**
 * The file is writable for all, since a command in the container writes it as the server's user.
 */
const controlsFile = (content: Buffer) => ({
  path: CONTROLS_PATH,
  content,
  mode: 0o666,
  uid: 0,
  gid: 0,
});

/**
 * Copies the library, and a file with all controls at zero. Call it before the container starts.
 */
export const copyControls = (container: Container, library: Buffer): Promise<void> =>
  writeContainerFiles(container, [
    { path: LIBRARY_PATH, content: library, mode: 0o755, uid: 0, gid: 0 },
    controlsFile(Buffer.alloc(CONTROLS_FILE_SIZE)),
  ]);

/**
 * The engine's exit codes for a command that is not in the image. An image without a shell, such as
 * etcd's, has a static program, which loads no library anyway. So this is no error here: the run's
 * later check of the fault reports that the clock did not move.
 */
const NO_SHELL_EXIT_CODES: readonly number[] = [126, 127];

/** Bytes as arguments for `printf` of sh. */
const asOctalEscapes = (bytes: Buffer): string =>
  [...bytes].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/**
 * Writes all values. A running server has mapped the file, so a shell in its container changes it
 * in place: `1<>` opens a file without truncating it. A dead container runs no command, so it gets
 * a new file for its next start.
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
  const script = `printf '${asOctalEscapes(bytes)}' 1<>${CONTROLS_PATH}`;
  const what = `setting a process control of ${name}`;
  const exec = await call(what, (abortSignal) =>
    container.exec({
      Cmd: ['sh', '-c', script],
      AttachStdout: true,
      AttachStderr: true,
      Env: ['LD_PRELOAD='], // this shell runs without the library
      abortSignal,
    }),
  );
  const output = await call(what, (abortSignal) => exec.start({ abortSignal }));
  // The output ends when the command does.
  await call(what, () => output.resume().toArray());
  const { ExitCode } = await call(what, (abortSignal) => exec.inspect({ abortSignal }));
  if (ExitCode !== 0 && !NO_SHELL_EXIT_CODES.includes(ExitCode ?? 0)) {
    throw new InfrastructureError(`Docker, ${what}: the command inside ended with ${ExitCode}`);
  }
};
