/** Opens the baseline of a command, and adds problems to it. */

import { existsSync } from 'node:fs';
import { withAccepted } from '../../judge/decision/baseline-changes.ts';
import { UsageError } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { type Baseline, type BaselineEntry, DEFAULT_BASELINE } from '../../model/problem.ts';
import type { Clock } from '../../model/time.ts';
import { checkRewritable } from '../../model/user-file.ts';
import { answerOf } from '../../report/answer/answer.ts';
import type { DecidedProblem } from '../../report/answer/problem.ts';
import type { CommandRuns } from '../../report/report.ts';
import type { RunFlags } from '../run-flags.ts';
import { readBaseline, writeBaseline } from './baseline-file.ts';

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

interface Update {
  readonly accepted: readonly DecidedProblem[];
  readonly removed?: readonly BaselineEntry[];
  readonly reason: string;
  readonly clock: Clock;
}

/** Writes the file, and returns its new entries. */
export const updateBaseline = (
  { file, entries: before }: Baseline,
  { accepted, removed = [], reason, clock }: Update,
): Baseline => {
  const date = clock.date().toISOString().slice(0, 10);
  const entries = withAccepted(before, accepted, { date, reason }).map((entry) =>
    removed.includes(entry) ? undefined : entry,
  );
  writeBaseline(file, before, entries);
  return { file, entries: entries.filter((entry) => entry !== undefined) };
};

/** With `--update-baseline`, accepts all that can be accepted, and removes what no longer occurs. */
export const withUpdatedBaseline = <Results extends CommandRuns>(
  results: Results,
  flags: BaselineFlags,
  { clock, say }: { readonly clock: Clock; readonly say: (line: string) => void },
): Results => {
  if (!flags.updateBaseline || !results.baseline || results.failure !== undefined) return results;
  const { problems, obsolete } = answerOf(results);
  // An open question should get its answer, so only `accept` takes one.
  const accepted = problems.filter(({ state }) => state !== 'open');
  const reason = flags.reason ?? '';
  const baseline = updateBaseline(results.baseline, { accepted, removed: obsolete, reason, clock });
  const kept = results.baseline.entries.length - obsolete.length;
  const added = baseline.entries.length - kept;
  const unexplained = baseline.entries.filter((entry) => entry.reason === '').length;
  say(
    [
      `${baseline.file}: ${added} new, ${obsolete.length} not needed any more, ${kept} kept.`,
      ...(added > 0 ? ['Commit the file, and leave out --update-baseline from now on.'] : []),
      ...(unexplained > 0
        ? [`${plural(unexplained, 'entry has', 'entries have')} no reason yet: write one.`]
        : []),
    ].join(' '),
  );
  return { ...results, baseline };
};
