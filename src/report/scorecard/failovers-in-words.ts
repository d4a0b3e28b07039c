import { anyOf } from '../../model/phrases.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import type { Answer } from './answer.ts';

export const MOST_NAMED = 3;

/** Names some rows of `recovery`, as in `if the primary freezes`, or `after 5 kinds of failover`. */
export const whenInWords = (rows: readonly Answer[]): string =>
  rows.length > MOST_NAMED
    ? `after ${rows.length} kinds of failover`
    : `if ${anyOf(rows.map(({ question }) => question))}`;

/** The result behind a row of `recovery`. */
export const recoveryOf = ({ runs: [run] }: Answer): RecoveryResult | undefined =>
  run?.result.recovery;

export const isBackAtWork = ({ instances }: RecoveryResult): boolean =>
  instances.every(({ afterMillis }) => afterMillis !== undefined);
