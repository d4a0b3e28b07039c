/** What a test file needs, read from its source. `vitest.config.ts` describes the tags. */
import { existsSync, readFileSync } from 'node:fs';

const sourceOf = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');

type Tag =
  'alone' | 'long' | 'prepared' | 'outside' | 'docker' | 'quick' | 'nightly' | 'repository';

export const hasTagIn = (source: string, tag: Tag): boolean =>
  source.split('\n').includes(`// @module-tag ${tag}`);

export const hasTag = (file: string, tag: Tag): boolean => hasTagIn(sourceOf(file), tag);

/** Whether the file or one of its tests has the tag `quick`. */
export const hasQuickTests = (file: string): boolean =>
  hasTag(file, 'quick') || /\btags:.*'quick'/.test(sourceOf(file));

/**
 * The samples of a nightly file are the tests that stand for it in the full check. The file's head
 * names each by a part of its name, as in `// @sample finds a lost update`, because vitest cannot
 * tag one row of a table.
 */
export const samplesIn = (file: string): readonly string[] =>
  [...sourceOf(file).matchAll(/^\/\/ @sample (.+)$/gm)].map(([, text = '']) => text);

/**
 * A file that asks for an engine gets one without the tag: otherwise its Docker tests would vanish
 * unnoticed. The default check goes by the tag.
 */
export const needsEngine = (file: string, quick: boolean): boolean =>
  hasTag(file, 'docker') ||
  (!quick && /\b(MODES|engineAnswers|connectEngine)\b/.test(sourceOf(file)));

export const startersNamedIn = (file: string): readonly string[] =>
  [...sourceOf(file).matchAll(/\bownLock\('([\w-]+)'\)/g)].map(([, name = '']) => name);
