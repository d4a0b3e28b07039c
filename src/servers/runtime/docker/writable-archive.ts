/**
 * Makes the files of a tar archive writable for all users. Docker Desktop lets any user of a
 * container write to a shared folder, but shows its files as root's. A copy in a volume would
 * enforce that owner, and a service with `USER node` could no longer write to `.:/app`.
 */

import type { Readable } from 'node:stream';
import { withHeaders } from './files.ts';

/** Lets everybody read and write, and also execute if the owner may. */
const openMode = (mode = 0): number => mode | 0o666 | (mode & 0o100 ? 0o111 : 0);

export const writableForAll = (archive: NodeJS.ReadableStream): Readable =>
  withHeaders(archive, (header) => ({ ...header, mode: openMode(header.mode) }));
