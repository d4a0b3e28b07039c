/** Reads the baseline of `test`, and rewrites it for `--update-baseline`. */

import { existsSync } from 'node:fs';
import {
  entryAbout,
  findingChanges,
  isAcceptable,
} from '../../judge/baseline/accepted-findings.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import type { Clock } from '../../model/time.ts';
import { readFindings, writeFindings } from './baseline-file.ts';
import { type BaselineFlags, changesInWords, checkBaselineFlags } from './known-outcomes.ts';

export const readTestBaseline = (flags: BaselineFlags): TestFacts['baseline'] => {
  checkBaselineFlags(flags);
  const { baseline: file } = flags;
  return file === undefined
    ? undefined
    : { file, entries: existsSync(file) ? readFindings(file) : [] };
};

/**
 * With `--update-baseline`, writes the test's findings to the file, and returns the test's facts
 * with those findings marked as accepted. Otherwise the facts are returned unchanged.
 */
export const withUpdatedBaseline = (
  test: TestFacts,
  flags: BaselineFlags,
  { clock, say }: { readonly clock: Clock; readonly say: (line: string) => void },
): TestFacts => {
  const baseline = flags.updateBaseline && readTestBaseline(flags);
  const { data } = test;
  if (!baseline || !data) return test;
  const { file } = baseline;
  const date = clock.date().toISOString().slice(0, 10);
  const changes = findingChanges(baseline.entries, data, { date, reason: flags.reason ?? '' });
  writeFindings(file, changes);
  say(changesInWords(file, changes));
  const entries = changes.flatMap(({ after }) => after ?? []);
  const occurrences = (data.occurrences ?? []).map((occurrence) => {
    // `isAcceptable` leaves out a failure that was seen only once, since the test has not confirmed
    // it.
    const entry = isAcceptable(occurrence) && entryAbout(entries, occurrence);
    return entry ? { ...occurrence, accepted: entry.reason } : occurrence;
  });
  return { ...test, baseline: { file, entries }, data: { ...data, occurrences } };
};
