/** Judges what a web service has stored after a failover: its count, and the user's invariants. */

import { failingTopologyOf } from '../../history/failover/failing-server.ts';
import type { RunState } from '../../history/run-state.ts';
import { keepsAllWrites } from '../../model/failovers.ts';
import { BREACHES, breachClassOf } from '../../model/failures.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { FalseInvariant } from '../../model/stored/recovery-lines.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { countInWords } from '../../model/work-count.ts';
import { asSeenOnce } from '../data/data-findings.ts';
import { faultLines } from '../data/proof-lines.ts';

const NAMES = { confirmation: 'data:dropped-work', count: 'data:miscount' } as const;

const falseInvariantIn = ({ begin, rollCall }: RunState): FalseInvariant | undefined => {
  const found = rollCall.failover?.count?.falseInvariant;
  const mayHaveLostWrites =
    !begin.failover || !keepsAllWrites(failingTopologyOf(begin), begin.failover);
  return found?.isDelivery && mayHaveLostWrites ? undefined : found;
};

/** The stream's queries are only sampled, so the proof has no query, and names no cause. */
const findingOf = (
  { invariant, output, source }: FalseInvariant,
  run: RunState,
): Finding | undefined => {
  const record = run.rollCall.failover;
  if (!record?.count) return undefined;
  const { at, line, work, requests, waited } = record.count;
  const text = invariant.replaceAll(/\s+/g, ' ');
  const name = source ? NAMES[source] : 'data:after-failover';
  const wait = waited ? `, also after ${duration(waited)}` : '';
  const check =
    source === 'confirmation'
      ? { text: 'looks for the missing work', outcome: `no row and no job has it${wait}` }
      : { text: `checks ${text}`, outcome: `it is violated${wait} (result: ${output})` };
  const failure = source ? `the count was ${output}` : `the invariant failed: ${text} (${output})`;
  const test = { actor: 'test', line };
  const proof = [
    ...faultLines(run, record.faultAt, at),
    { ...test, at, text: `has sent ${plural(requests, 'request')}`, outcome: countInWords(work) },
    { ...test, at, ...check },
  ];
  const summary = 'Requests kept coming during the failover, and every instance worked again.';
  return {
    check: 'data',
    class: breachClassOf(name),
    text: `${summary} Then ${failure}.`,
    contenders: [],
    from: record.faultAt,
    to: at,
    lines: [...new Set(proof.map((proofLine) => proofLine.line))],
    counts: true,
    breach: { name, summary, advice: BREACHES[name].advice, proof, zero: record.faultAt },
  };
};

/** Empty unless an invariant is false. One that is not confirmed fails nothing. */
export const checksOfStoredWork = (run: RunState): CheckResult[] => {
  const falseInvariant = falseInvariantIn(run);
  const finding = falseInvariant && findingOf(falseInvariant, run);
  if (!finding) return [];
  const { isUnconfirmed } = run.rollCall.failover ?? {};
  return [
    {
      name: 'data',
      verdict: isUnconfirmed ? 'info' : 'fail',
      measured: { what: 'checks of the data', value: '0 of 1 passed' },
      values: { asked: 1, broken: 1, trials: 0 },
      findings: [isUnconfirmed ? asSeenOnce(finding) : finding],
    },
  ];
};

/** Empty unless the run has counted the work of a web service. */
export const storedWorkIn = (
  run: RunState,
): Pick<RecoveryResult, 'work' | 'keepsInvariants' | 'falseInvariant'> => {
  const { count, isUnconfirmed } = run.rollCall.failover ?? {};
  if (!count) return {};
  const { work, waited } = count;
  const found = falseInvariantIn(run);
  return {
    work: work.kind === 'counted' && waited ? { ...work, waitedMillis: waited } : work,
    ...(count.checksInvariants && !count.falseInvariant && { keepsInvariants: true }),
    ...(found && {
      falseInvariant: {
        invariant: found.invariant,
        output: found.output,
        ...(found.source && { source: found.source }),
        requests: count.requests,
        ...(isUnconfirmed && { isUnconfirmed }),
      },
    }),
  };
};
