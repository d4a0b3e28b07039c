/**
 * Writes the sentences that say what an overlap did to the ledger. Updates may have been lost, a
 * fencing token or a transaction may have kept the data right, or it may have been mere luck.
 */

import type { RunSettings } from '../../history/run-description.ts';
import { plural } from '../../model/phrases.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';

const describeLostUpdates = (
  lost: number,
  overlap: Finding,
  checks: readonly CheckResult[],
  fenced: boolean | undefined,
): string[] => {
  // If the ledger checks fencing tokens, a wrong token of these two holders explains the loss.
  const tokenFindings = checks.find(({ name }) => name === 'fencing')?.findings ?? [];
  const wrongToken = tokenFindings.find(({ contenders }) =>
    overlap.contenders.every((name) => contenders.includes(name)),
  );
  return [
    ...(fenced && wrongToken ? [wrongToken.text] : []),
    `The test data is wrong now: ${plural(lost, 'update was', 'updates were')} lost.`,
  ];
};

/**
 * Describes the state of the data, from the results of the check `ledger`. Empty if nothing was
 * written. The last argument has the settings of the run:
 * - `fenced`: the ledger refuses queries with an old fencing token.
 * - `stores`: the data is in the lock's own database, which can reject a stale holder's write.
 */
export const describeTestData = (
  overlap: Finding,
  checks: readonly CheckResult[],
  { fenced, stores }: RunSettings,
): string[] => {
  const ledger = checks.find(({ name }) => name === 'ledger');
  const [firstLedgerFinding] = ledger?.findings ?? [];
  // The check can fail without a lost update, for example if the data changed under a reader. That
  // finding's own text then says what happened.
  if (firstLedgerFinding?.counts && !ledger?.values['lost']) return [firstLedgerFinding.text];
  const {
    // Updates that the ledger confirmed, and those of them that were lost afterwards.
    acknowledged = 0,
    lost = 0,
    // Queries that were refused because of an old fencing token, or with their transaction.
    fencedOff = 0,
    rolledBack = 0,
    // Updates whose outcome is unknown.
    indeterminate = 0,
  } = ledger?.values ?? {};
  if (Number(lost) > 0) return describeLostUpdates(Number(lost), overlap, checks, fenced);
  if (fenced && Number(fencedOff) > 0) {
    return [
      `The data is still right: the fencing token kept ${plural(Number(fencedOff), 'stale request')} out.`,
    ];
  }
  if (Number(rolledBack) > 0) {
    return [
      `The data is still right: ${plural(Number(rolledBack), 'late request')} had no effect, because the transaction had ended with the lock.`,
    ];
  }
  if (stores && Number(indeterminate) > 0) {
    return [
      `${plural(Number(indeterminate), 'update')} may or may not be stored, because COMMIT got no answer.`,
    ];
  }
  if (Number(acknowledged) === 0) return [];
  if (stores) return ['No update was lost.'];
  // No update was lost although two holders overlapped. That is luck, unless fencing protects the
  // data.
  const tokensRise = checks.some(({ name, verdict }) => name === 'fencing' && verdict === 'pass');
  return [
    fenced && tokensRise
      ? 'No update was lost: the resource checks fencing tokens, and lets no stale request in.'
      : 'No update was lost this time, but only by luck.',
  ];
};
