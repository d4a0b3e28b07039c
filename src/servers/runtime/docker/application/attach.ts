/** Connects to the standard streams of a container, as `docker attach` does. */

import { once } from 'node:events';
import { type Duplex, Writable } from 'node:stream';
import type { Container } from 'dockerode';
import type { CommandContext } from '../../application.ts';
import { call } from '../call.ts';

export type OnOutput = CommandContext['onOutput'];

/**
 * Splits the engine's stream into the output and the errors of a container.
 * @returns a promise that resolves when that stream has ended
 */
export const followOutput = (
  { modem }: Pick<Container, 'modem'>,
  stream: Duplex,
  onOutput: OnOutput,
): Promise<unknown> => {
  const sinkOf = (name: 'stdout' | 'stderr'): Writable =>
    new Writable({
      write(chunk: Buffer, _encoding, done) {
        onOutput(name, chunk);
        done();
      },
    });
  modem.demuxStream(stream, sinkOf('stdout'), sinkOf('stderr'));
  // An error also ends the stream. The exit code of the container tells what has happened.
  return Promise.race([once(stream, 'end'), once(stream, 'close')])
    .catch(() => {})
    .finally(() => stream.on('error', () => {}).destroy());
};

/**
 * Call this before the container starts, so that none of its output is missed. What is written to
 * the result goes to its standard input, if `stdin` is set.
 */
export const attach = (container: Container, name: string, stdin: boolean): Promise<Duplex> =>
  call(`attaching to ${name}`, () => {
    // dockerode's own `attach` also sends its options as a body, which the engine may pass on as the
    // container's input. An empty `file` takes the place of that body.
    const request = {
      path: `/containers/${container.id}/attach?`,
      method: 'POST',
      options: { stream: true, stdin, stdout: true, stderr: true },
      file: Buffer.alloc(0),
      isStream: true,
      hijack: true,
      statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
    };
    return new Promise<Duplex>((resolve, reject) => {
      container.modem.dial(request, (error: unknown, stream: unknown) =>
        error ? reject(error) : resolve(stream as Duplex),
      );
    });
  });
