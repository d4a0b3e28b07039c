/**
 * The check `continuity`: a lock may report an extension of its lease as successful only if that
 * lease was never interrupted. For example, c1's lease expires, c2 holds the lock for a while, and
 * then c1's extension succeeds. c1 believes that it had the lock throughout, although c2 may have
 * changed the data.
 */

import { type Grant, grantingNodes } from '../../../history/grant.ts';
import { isEmpty } from '../../../history/key-readings.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { type Moment, NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { plural } from '../../../model/phrases.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { MOST_FINDINGS } from '../checker.ts';

/** Why a lease had ended before its extension was sent. */
interface Interruption extends Moment {
  readonly words: string;
  readonly contenders: readonly string[];
}

/** Whether two grants came from entirely different servers, as from an old and a new primary. */
const areFromDifferentServers = (one: Grant, other: Grant): boolean => {
  const ofOne = grantingNodes(one);
  const ofOther = grantingNodes(other);
  return ofOne.length > 0 && ofOther.length > 0 && !ofOne.some((node) => ofOther.includes(node));
};

/**
 * The first hold of a grant that was asked for after this one. An earlier attempt may have been
 * granted first, and so proves nothing.
 */
const laterHoldOf = (grant: Grant, later: readonly Grant[], run: RunState): Interruption[] => {
  // If a new primary granted the other hold, the old primary still has this key, and rightly
  // extends it. The nodes of a consensus cluster share one state, so there the node does not matter.
  const other = later.find(
    (candidate) =>
      candidate.hold &&
      candidate.key === grant.key &&
      candidate.invokeLine > grant.okLine &&
      (run.servers.isReplicatedQuorum || !areFromDifferentServers(grant, candidate)),
  );
  if (!other?.hold || !hasOneHolder(run.contract)) return [];
  const { contender, okAt: at, hold } = other;
  return [{ words: `${contender} had held it`, contenders: [contender], line: hold.enterLine, at }];
};

/** A lock may repair the loss of its key on some servers, but cannot extend one that none has. */
const absenceOf = ({ hold }: Grant, run: RunState): Interruption[] => {
  const reading = hold?.readings.find(isEmpty);
  // An empty reading counts only if the holder is known to have lost its key by then.
  if (!hold || !reading || (lossOf(hold, run)?.at ?? NEVER) > reading.at) return [];
  const { line, at } = reading;
  return [{ words: 'the key was gone from every node', contenders: [], line, at }];
};

/** The order of the lines proves that an extension began after the interruption. */
const bridgesOf = (grant: Grant, index: number, run: RunState): Finding[] => {
  const { contender, key, okLine, hold, releaseInvokedAt = NEVER } = grant;
  // Once the holder has left or begun to release, it no longer relies on an extension.
  const leftLine = hold && hold.end !== 'open' ? hold.endLine : NEVER;
  const reliedOn = grant.confirmations.filter(
    ({ at, line }) => line < leftLine && at < releaseInvokedAt,
  );
  const lastLine = reliedOn.at(-1)?.line;
  if (lastLine === undefined) return [];
  const { all } = run.grants;
  let end = index + 1;
  while ((all[end]?.okLine ?? NEVER) < lastLine) end += 1;
  const [interruption] = [
    ...laterHoldOf(grant, all.slice(index + 1, end), run),
    ...absenceOf(grant, run),
  ].sort((one, other) => one.line - other.line);
  if (!interruption) return [];
  return reliedOn
    .filter(({ beganAfter }) => interruption.line <= beganAfter)
    .map(({ at, line }) => ({
      check: 'continuity',
      text: `${contender}'s extension of ${key} succeeded, though ${interruption.words} since it was granted.`,
      key,
      contenders: [contender, ...interruption.contenders],
      from: interruption.at,
      to: at,
      lines: [okLine, interruption.line, line],
      counts: true,
    }));
};

export const continuityCheck = (run: RunState): Checker => ({
  name: 'continuity',
  conclude() {
    const { all } = run.grants;
    const extensions = all.reduce((sum, { confirmations }) => sum + confirmations.length, 0);
    const findings = all.flatMap((grant, index) => bridgesOf(grant, index, run));
    const bridged = findings.length;
    const unlessFailed: CheckVerdict = run.lock.lease && extensions > 0 ? 'pass' : 'info';
    const summary = bridged > 0 ? `${bridged} of a lease that was lost` : 'none of a lost lease';
    return {
      name: 'continuity',
      verdict: bridged > 0 ? 'fail' : unlessFailed,
      measured: {
        what: plural(extensions, 'extension'),
        value: extensions === 0 ? 'nothing to judge' : summary,
      },
      values: { extensions, bridged },
      findings: findings.slice(0, MOST_FINDINGS),
    };
  },
});
