/** Leads from a frame in compiled JavaScript to the source that the user edits. */

import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapping } from 'node:module';
import { posix } from 'node:path';
import type { ProjectFiles } from '../../../../testbed/project-files.ts';
import { percentDecoded } from '../../service/decode.ts';
import { type Frame, pathOfUrl } from './frames.ts';

const JAVASCRIPT = /\.[cm]?js$/;
const MAP_COMMENT = /\/\/[#@] sourceMappingURL=(\S+)\s*$/gm;
const INLINE_MAP = /^data:[^,]*?(;base64)?,(.*)/;
const QUERY = /[?#].*/;
/** With `--enable-source-maps`, Node.js may put the bundle's folder in front of such a name. */
const BUNDLER_URL = /(?:^|\/)(?:webpack|turbopack):\/+(.*?)(?:\?.*)?$/;

interface LoadedMap {
  readonly map: SourceMap;
  readonly folder: string;
  readonly sourceRoot: string;
}

const hasSource = (entry: Partial<SourceMapping>): entry is SourceMapping =>
  typeof entry.originalSource === 'string';

export class SourceMaps {
  readonly #files: ProjectFiles;
  readonly #maps = new Map<string, LoadedMap | undefined>();

  constructor(files: ProjectFiles) {
    this.#files = files;
  }

  /** Bundles and their maps are often too large for `ProjectFiles.read`. */
  #read(path: string): string {
    return readFileSync(this.#files.readablePathOf(path), 'utf8');
  }

  /** The map at `url`, as the comment in the file `path` has it. Undefined if it is unusable. */
  #loadFrom(url: string, path: string): LoadedMap | undefined {
    try {
      const [, base64, data] = INLINE_MAP.exec(url) ?? [];
      const mapPath = data
        ? path
        : posix.join(posix.dirname(path), percentDecoded(url.replace(QUERY, '')));
      const inline =
        data && Buffer.from(percentDecoded(data), base64 ? 'base64' : 'utf8').toString();
      const payload = JSON.parse(inline ?? this.#read(mapPath));
      const sourceRoot = String(payload.sourceRoot ?? '');
      return { map: new SourceMap(payload), folder: posix.dirname(mapPath), sourceRoot };
    } catch {
      return undefined;
    }
  }

  /** The address in the last comment of this file that names a map. */
  #mapUrlIn(path: string): string | undefined {
    try {
      return [...this.#read(path).matchAll(MAP_COMMENT)].at(-1)?.[1];
    } catch {
      return undefined;
    }
  }

  /**
   * A build may write the map next to its file, and still leave out the comment, or name the address
   * of a CDN there.
   */
  #load(path: string): LoadedMap | undefined {
    const url = this.#mapUrlIn(path);
    const beside = `${encodeURIComponent(posix.basename(path))}.map`;
    const named = url === undefined ? undefined : this.#loadFrom(url, path);
    return named ?? this.#loadFrom(beside, path);
  }

  /**
   * A bundler names a source as in `webpack://shop/./src/pay.ts`. The package's name is optional,
   * and the rest starts at the folder of the build, which encloses the bundle.
   */
  #pathOfBundled(url: string, bundleFolder: string): string | undefined {
    const [, name] = BUNDLER_URL.exec(url) ?? [];
    if (name === undefined) return undefined;
    // Otherwise the `index.js` of a library could be taken for that of the project.
    if (name.includes('node_modules/')) return name;
    // The name of a package has up to two parts.
    const paths = [0, 1, 2].map((parts) => name.split('/').slice(parts).join('/')).filter(Boolean);
    const folders = bundleFolder.split('/').map((_, up) => `${bundleFolder}${'/..'.repeat(up)}`);
    const candidates = [...folders.slice(1), '.'].flatMap((folder) =>
      paths.map((path) => posix.join(folder, path)),
    );
    return candidates.find(this.#files.has) ?? posix.normalize(name);
  }

  #pathOfSource(source: string, { folder, sourceRoot }: LoadedMap): string {
    const url = pathOfUrl(sourceRoot ? `${sourceRoot.replace(/\/$/, '')}/${source}` : source);
    const path = posix.isAbsolute(url) ? posix.normalize(url) : posix.join(folder, url);
    // A `sourceRoot` such as `/`, which error trackers ask for, says nothing of the disk.
    const rootless = sourceRoot
      ? [folder, `${folder}/../src`, 'src', '.'].map((root) => posix.join(root, source))
      : [];
    return (
      this.#pathOfBundled(url, folder) ??
      [path, percentDecoded(path), ...rootless].find(this.#files.has) ??
      path
    );
  }

  /** Undefined if no map covers the frame, as when the runtime has already followed it. */
  originOf(frame: Frame): Frame | undefined {
    const { path, line, column } = frame;
    const bundled = this.#pathOfBundled(path, path.replace(BUNDLER_URL, ''));
    if (bundled) return { ...frame, path: bundled };
    if (!JAVASCRIPT.test(path)) return undefined;
    const loaded = this.#maps.getOrInsertComputed(path, () => this.#load(path));
    if (!loaded) return undefined;
    const entry = loaded.map.findEntry(line - 1, (column ?? Number.POSITIVE_INFINITY) - 1);
    // For a line that the compiler has added, `findEntry` gives the entry of an earlier line.
    if (!hasSource(entry) || entry.generatedLine !== line - 1) return undefined;
    return {
      ...frame,
      path: this.#pathOfSource(entry.originalSource, loaded),
      line: entry.originalLine + 1,
      column: entry.originalColumn + 1,
    };
  }
}
