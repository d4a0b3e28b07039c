/**
 * Reads the log of a Docker container as text. The engine sends it as a series of frames, each with
 * a piece of stdout or stderr.
 */
import type { Container } from 'dockerode';
import { call } from './call.ts';

const HEADER_BYTES = 8;

/**
 * Joins the contents of all frames. The header of each has one byte for the stream, three of
 * padding, and four for the length. See "attach" in https://docs.docker.com/reference/api/engine/
 */
export const decodeLogs = (stream: Buffer): string => {
  const parts: Buffer[] = [];
  for (let at = 0; at + HEADER_BYTES <= stream.length;) {
    const length = stream.readUInt32BE(at + 4);
    parts.push(stream.subarray(at + HEADER_BYTES, at + HEADER_BYTES + length));
    at += HEADER_BYTES + length;
  }
  return Buffer.concat(parts).toString('utf8');
};

export const readLog = async (container: Container, name: string): Promise<string> => {
  const options = { stdout: true, stderr: true, follow: false } as const;
  return decodeLogs(
    await call(`reading the log of ${name}`, (abortSignal) =>
      container.logs({ ...options, abortSignal }),
    ),
  );
};
