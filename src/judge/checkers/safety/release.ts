/**
 * The check `release`: only its owner may release or extend a lock's key. This file only counts.
 * Each theft is a breach of the duty "touch only your own", which fails the check.
 */

import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { plural } from '../../../model/phrases.ts';
import type { Checker } from '../checker.ts';

export const releaseCheck = (run: RunState): Checker => ({
  name: 'release',
  conclude() {
    const { grants, entries, lock, thefts } = run;
    const releases = grants.all.filter((grant) => grant.releaseConfirmedAt < NEVER).length;
    const isJudged = releases > 0 && !lock.isHolderUnseen && thefts.length === 0;
    const none = `none ${entries.wereWatched ? '' : 'seen to be '}of somebody else's key`;
    return {
      name: 'release',
      verdict: isJudged ? 'pass' : 'info',
      measured: { what: plural(releases, 'release'), value: isJudged ? none : 'nothing to judge' },
      values: { releases, thefts: thefts.length },
      findings: [],
    };
  },
});
