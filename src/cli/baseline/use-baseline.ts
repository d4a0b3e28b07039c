/** Opens the baseline of a command, and adds problems to it. */

import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { withAccepted, withNewReason } from '../../judge/decision/baseline-changes.ts';
import { failureOf, RedlockChaosError, UsageError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { type Baseline, type BaselineEntry, DEFAULT_BASELINE } from '../../model/problem.ts';
import type { Clock } from '../../model/time.ts';
import { checkRewritable } from '../../model/user-file.ts';
import { answerOf } from '../../report/answer/answer.ts';
import type { DecidedProblem } from '../../report/answer/problem.ts';
import type { CommandRuns } from '../../report/report.ts';
import type { RunFlags } from '../run-flags.ts';
import { readBaseline, writeBaseline } from './baseline-file.ts';
import { lockBaseline } from './baseline-lock.ts';

export type BaselineFlags = Pick<RunFlags, 'baseline' | 'updateBaseline' | 'reason'>;

export const baselineIn = (file: string): Baseline => ({
  file,
  entries: existsSync(file) ? readBaseline(file) : [],
});

/** @throws UsageError if the file cannot be read, or an option lacks the one that it depends on */
export const openBaseline = ({
  baseline: named,
  updateBaseline,
  reason,
}: BaselineFlags): Baseline => {
  if (reason !== undefined && !updateBaseline) {
    throw new UsageError('--reason needs --update-baseline', {
      hint: 'Or write the reason into the file.',
    });
  }
  if (named !== undefined && !updateBaseline && !existsSync(named)) {
    throw new UsageError(`--baseline ${named}: there is no such file`, {
      hint: '--update-baseline writes it.',
    });
  }
  const file = named ?? DEFAULT_BASELINE;
  if (updateBaseline) checkRewritable(file);
  return baselineIn(file);
};

/**
 * The results with what the user has accepted since, or no longer accepts. Their problems keep the
 * numbers that they had.
 */
export const withPresentBaseline = <Results extends CommandRuns>(results: Results): Results => {
  const file = results.baseline?.file ?? DEFAULT_BASELINE;
  if (!existsSync(file)) return results;
  return { ...results, baseline: baselineIn(file), numberedWith: results.baseline?.entries ?? [] };
};

interface Update {
  readonly accepted: readonly DecidedProblem[];
  /** Those of `accepted` whose entries get the reason even if they need no other change. */
  readonly explained?: readonly DecidedProblem[];
  readonly removed?: readonly BaselineEntry[];
  readonly reason: string;
}

/**
 * Reads and writes the file while no other command does.
 * @param updateOf gets what is in the file by then
 */
export const updateBaseline = (
  file: string,
  clock: Clock,
  updateOf: (before: Baseline) => Update,
): Update & { readonly before: Baseline; readonly after: Baseline } => {
  using _ = lockBaseline(file);
  const before = baselineIn(file);
  const update = updateOf(before);
  const { accepted, explained = [], removed = [], reason } = update;
  const acceptance = { reason, date: clock.date().toISOString().slice(0, 10) };
  const entries = withNewReason(
    withAccepted(before.entries, accepted, acceptance),
    explained,
    acceptance,
  ).map((entry) => (removed.includes(entry) ? undefined : entry));
  writeBaseline(file, before.entries, entries);
  return { ...update, before, after: { file, entries: entries.filter((it) => it !== undefined) } };
};

const updateOfTest = (results: CommandRuns, before: Baseline, reason: string): Update => {
  const { problems, obsolete } = answerOf({ ...results, baseline: before });
  const atStart = results.baseline?.entries ?? [];
  return {
    // An open question should get its answer, so only `accept` takes one.
    accepted: problems.filter(({ state }) => state !== 'open'),
    // An entry that another command has added since the start is not this one's to remove.
    removed: obsolete.filter((entry) => atStart.some((old) => isDeepStrictEqual(old, entry))),
    reason,
  };
};

const updateInWords = (before: Baseline, after: Baseline, removedCount: number): string => {
  const kept = before.entries.length - removedCount;
  const added = after.entries.length - kept;
  const unexplained = after.entries.filter((entry) => entry.reason === '').length;
  return [
    `${after.file}: ${added} new, ${removedCount} not needed any more, ${kept} kept.`,
    ...(added > 0 ? ['Commit the file, and leave out --update-baseline from now on.'] : []),
    ...(unexplained > 0
      ? [`${plural(unexplained, 'entry has', 'entries have')} no reason yet: write one.`]
      : []),
  ].join(' ');
};

/**
 * With `--update-baseline`, accepts all that can be accepted, and removes what no longer occurs. If
 * the file cannot be written, that becomes the failure of the results, which are still reported.
 */
export const withUpdatedBaseline = <Results extends CommandRuns>(
  results: Results,
  flags: BaselineFlags,
  { clock, say }: { readonly clock: Clock; readonly say: (line: string) => void },
): Results => {
  if (!flags.updateBaseline || !results.baseline || results.failure !== undefined) return results;
  try {
    const {
      before,
      after,
      removed = [],
    } = updateBaseline(results.baseline.file, clock, (present) =>
      updateOfTest(results, present, flags.reason ?? ''),
    );
    say(updateInWords(before, after, removed.length));
    return { ...results, baseline: after };
  } catch (error) {
    if (!(error instanceof RedlockChaosError)) throw error;
    return { ...results, ...failureOf(error) };
  }
};
