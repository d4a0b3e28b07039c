/**
 * Copies the folders and files that the user's compose file mounts into a run's own volumes and
 * containers, so that a test never changes the originals.
 *
 * The engine reads them for us, through a helper container that mounts them and never starts. That
 * way owners and modes stay as a mount would show them, files that only a server's user may read
 * are included, and sockets are left out.
 */

import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { Container, MountSettings } from 'dockerode';
import { ScopedAbort } from '../../../model/deadline.ts';
import { InfrastructureError, messageOf, UsageError } from '../../../model/errors.ts';
import type { IsolateOptions } from '../stack/isolate.ts';
import type { PathCopy } from '../stack/mounts.ts';
import { call, callUnlessGone } from './call.ts';
import { isDesktop } from './engine-kind.ts';
import { COPY_LIMIT, readContainerFile, writeContainerFiles } from './files.ts';
import { writableForAll } from './writable-archive.ts';

const MOUNTED_AT = '/copy';
/** Larger folders are refused, since each run makes its own copy. */
const LARGEST_FOLDER_BYTES = 2 ** 30;

interface FolderCopy {
  readonly source: string;
  readonly volume: string;
  /** Whether the team's own code uses it, which may write there under any user. */
  readonly isForOwnCode: boolean;
}

export class StackCopier {
  readonly #docker: Docker;
  readonly #options: IsolateOptions;

  constructor(docker: Docker, options: IsolateOptions) {
    this.#docker = docker;
    this.#options = options;
  }

  /**
   * Copies a folder into a volume. A missing folder leaves the volume empty.
   * @throws UsageError if the folder is too large, InfrastructureError, or the signal's reason
   */
  async copyFolder(folder: FolderCopy, signal: AbortSignal): Promise<void> {
    try {
      await this.#copyFolder(folder, signal);
    } catch (error) {
      // Only the engine can tell whether the folder exists: it may be on another machine, or see
      // more than this user.
      if (!messageOf(error).includes('bind source path does not exist')) throw error;
    }
  }

  async #copyFolder(
    { source, volume, isForOwnCode }: FolderCopy,
    signal: AbortSignal,
  ): Promise<void> {
    // Docker Desktop lets any user write to a mounted folder, so the copy must allow that too.
    const needsWriteAccess = isForOwnCode && (await isDesktop(this.#docker));
    // Two containers are needed, because the engine locks a container while it reads or writes an
    // archive.
    await using from = await this.#mount({ Type: 'bind', Source: source, ReadOnly: true });
    await using to = await this.#mount({ Type: 'volume', Source: volume });
    using ended = new ScopedAbort();
    const stop = AbortSignal.any([signal, ended.signal]);
    async function* withSizeLimit(
      archive: AsyncIterable<Buffer | string>,
    ): AsyncIterable<Buffer | string> {
      let size = 0;
      for await (const chunk of archive) {
        size += chunk.length;
        if (size <= LARGEST_FOLDER_BYTES) {
          yield chunk;
        } else {
          ended.abort(
            new UsageError(
              `the mounted folder ${source} holds more than 1 GiB, and each run needs a copy of it`,
              {
                hint: 'Mount only the files and folders that the service reads. To start with this one empty, mount a volume at its path in a second compose file.',
              },
            ),
          );
        }
      }
    }
    const copy = async (): Promise<void> => {
      const original = await from.container.getArchive({ path: MOUNTED_AT, abortSignal: stop });
      const archive = needsWriteAccess ? writableForAll(original) : original;
      await to.container.putArchive(Readable.from(withSizeLimit(archive), { objectMode: false }), {
        path: '/',
        abortSignal: stop,
      });
    };
    try {
      await call(`copying ${source}`, copy, COPY_LIMIT);
    } catch (error) {
      stop.throwIfAborted(); // reports the size limit, not the broken request that it caused
      throw error;
    }
  }

  /**
   * Copies a file into a container that has not started yet.
   * @throws InfrastructureError
   */
  async copyFile(
    { source, target: path, edit }: Extract<PathCopy, { target: string }>,
    container: Container,
  ): Promise<void> {
    await using from = await this.#mount({ Type: 'bind', Source: source, ReadOnly: true });
    const file = await readContainerFile(from.container, MOUNTED_AT);
    if (!file) throw new InfrastructureError(`Docker cannot read ${source}`);
    // Latin-1 has a character for each byte, so an edit keeps the bytes of any other encoding.
    const content = edit
      ? Buffer.from(edit(file.content.toString('latin1')), 'latin1')
      : file.content;
    await writeContainerFiles(container, [{ ...file, content, path }]);
  }

  /**
   * @returns its files as a tar archive, or undefined if that has more than `mostBytes`
   * @throws InfrastructureError
   */
  async readVolume(volume: string, mostBytes: number): Promise<Buffer | undefined> {
    await using from = await this.#mount({ Type: 'volume', Source: volume, ReadOnly: true });
    const read = async (abortSignal: AbortSignal): Promise<Buffer | undefined> => {
      const chunks: Buffer[] = [];
      let size = 0;
      for await (const chunk of await from.container.getArchive({
        path: MOUNTED_AT,
        abortSignal,
      })) {
        size += chunk.length;
        if (size > mostBytes) return undefined;
        chunks.push(chunk as Buffer);
      }
      return Buffer.concat(chunks);
    };
    return await call(`reading the volume ${volume}`, read, COPY_LIMIT);
  }

  /**
   * @param tar a result of `readVolume`
   * @throws InfrastructureError
   */
  async writeVolume(volume: string, tar: Buffer): Promise<void> {
    await using to = await this.#mount({ Type: 'volume', Source: volume });
    await call(
      `filling the volume ${volume}`,
      (abortSignal) => to.container.putArchive(tar, { path: '/', abortSignal }),
      COPY_LIMIT,
    );
  }

  /**
   * Creates a helper container with this mount at `MOUNTED_AT`. Disposing of the result removes it.
   */
  async #mount(
    mount: Omit<MountSettings, 'Target'>,
  ): Promise<AsyncDisposable & { readonly container: Container }> {
    const { idleImage, labels } = this.#options;
    const HostConfig = { NetworkMode: 'none', Mounts: [{ ...mount, Target: MOUNTED_AT }] };
    const container = await call(
      `mounting ${mount.Source}`,
      (abortSignal) =>
        this.#docker.createContainer({
          Image: idleImage,
          Cmd: ['true'],
          Labels: labels,
          HostConfig,
          abortSignal,
        }),
      COPY_LIMIT,
    );
    // The end of the run removes a container that is left here.
    const remove = (): Promise<void> =>
      callUnlessGone(`unmounting ${mount.Source}`, (abortSignal) =>
        container.remove({ v: true, abortSignal }),
      ).catch(() => {});
    return { container, [Symbol.asyncDispose]: remove };
  }
}
