/** What `--watch` runs next. */
import { EXIT } from '../../model/errors.ts';

/** `failed`: only what did not come out as expected. */
export type RerunScope = 'all' | 'failed';

interface Round {
  readonly scope: RerunScope;
  readonly exitCode: number;
  /** Its runs. */
  readonly runs: readonly { readonly passed: boolean }[];
}

export interface NextRound {
  readonly scope: RerunScope;
  /** No change is waited for. */
  readonly atOnce: boolean;
}

/**
 * What failed goes first. Once it passes, the rest follows at once. So it does if nothing that
 * failed could be run: a change may have come when the round before had passed, and was only
 * writing its reports.
 */
export const nextScope = ({ scope, exitCode, runs }: Round): NextRound => {
  const isJudged = [EXIT.asExpected, EXIT.violated, EXIT.unavailable, EXIT.inconclusive].some(
    (code) => code === exitCode,
  );
  const failed = runs.filter(({ passed }) => !passed).length;
  if (!isJudged || failed === 0) {
    return { scope: 'all', atOnce: scope === 'failed' && (isJudged || exitCode === EXIT.usage) };
  }
  return { scope: scope === 'failed' || failed < runs.length ? 'failed' : 'all', atOnce: false };
};
