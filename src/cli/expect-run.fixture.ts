/**
 * Compares runs with their right results. The check tells the two errors here from other failures
 * by name: see `tests/check/outcome.ts`.
 */
import { expect } from 'vitest';
import type { RunResult, Verdict } from '../model/verdict.ts';

/**
 * The product gave a wrong verdict. A busy machine is no excuse: there the run must be
 * inconclusive.
 */
export class WrongVerdict extends Error {
  override readonly name = 'WrongVerdict';
}

/**
 * The test needs a verdict, and the run proved nothing. The check repeats such a test, and reports
 * that it did.
 */
export class InconclusiveRun extends Error {
  override readonly name = 'InconclusiveRun';
}

/** The fields to compare. */
type ExpectedRun = { readonly [Field in keyof RunResult]?: RunResult[Field] | undefined };

const DECIDED: readonly Verdict[] = ['violated', 'unavailable', 'holds'];

const describeRun = (run: RunResult): string =>
  [
    `${run.scenario} × ${run.lock}: ${run.verdict}, ${run.asExpected ? '' : 'not '}as expected (${run.expected})`,
    run.folder,
    ...run.outcome,
    ...run.doubts,
    run.failure ?? '',
  ].join('\n');

const differs = (
  run: RunResult,
  { verdict = run.verdict, asExpected = run.asExpected }: ExpectedRun,
): boolean => run.verdict !== verdict || run.asExpected !== asExpected;

const refuseWrongVerdict = (run: RunResult, wanted: ExpectedRun): void => {
  if (DECIDED.includes(run.verdict) && differs(run, wanted)) {
    throw new WrongVerdict(describeRun(run));
  }
};

/** @throws WrongVerdict, InconclusiveRun, or as `expect` does. */
export const expectRun = (run: RunResult | undefined, wanted: ExpectedRun): void => {
  if (!run) throw new Error('there was no run');
  refuseWrongVerdict(run, wanted);
  if (run.verdict === 'inconclusive' && run.failure === undefined && differs(run, wanted)) {
    throw new InconclusiveRun(describeRun(run));
  }
  expect(run, describeRun(run)).toMatchObject(wanted);
};

/**
 * Exactly these runs, in this order. Wrong verdicts come first, so that an inconclusive run cannot
 * hide a later one.
 */
export const expectRuns = (runs: readonly RunResult[], wanted: readonly ExpectedRun[]): void => {
  for (const [index, run] of runs.entries()) refuseWrongVerdict(run, wanted[index] ?? {});
  for (const [index, run] of runs.entries()) expectRun(run, wanted[index] ?? {});
  expect(runs).toHaveLength(wanted.length);
};
