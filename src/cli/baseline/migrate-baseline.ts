/**
 * Brings a baseline of version 1 to the present version. That was a bare list, with one kind of
 * entry for the findings of `test`, and another for the scenarios of `run`. The YAML nodes are
 * changed in place, so that the user's comments survive the next write.
 */

import { type Document, isMap, isScalar, isSeq, type Pair, type YAMLMap } from 'yaml';

export const BASELINE_VERSION = 2;

export const fieldOf = (map: YAMLMap, name: string): Pair | undefined =>
  map.items.find(({ key }) => String(key) === name);

const RENAMED: Readonly<Record<string, string>> = {
  finding: 'problem',
  routes: 'in',
  level: 'harm',
  scenario: 'in',
  accepts: 'outcomes',
};

/** What `any` and a bare `violated` accepted: the failures that faults cause in a correct lock. */
const LIMITS = [
  ...['overrun', 'split-brain', 'chained', 'expired-grant', 'undetermined'].map(
    (overlap) => `violated:mutual-exclusion:${overlap}`,
  ),
  'violated:ledger',
];
const BARE_OUTCOMES: Readonly<Record<string, readonly string[]>> = {
  violated: LIMITS,
  any: [...LIMITS, 'unavailable'],
};

const renameKeys = (entry: YAMLMap, rename: (key: string) => string): void => {
  for (const { key } of entry.items) {
    if (isScalar(key)) key.value = rename(String(key));
  }
};

const migrateEntry = (entry: YAMLMap, document: Document): void => {
  renameKeys(entry, (key) => RENAMED[key] ?? key);
  // An empty one meant all servers.
  if (!entry.get('topology')) entry.delete('topology');
  // The entry of a warning accepted its lost work too, but no bug.
  if (entry.has('harm')) entry.set('harm', 'lost');
  const { outcomes } = entry.toJS(document);
  if (outcomes === undefined) return;
  const words = [outcomes].flat().flatMap((item) => String(item).split(','));
  const named = words.flatMap((word) => BARE_OUTCOMES[word.trim().toLowerCase()] ?? word.trim());
  entry.set('outcomes', document.createNode(named));
};

export const migrateBaseline = (document: Document): Document => {
  const { contents } = document;
  const hasVersion = isMap(contents) && (contents.has('version') || contents.has('accepted'));
  const stored = hasVersion ? (contents.get('accepted') ?? null) : contents;
  const isEmpty = stored === null || (isScalar(stored) && stored.value === null);
  const list = isSeq(stored) ? stored : document.createNode(isEmpty ? [] : [stored]);
  list.items = list.items.filter((item) => !(isMap(item) && item.has('knownScenarios')));
  for (const entry of list.items.filter(isMap)) {
    renameKeys(entry, (key) => key.trim().toLowerCase());
    if (!hasVersion) migrateEntry(entry, document);
  }
  if (!hasVersion) document.contents = document.createNode({ version: BASELINE_VERSION });
  document.set('accepted', list);
  return document;
};
