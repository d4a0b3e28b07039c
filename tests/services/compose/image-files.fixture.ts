/**
 * Collects the files of a Docker image from this machine, and packs them into the tar archive that
 * an engine imports. `stand-ins.fixture.ts` makes its images with it. Nothing is copied to disk, so
 * a file can belong to any user of the image even if the tests do not run as root.
 */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { type Pack, pack } from 'tar-stream';

type Entry = { readonly mode: number; readonly owner?: number } & (
  | { readonly kind: 'folder' }
  | { readonly kind: 'link'; readonly target: string }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'copy'; readonly source: string }
);

/** As in Debian, each of these top-level folders is a link to the one of its name in /usr. */
const LINKED_FOLDERS = ['bin', 'sbin', 'lib', 'lib64'];

const withoutLinks = (path: string): string =>
  LINKED_FOLDERS.some((name) => path.startsWith(`/${name}/`)) ? `/usr${path}` : path;

export class ImageFiles {
  /** By path in the image. A folder comes before its contents. */
  readonly #entries = new Map<string, Entry>();
  /** The programs and plug-ins on this machine whose shared libraries the image needs. */
  readonly #binaries: string[] = [];

  constructor() {
    for (const name of LINKED_FOLDERS) {
      this.folder(`/usr/${name}`);
      this.link(`/${name}`, `usr/${name}`);
    }
  }

  /** `owner` is the id of both the user and the group. */
  folder(path: string, { mode = 0o755, owner = 0 } = {}): void {
    this.#add(path, { kind: 'folder', mode, owner });
  }

  link(path: string, target: string): void {
    this.#add(path, { kind: 'link', mode: 0o777, target });
  }

  text(path: string, text: string): void {
    this.#add(path, { kind: 'text', mode: 0o644, text });
  }

  /** Adds a file or a whole folder of this machine. Links are followed, unless they are broken. */
  copy(path: string, source = path): void {
    if (!existsSync(source)) return;
    const stats = statSync(source);
    if (!stats.isDirectory()) {
      this.#add(path, { kind: 'copy', mode: stats.mode & 0o100 ? 0o755 : 0o644, source });
      return;
    }
    this.folder(path);
    for (const name of readdirSync(source)) this.copy(join(path, name), join(source, name));
  }

  /** Adds a program or a plug-in of this machine, with the shared libraries that it needs. */
  binary(path: string, source = path): void {
    this.copy(path, source);
    this.#binaries.push(source);
  }

  /** The tar archive. The stream fails if a file cannot be read. */
  async archive(): Promise<Readable> {
    await this.#addLibraries();
    const archive = pack();
    this.#write(archive).catch((error: Error) => archive.destroy(error));
    return Readable.from(archive, { objectMode: false });
  }

  #add(path: string, entry: Entry): void {
    const realPath = withoutLinks(path);
    const parent = dirname(realPath);
    if (parent !== '/' && !this.#entries.has(parent)) this.folder(parent);
    this.#entries.set(realPath, entry);
  }

  async #addLibraries(): Promise<void> {
    // ldd exits with 1 if one of the programs is static or a script, but still lists the others.
    const { stdout } = await promisify(execFile)('ldd', this.#binaries).catch(
      (error: Error & { readonly stdout?: string }) => {
        if (!error.stdout) throw error;
        return { stdout: error.stdout };
      },
    );
    for (const library of new Set(stdout.match(/\/\S+(?= \(0x)/g))) this.copy(join(library));
    // Without it, the loader finds no library outside the usual folders.
    this.copy('/etc/ld.so.cache');
  }

  async #write(archive: Pack): Promise<void> {
    for (const [path, entry] of this.#entries) {
      const { mode, owner = 0 } = entry;
      const header = { name: path.slice(1), mode, uid: owner, gid: owner };
      if (entry.kind === 'folder') archive.entry({ ...header, type: 'directory' });
      if (entry.kind === 'link') {
        archive.entry({ ...header, type: 'symlink', linkname: entry.target });
      }
      if (entry.kind === 'text') archive.entry(header, entry.text);
      if (entry.kind === 'copy') archive.entry(header, await readFile(entry.source));
    }
    archive.finalize();
  }
}
