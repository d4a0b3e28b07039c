/**
 * Reads and writes the baseline. Users also edit the file (YAML or JSON) by hand, so reading is
 * lenient, and writing keeps their comments.
 */

import { existsSync } from 'node:fs';
import {
  type Document,
  isMap,
  isNode,
  type Node,
  parseDocument,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { z } from 'zod';
import { UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { HARM_NAMES } from '../../model/harm.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import type { BaselineEntry } from '../../model/problem.ts';
import { readYaml } from '../../model/read-yaml.ts';
import { readUserText, readYamlFile, rewriteUserFile } from '../../model/user-file.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { BASELINE_VERSION, fieldOf, migrateBaseline } from './migrate-baseline.ts';
import { writtenDate } from './written-date.ts';

/** Any scalar as a trimmed string, because YAML reads `reason: 42` as a number. */
const text = z
  .union([z.string(), z.number(), z.boolean(), z.null()])
  .transform((value) => (value === null ? '' : String(value)).trim());

const name = text.refine((word) => word !== '', 'it is empty');
const lowerCase = name.transform((word) => word.toLowerCase());
const texts = z.union([z.array(name), text.transform((word) => (word ? [word] : []))]);

const entrySchema = z
  .strictObject({
    problem: z.exactOptional(lowerCase),
    alias: z.exactOptional(lowerCase),
    title: z.exactOptional(text),
    harm: z.exactOptional(lowerCase.pipe(z.enum(HARM_NAMES))),
    lock: z.exactOptional(name),
    topology: z.exactOptional(name),
    in: texts.refine((places) => places.length > 0, 'it must say where the problem is accepted'),
    columns: z.exactOptional(texts),
    outcomes: z.exactOptional(z.array(lowerCase)),
    reason: text.default(''),
    date: text.default(''),
  })
  .refine(({ problem, outcomes }) => problem ?? outcomes, 'it names no problem');

const EXAMPLE =
  "Such as: { problem: race-7f3a, in: [buy with itself], columns: [stock.units], reason: 'harmless' }.";

const parseEntry = (value: unknown, where: string): BaselineEntry => {
  const { data, error } = entrySchema.safeParse(value);
  if (error) throw new UsageError(`${where}: ${firstIssue(error, 'the entry')}`, { hint: EXAMPLE });
  for (const words of data.outcomes ?? []) parseExpect(words, `${where}: "${words}"`);
  const date = data.date === '' ? '' : writtenDate(data.date);
  if (date !== undefined) return { ...data, date };
  throw new UsageError(`${where}: date: "${data.date}" is ambiguous, or cannot be read as a date`, {
    hint: 'Write it as 2026-12-21.',
  });
};

const documentOf = (source: string): Document => {
  // This throws for what is not valid YAML.
  readYaml(source);
  return migrateBaseline(parseDocument(source));
};

const fileSchema = z.strictObject({
  version: z.literal(BASELINE_VERSION, 'this release reads the versions 1 and 2'),
  accepted: z.array(z.unknown()),
});

/** @throws UsageError that names the file, the entry and its mistake */
export const readBaseline = (file: string): BaselineEntry[] =>
  readYamlFile(file, (source) => {
    const { data, error } = fileSchema.safeParse(commandMask.revealed(documentOf(source).toJS()));
    if (data) return data.accepted.map((item, at) => parseEntry(item, `${file}, entry ${at + 1}`));
    throw new UsageError(`${file}: ${firstIssue(error, 'the file')}`, {
      hint: 'If a later release has written it, upgrade redlock-chaos.',
    });
  });

const HEADER = ` The problems that you have accepted. Commit this file, and remove an entry to let its problem fail again.
 \`redlock-chaos accept\` and --update-baseline write it.`;

/** The comments of the old value stay. */
const setField = (entry: YAMLMap, key: string, value: Node): void => {
  const field = fieldOf(entry, key);
  if (isNode(field?.value)) {
    const { comment = null, commentBefore = null } = field.value;
    Object.assign(value, { comment, commentBefore });
  }
  if (field) field.value = value;
  else entry.set(key, value);
};

/**
 * The nodes of the file are edited in place, which keeps the user's comments and the form of each
 * entry.
 * @param entries first one for each entry of `before`, where undefined removes it, then new ones
 */
export const writeBaseline = (
  file: string,
  before: readonly BaselineEntry[],
  entries: readonly (BaselineEntry | undefined)[],
): void => {
  const source = existsSync(file) ? readUserText(file) : '';
  const document = documentOf(source);
  if (source.trim() === '') document.commentBefore = HEADER;
  const list = document.get('accepted') as YAMLSeq;
  if (list.items.length === 0) list.flow = entries.length === 0;
  list.items = entries.flatMap((entry, index) => {
    if (!entry) return [];
    const item = list.items[index];
    const node = isMap(item) ? item : document.createNode({});
    for (const [key, value] of Object.entries(entry)) {
      if (
        value === before[index]?.[key as keyof BaselineEntry] ||
        (value.length === 0 && key === 'columns')
      )
        continue;
      setField(node, key, document.createNode(value));
    }
    return node;
  });
  visit(document, {
    Scalar(_, node) {
      node.value = commandMask.data(node.value, 'secrets');
    },
  });
  const isJson = /\.json$/i.test(file);
  rewriteUserFile(
    file,
    isJson ? `${JSON.stringify(document.toJS(), null, 2)}\n` : document.toString({ lineWidth: 0 }),
  );
};
