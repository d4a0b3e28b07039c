/** Corrects a lock's mistakes by the causes of its overlaps. The verdict knows only their classes. */

import type { Finding } from '../../model/verdict.ts';
import { violationInWords } from '../verdict/expectation-in-words.ts';
import { type Cause, type DiagnosedOverlap, hasHolders, isDiagnosed, reconnectionIn } from './cause.ts';
import type { Facts } from './facts.ts';
import { allFollowFreezes } from './frozen-holder.ts';

const SPLIT_BRAIN: readonly string[] = ['mutual-exclusion:split-brain', 'ledger'];

/** The only server came back from a kill, and granted the lock again. A client with a lease cannot notice that. */
const wasLostInRestart = (cause: Cause, { run }: Facts): boolean =>
  cause.kind === 'server-killed' &&
  run.servers.nodes.length === 1 &&
  run.lock.timeout !== undefined &&
  cause.kill.healAt < cause.later.grant.okAt;

/** The servers were frozen, but the holder was not paused. A timer in the holder could have stopped its work in time. */
const couldHaveLeft = (cause: Cause): boolean => cause.kind === 'overrun' && cause.serverFreeze !== undefined && !cause.holderPause;

const hasExpiredVotes = ({ class: name, cause }: DiagnosedOverlap): boolean =>
  name === 'split-brain' && hasHolders(cause) && [cause.earlier, cause.later].some(({ votes }) => votes === 'expired');

/** `overlap`: the one that the report explains. `findings`: all of the run. */
export const mistakesBehind = (
  mistakes: readonly string[],
  overlap: DiagnosedOverlap,
  findings: readonly Finding[],
  facts: Facts,
): readonly string[] => {
  if (findings.some(({ breach }) => breach)) return mistakes;
  if (reconnectionIn(overlap.cause) || couldHaveLeft(overlap.cause)) return [...new Set([violationInWords(overlap), ...mistakes])];
  if (mistakes.length === 0) return mistakes;
  if (allFollowFreezes(findings.filter(isDiagnosed), facts)) {
    const others = findings.filter((finding) => finding.counts && !finding.ofOverlap && !isDiagnosed(finding)).map(violationInWords);
    return mistakes.filter((name) => others.includes(name));
  }
  if (hasExpiredVotes(overlap)) return [...new Set(['grant', ...mistakes])];
  const splitBrains = findings.filter(isDiagnosed).filter((finding) => finding.class === 'split-brain');
  const isLimit = splitBrains.length > 0 && splitBrains.every(({ cause }) => wasLostInRestart(cause, facts));
  return isLimit && mistakes.every((name) => SPLIT_BRAIN.includes(name)) ? [] : mistakes;
};
