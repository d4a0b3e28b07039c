/** Finds the project's file behind a frame. A frame that fits several files gets none. */

import { posix, relative } from 'node:path';
import type { CodeFrame } from '../../../model/duty.ts';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import type { Frame } from './frames.ts';
import { isOfLibrary, isOfRuntime, pathInPackage } from './packages.ts';
import type { Stack } from './stacks.ts';

/** The packages of the JVM make deep folders. */
const DEEPEST_FOLDER = 16;
const JVM_PACKAGE = /^package\s+([\w.]+)/m;
const MAKES_ERROR = /^\s*raise\b|\b(?:throw new|new \w*(?:Error|Exception))\b/;

export class ProjectCode {
  readonly #files: ProjectFiles;
  readonly #folder: string;
  #paths: readonly string[] | undefined;

  /**
   * @param files the project's files, as the instance sees them
   * @param folder the folder in which the test runs
   */
  constructor(files: ProjectFiles, folder: string) {
    this.#files = files;
    this.#folder = folder;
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

  #sourceOf(frame: Frame): { readonly file: string; readonly text: string } | undefined {
    if (isOfRuntime(frame) || pathInPackage(frame) !== undefined) return undefined;
    const [path, ...others] = this.#candidatesFor(frame);
    if (path === undefined || others.length > 0) return undefined;
    const file = relative(this.#folder, this.#files.locate(path));
    const text = this.#files.read(path).split('\n')[frame.line - 1];
    return text === undefined || file.startsWith('../') ? undefined : { file, text };
  }

  /** The frames that may be worth showing, in the project or outside it. */
  framesOf(stack: Stack): CodeFrame[] {
    // If the application has thrown a new error in place of ours, the stack leads to its handler,
    // and not to the query.
    if (stack[0]?.runtime && MAKES_ERROR.test(this.#sourceOf(stack[0])?.text ?? '')) return [];
    return stack.flatMap((frame): CodeFrame[] => {
      const location = { line: frame.line, ...(frame.function && { function: frame.function }) };
      const source = this.#sourceOf(frame);
      if (source) return [{ file: source.file, ...location }];
      if (isOfRuntime(frame) || isOfLibrary(frame)) return [];
      return [{ file: pathInPackage(frame) ?? frame.path, ...location, isOutside: true }];
    });
  }
}
