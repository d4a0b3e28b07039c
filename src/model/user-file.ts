/**
 * Reads and rewrites the text files that a user may have saved or edited, such as a configuration
 * or a baseline. Every error names the file and the cause.
 */

import { accessSync, constants, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf, UsageError, unopenable, unreadable, unwritable } from './errors.ts';
import { replaceFile, targetOf } from './replace-file.ts';
import { damageInJson, damageInYaml } from './text-damage.ts';
import { decodeText, encodeLike, undecodableLines } from './text-encoding.ts';

export const readUserBytes = (file: string): Buffer => {
  try {
    return readFileSync(file);
  } catch (cause) {
    throw unopenable(file, cause);
  }
};

/** For a file that Node loads, whose own error would not name the cause. It may be missing. */
export const checkReadable = (file: string): void => {
  if (existsSync(file)) readUserBytes(file);
};

/** Every line ends with `\n`, since the YAML parser does not take a lone `\r` for a line's end. */
export const readUserText = (file: string): string =>
  decodeText(readUserBytes(file)).replace(/\r\n?/g, '\n');

/**
 * @param read parses the text, and also checks its content. Damaged YAML is often still valid, and
 *   shows only as an unknown key.
 */
export const readYamlFile = <Content>(file: string, read: (text: string) => Content): Content => {
  const text = readUserText(file);
  try {
    return read(text);
  } catch (cause) {
    const error = cause instanceof UsageError ? cause : unreadable(file, cause);
    throw damageInYaml(file, text, [error.message, ...error.choices].join('\n')) ?? error;
  }
};

/** If a file is cut off, the parser reports an error at its end. */
const isCutOff = (text: string, error: unknown): boolean => {
  const place = /position (\d+)/.exec(messageOf(error))?.[1];
  return place === undefined ? /end of JSON/.test(messageOf(error)) : Number(place) >= text.length;
};

export const readJson = (file: string): unknown => {
  const text = readUserText(file).trimEnd();
  try {
    return JSON.parse(text);
  } catch (cause) {
    if (text === '') throw new UsageError(`${file}: it is empty`, { cause });
    if (isCutOff(text, cause))
      throw new UsageError(`${file}: it is cut off in the middle`, { cause });
    throw damageInJson(file, text) ?? unreadable(file, cause);
  }
};

/** Whether a path is missing. Unlike `existsSync`, this throws if the path leads through a file. */
const isMissing = (path: string): boolean => {
  try {
    accessSync(path);
    return false;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return true;
    throw cause;
  }
};

/** Changes nothing, so a command can call it before its long work. The file may be missing. */
export const checkRewritable = (file: string): void => {
  try {
    let nearest = file;
    while (isMissing(nearest) && nearest !== dirname(nearest)) nearest = dirname(nearest);
    accessSync(nearest, constants.W_OK);
    // The new content is first written beside the file.
    if (nearest === file) accessSync(dirname(targetOf(file)), constants.W_OK);
  } catch (cause) {
    throw unwritable(file, cause);
  }
  // A file does not say which code page it is in, so any conversion would be a guess.
  const [line] = existsSync(file) ? undecodableLines(readUserBytes(file)) : [];
  if (line !== undefined) {
    throw new UsageError(
      `${file}: line ${line} is not in UTF-8, so an update would lose characters`,
      {
        hint: 'Save the file as UTF-8.',
      },
    );
  }
};

/**
 * Replaces the file in one step, and keeps its encoding, byte order mark and line ends. A missing
 * file is created.
 */
export const rewriteUserFile = (file: string, text: string): void => {
  checkRewritable(file);
  const bytes = existsSync(file) ? encodeLike(readUserBytes(file), text) : text;
  try {
    mkdirSync(dirname(file), { recursive: true });
    replaceFile(file, bytes, { flush: true });
  } catch (cause) {
    throw unwritable(file, cause);
  }
};
