/** Finds the project's file behind a frame. A frame that fits several files gets none. */

import { posix, relative } from 'node:path';
import type { ProjectFiles } from '../../../../testbed/project-files.ts';
import type { Frame } from './frames.ts';
import { isOfLibrary, isOfRuntime, pathInPackage } from './packages.ts';
import { SourceMaps } from './source-maps.ts';
import { hasWord, type SourceFrame, shortNameOf } from './source-text.ts';
import type { Stack } from './stacks.ts';

/** The packages of the JVM make deep folders. */
const DEEPEST_FOLDER = 16;
const JVM_PACKAGE = /^package\s+([\w.]+)/m;
const MAKES_ERROR = /^\s*raise\b|\b(?:throw new|new \w*(?:Error|Exception))\b/;
/** A minifier gives its functions names of up to this length. */
const MINIFIED_NAME = 2;

/** A build may rename a function, and the new name would mean nothing to the user. */
const hasNameOfSource = (frame: Frame, source: readonly string[]): boolean => {
  const name = shortNameOf(frame) ?? '';
  return name.length > MINIFIED_NAME && source.some((text) => hasWord(text, name));
};

export class ProjectCode {
  readonly #files: ProjectFiles;
  readonly #folder: string;
  readonly #maps: SourceMaps;
  #paths: readonly string[] | undefined;

  /**
   * @param files the project's files, as the instance sees them
   * @param folder the folder in which the test runs
   */
  constructor(files: ProjectFiles, folder: string) {
    this.#files = files;
    this.#folder = folder;
    this.#maps = new SourceMaps(files);
  }

  #endingWith(end: string): string[] {
    this.#paths ??= this.#files.list(DEEPEST_FOLDER);
    return this.#paths.filter((path) => `/${path}`.endsWith(`/${end}`));
  }

  #candidatesFor({ path, runtime }: Frame): string[] {
    if (runtime === 'jvm') {
      // Kotlin's folders need not follow its packages, so the declaration decides.
      return this.#endingWith(posix.basename(path)).filter((candidate) => {
        const declared = JVM_PACKAGE.exec(this.#files.read(candidate))?.[1];
        return (declared?.replaceAll('.', '/') ?? '.') === posix.dirname(path);
      });
    }
    if (this.#files.has(path)) return [path];
    // A frame without a runtime comes from a comment in the SQL. Marginalia, which writes such
    // comments for Rails, puts a slash in front of a relative path.
    return this.#endingWith(runtime ? path : path.replace(/^\//, ''));
  }

  #inProject(frame: Frame): Pick<SourceFrame, 'file' | 'source'> | undefined {
    if (pathInPackage(frame) !== undefined) return undefined;
    const [path, ...others] = this.#candidatesFor(frame);
    if (path === undefined || others.length > 0) return undefined;
    const file = relative(this.#folder, this.#files.locate(path));
    const source = this.#files.read(path).split('\n');
    return frame.line > source.length || file.startsWith('../') ? undefined : { file, source };
  }

  #outsideProject(frame: Frame): Omit<SourceFrame, 'line'> | undefined {
    if (isOfLibrary(frame)) return undefined;
    const source = this.#files.read(frame.path).split('\n');
    return { file: pathInPackage(frame) ?? frame.path, isOutside: true, source };
  }

  #resolve(printed: Frame): SourceFrame | undefined {
    if (isOfRuntime(printed)) return undefined;
    const origin = pathInPackage(printed) === undefined ? this.#maps.originOf(printed) : undefined;
    const frame = origin ?? printed;
    const found = this.#inProject(frame) ?? this.#outsideProject(frame);
    if (!found) return undefined;
    const name = !origin || hasNameOfSource(frame, found.source) ? frame.function : undefined;
    return { ...found, line: frame.line, ...(name && { function: name }) };
  }

  /** The frames that may be worth showing, in the project or outside it. */
  framesOf(stack: Stack): SourceFrame[] {
    return stack.flatMap((frame) => this.#resolve(frame) ?? []);
  }

  /** Whether the error of this stack was made by a line of the project. */
  makesError([innermost]: Stack): boolean {
    const frame = innermost && this.#resolve(innermost);
    if (!frame || frame.isOutside) return false;
    return MAKES_ERROR.test(frame.source[frame.line - 1] ?? '');
  }
}
