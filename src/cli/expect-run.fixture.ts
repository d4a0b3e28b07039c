/**
 * Assertions on the results of runs, for end-to-end tests. They distinguish a wrong verdict, which
 * is a bug of ours, from an inconclusive run, which a busy machine can cause. The project's CI
 * script recognises the two errors by name (see `tests/check/outcome.ts`).
 */
import { expect } from 'vitest';
import type { RunResult, Verdict } from '../model/verdict.ts';

/**
 * redlock-chaos gave a wrong verdict. A busy machine is no excuse, because it must make the run
 * inconclusive instead.
 */
export class WrongVerdict extends Error {
  override readonly name = 'WrongVerdict';
}

/**
 * The test needs a verdict, but the run proved nothing. The CI script retries such a test, and
 * reports that it did.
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
 * Expects exactly these runs, in this order. All runs are checked for wrong verdicts first, so that
 * an inconclusive run cannot hide a later wrong verdict.
 */
export const expectRuns = (runs: readonly RunResult[], wanted: readonly ExpectedRun[]): void => {
  for (const [index, run] of runs.entries()) refuseWrongVerdict(run, wanted[index] ?? {});
  for (const [index, run] of runs.entries()) expectRun(run, wanted[index] ?? {});
  expect(runs).toHaveLength(wanted.length);
};
