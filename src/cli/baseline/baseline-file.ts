/**
 * Reads and writes the file of `--baseline`. An entry for `run` looks like
 * `{ scenario: failover, lock: redlock, accepts: unavailable, reason, date }`, and an entry for
 * `test` has a `finding`. One file may have both.
 *
 * Users also edit the file (YAML or JSON) by hand, so reading is lenient and writing keeps their
 * YAML comments.
 */

import { existsSync } from 'node:fs';
import {
  type Document,
  isMap,
  isSeq,
  parseDocument,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { z } from 'zod';
import { type Accepted, type BaselineChange, checkAccepts } from '../../judge/baseline/baseline.ts';
import { UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { isRecord } from '../../model/is-record.ts';
import { type AcceptedFinding, FINDING_ID } from '../../model/occurrence.ts';
import { readYaml } from '../../model/read-yaml.ts';
import { readUserText, readYamlFile, rewriteUserFile } from '../../model/user-file.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { writtenDate } from './written-date.ts';

const RUN_ENTRY_EXAMPLE =
  "Such as: { scenario: failover, lock: redlock, accepts: unavailable, reason: 'jobs can wait', date: 2026-12-21 }.";

/** Any scalar as a trimmed string, because YAML reads `reason: 42` as a number. */
const scalarText = z
  .union([z.string(), z.number(), z.boolean(), z.null()])
  .transform((value) => (value === null ? '' : String(value)).trim());

const runEntrySchema = z.strictObject({
  scenario: scalarText.refine((name) => name !== '', 'the name is empty'),
  lock: scalarText.refine((name) => name !== '', 'the name is empty'),
  topology: scalarText.optional(),
  accepts: z.union([scalarText.transform((words) => words.split(',')), z.array(scalarText)]),
  reason: scalarText.default(''),
  date: scalarText.default(''),
});

const withLowerCaseKeys = (entry: unknown): unknown =>
  isRecord(entry)
    ? Object.fromEntries(
        Object.entries(entry).map(([name, value]) => [name.trim().toLowerCase(), value]),
      )
    : entry;

const parseDate = (date: string, where: string): string => {
  const day = date === '' ? '' : writtenDate(date);
  if (day === undefined) {
    throw new UsageError(`${where}: date: "${date}" is ambiguous, or cannot be read as a date`, {
      hint: 'Write it as 2026-12-21.',
    });
  }
  return day;
};

const parseRunEntry = (value: unknown, where: string): Accepted => {
  const { data, error } = runEntrySchema.safeParse(withLowerCaseKeys(value));
  if (error)
    throw new UsageError(`${where}: ${firstIssue(error, 'the entry')}`, {
      hint: RUN_ENTRY_EXAMPLE,
    });
  const { scenario, lock, topology, reason, date } = data;
  return {
    scenario,
    lock,
    ...(topology && { topology }),
    // Each item names an outcome as `--expect` does, such as `unavailable` or `violated`.
    accepts: data.accepts.map((words) => checkAccepts(words, `${where}: accepts`)),
    reason,
    date: parseDate(date, where),
  };
};

const FINDING_EXAMPLE =
  "Such as: { finding: race-7f3a, routes: [buy with itself], columns: [stock.units], reason: 'harmless' }.";

const textList = z.union([
  z.array(scalarText),
  scalarText.transform((text) => (text ? [text] : [])),
]);

const findingId = scalarText
  .transform((id) => id.toLowerCase())
  .refine((id) => FINDING_ID.test(id), 'it is not the id of a finding');

const findingSchema = z.strictObject({
  finding: findingId,
  alias: z.exactOptional(findingId),
  title: scalarText.default(''),
  level: z.exactOptional(
    scalarText.transform((text) => text.toLowerCase()).pipe(z.literal('warning')),
  ),
  routes: textList.refine(
    (routes) => routes.length > 0 && routes.every((route) => / with /i.test(route)),
    'each must name a pair, as in "pay with cancel" or "pay with itself"',
  ),
  columns: textList.default([]),
  reason: scalarText.default(''),
  date: scalarText.default(''),
});

const isFinding = (item: unknown): boolean => {
  const entry = withLowerCaseKeys(item);
  return isRecord(entry) && ('finding' in entry || 'routes' in entry);
};

const parseFinding = (value: unknown, where: string): AcceptedFinding => {
  const { data, error } = findingSchema.safeParse(withLowerCaseKeys(value));
  if (error)
    throw new UsageError(`${where}: ${firstIssue(error, 'the entry')}`, { hint: FINDING_EXAMPLE });
  return { ...data, date: parseDate(data.date, where) };
};

export interface BaselineFile {
  readonly entries: readonly Accepted[];
  /**
   * The built-in scenarios that existed when the file was last updated. Older files do not list
   * them.
   */
  readonly knownScenarios?: readonly string[];
}

/** The key of the one list item that is not an entry: it lists the known scenarios. */
const SCENARIOS_KEY = 'knownScenarios';
const scenarioListSchema = z.strictObject({ [SCENARIOS_KEY]: z.array(z.string()) });

const isScenarioList = (item: unknown): boolean =>
  typeof item === 'object' && item !== null && SCENARIOS_KEY in item;

const scenariosIn = (scenarioList: unknown, file: string): string[] => {
  const { data, error } = scenarioListSchema.safeParse(scenarioList);
  if (error) {
    throw new UsageError(`${file}: ${firstIssue(error, SCENARIOS_KEY)}`, {
      hint: `Remove ${SCENARIOS_KEY}, and run --update-baseline.`,
    });
  }
  return data[SCENARIOS_KEY];
};

const readItems = <Content>(file: string, read: (items: unknown[]) => Content): Content =>
  readYamlFile(file, (text) => read(commandMask.revealed([readYaml(text) ?? []].flat())));

/** @throws UsageError that names the file, the entry and its mistake */
export const readFindings = (file: string): AcceptedFinding[] =>
  readItems(file, (items) =>
    items.flatMap((item, index) => {
      const entry = withLowerCaseKeys(item);
      const isForRunCommand = isScenarioList(item) || (isRecord(entry) && 'scenario' in entry);
      // An item that fits neither command is parsed as a finding, so that its mistake is reported.
      return isForRunCommand && !isFinding(item)
        ? []
        : parseFinding(item, `${file}, entry ${index + 1}`);
    }),
  );

/** @throws UsageError that names the file, the entry and its mistake */
export const readBaseline = (file: string): BaselineFile =>
  readItems(file, (items) => {
    const entries = items.flatMap((item, index) =>
      isScenarioList(item) || isFinding(item)
        ? []
        : parseRunEntry(item, `${file}, entry ${index + 1}`),
    );
    const scenarioLists = items.filter(isScenarioList);
    return {
      entries,
      ...(scenarioLists.length > 0 && {
        knownScenarios: scenarioLists.flatMap((scenarioList) => scenariosIn(scenarioList, file)),
      }),
    };
  });

const RUNS_COMMENT = ` Accepted failures of these locks.
 \`redlock-chaos run --baseline\` reads this file, and --update-baseline writes it. Add your own reasons.`;

const fieldOf = (entry: YAMLMap, name: string): { value: unknown } | undefined =>
  entry.items.find(({ key }) => String(key).trim().toLowerCase() === name);

/**
 * Applies `changes[i]` to the YAML node `entries[i]`. A change without `before` adds an entry, and
 * one without `after` removes it. Nodes are edited in place, which keeps the user's comments, and
 * the order and form of the entries.
 */
const changedEntries = <Entry extends object>(
  document: Document,
  entries: readonly unknown[],
  changes: readonly BaselineChange<Entry>[],
): unknown[] =>
  changes.flatMap(({ before, after }, index): unknown[] => {
    if (!after) return [];
    const item = before && entries[index];
    if (!isMap(item)) return [document.createNode(after)];
    if (after !== before) {
      const changedFields = (Object.keys(after) as (keyof Entry & string)[]).filter(
        (name) => after[name] !== before?.[name],
      );
      for (const name of changedFields) {
        const field = fieldOf(item, name);
        const value = document.createNode(after[name]);
        if (field) field.value = value;
        else item.set(name, value);
      }
    }
    return [item];
  });

const isScenarioListNode = (item: unknown): item is YAMLMap =>
  isMap(item) && item.has(SCENARIOS_KEY);

const SCENARIO_LIST_COMMENT =
  ' Scenarios that are missing here came with an upgrade. They fail nothing until the next --update-baseline.';

const newScenarioList = (document: Document): YAMLMap =>
  Object.assign(document.createNode({}), {
    spaceBefore: true,
    commentBefore: SCENARIO_LIST_COMMENT,
  });

const rewrite = (
  file: string,
  headerOfNewFile: string,
  change: (items: unknown[], document: Document) => unknown[],
): void => {
  const document: Document = parseDocument(existsSync(file) ? readUserText(file) : '');
  if (document.contents === null) document.commentBefore ??= headerOfNewFile;
  if (!isSeq(document.contents)) {
    document.contents = document.createNode(isMap(document.contents) ? [document.contents] : []);
  }
  const list = document.contents as YAMLSeq;
  if (list.items.length === 0) list.flow = false;
  list.items = change(list.items, document);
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

const isFindingNode = (item: unknown): boolean => isMap(item) && isFinding(item.toJSON());

/** `changes` has one item for each entry of `run` in the file, in order, and then the new ones. */
export const writeBaseline = (
  file: string,
  changes: readonly BaselineChange[],
  knownScenarios: readonly string[],
): void =>
  rewrite(file, RUNS_COMMENT, (items, document) => {
    const entries = items.filter((item) => !isScenarioListNode(item) && !isFindingNode(item));
    const scenarioList = items.find(isScenarioListNode) ?? newScenarioList(document);
    scenarioList.set(SCENARIOS_KEY, document.createNode(knownScenarios, { flow: true }));
    return [
      ...items.filter(isFindingNode),
      ...changedEntries(document, entries, changes),
      scenarioList,
    ];
  });

const FINDINGS_COMMENT = ` Accepted findings. Remove an entry to let its finding fail the test again.
 \`redlock-chaos test --baseline\` reads this file, and --update-baseline writes it. Add your own reasons.`;

/** `changes` has one item for each finding in the file, in order, and then the new findings. */
export const writeFindings = (
  file: string,
  changes: readonly BaselineChange<AcceptedFinding>[],
): void =>
  rewrite(file, FINDINGS_COMMENT, (items, document) => [
    ...changedEntries(document, items.filter(isFindingNode), changes),
    ...items.filter((item) => !isFindingNode(item)),
  ]);
