/** Reads the figures of a comparison from the results of its runs. It judges nothing itself. */

import { hasCheckFailed } from '../../judge/checkers/coverage/coverage-rule.ts';
import { BREACHES } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import type { LockSpeed } from '../../model/lock.ts';
import type { Millis } from '../../model/time.ts';
import { figureIn, type RunResult } from '../../model/verdict.ts';
import { verdictWord } from '../outcome/verdict-in-words.ts';

/** The faults after which a comparison measures for how long nobody has the lock. */
export const LOSSES = ['holderDies', 'serverDies', 'serverFreezes'] as const;
export type Loss = (typeof LOSSES)[number];

/** The faults that let a second holder in, or do not, whatever the lease is. */
export const HAZARDS = ['failover', 'restart', 'pause'] as const;
export type Hazard = (typeof HAZARDS)[number];

export type Missing =
  /** No scenario has this fault for these servers. */
  | { readonly kind: 'untested' }
  /** Its runs have proved nothing. */
  | { readonly kind: 'open'; readonly why: string; readonly folder?: string };

/** The longest time in which an instance waited, and none had the lock. */
export type Gap =
  | { readonly kind: 'measured'; readonly least: Millis; readonly most: Millis }
  /** The lock did not work again before a run had ended. */
  | { readonly kind: 'stuck'; readonly atLeast: Millis }
  | Missing;

export type Holders =
  | { readonly kind: 'one' }
  /** Without any fault, the lock reported a loss, so its holder did not finish the work. */
  | { readonly kind: 'gives-up' }
  /** `unharmed`: no update was lost, although nothing has prevented that. */
  | { readonly kind: 'two'; readonly data: 'protected' | 'unharmed' | 'wrong' }
  | Missing;

export interface LeaseFigures extends Readonly<Record<Loss, Gap>> {
  /** Absent if the lock ends with its connection. */
  readonly lease?: Millis;
  readonly work: Holders;
}

/** A bug that a run has proved beside its figure. */
export interface ComparedBug {
  readonly title: string;
  /** Absent if it has shown under a fault that does not depend on the lease. */
  readonly lease?: Millis;
  readonly folder: string;
}

export interface LockFigures extends Readonly<Record<Hazard, Holders>> {
  readonly name: string;
  /** Its servers, in words. */
  readonly servers: string;
  /** The command or the module of the user's own lock. */
  readonly source?: string;
  /** The resource has checked its fencing tokens in the pause. */
  readonly isFenced: boolean;
  readonly speed: LockSpeed;
  /** From the shortest lease to the longest. */
  readonly leases: readonly LeaseFigures[];
  readonly bugs: readonly ComparedBug[];
}

/** This is also the document that `compare --json` prints. */
export interface Comparison {
  readonly work: Millis;
  /** What was added to each reply while the waits were measured. */
  readonly roundTrip: Millis;
  /** Other programs were using the processors when the waits were measured. */
  readonly wasBusy: boolean;
  /** How many runs each gap comes from. */
  readonly trials: number;
  readonly locks: readonly LockFigures[];
}

/** A violation stands whatever else has happened, but a figure needs a run that went as planned. */
const whyUnusable = ({ verdict, failure, doubts }: RunResult): string | undefined => {
  const isJudged = verdict !== 'inconclusive' && verdict !== 'unknown';
  return failure ?? doubts[0] ?? (isJudged ? undefined : 'The run proved nothing.');
};

/** Undefined if no scenario fits the figure, and empty if its runs were planned and not made. */
export type Runs = readonly RunResult[] | undefined;

const whyMissing = (runs: Runs): Missing => {
  if (!runs) return { kind: 'untested' };
  const [run] = runs;
  return run
    ? { kind: 'open', why: whyUnusable(run) ?? 'No instance waited.', folder: run.folder }
    : { kind: 'open', why: 'One of its runs could not be made.' };
};

export const gapIn = (runs: Runs): Gap => {
  const samples = (runs ?? []).flatMap((run) => {
    const time = figureIn(run.checks, ['liveness', 'longestWithoutHolderMillis']);
    const isUsable = time !== undefined && whyUnusable(run) === undefined;
    return isUsable ? { time, isStuck: hasCheckFailed(run.checks, 'liveness') } : [];
  });
  if (samples.length === 0) return whyMissing(runs);
  const times = samples.map(({ time }) => time);
  return samples.some(({ isStuck }) => isStuck)
    ? { kind: 'stuck', atLeast: Math.max(...times) }
    : { kind: 'measured', least: Math.min(...times), most: Math.max(...times) };
};

export const holdersIn = (runs: Runs): Holders => {
  if (!runs) return whyMissing(runs);
  const overlaps = runs.filter((run) => hasCheckFailed(run.checks, 'mutual-exclusion'));
  if (overlaps.some((run) => hasCheckFailed(run.checks, 'ledger')))
    return { kind: 'two', data: 'wrong' };
  if (overlaps.length > 0) {
    const isProtected = overlaps.every((run) => verdictWord(run) === 'DATA SAFE');
    return { kind: 'two', data: isProtected ? 'protected' : 'unharmed' };
  }
  return runs.some((run) => whyUnusable(run) === undefined) ? { kind: 'one' } : whyMissing(runs);
};

/** A lock that stops its holder keeps a second one out, but the work is never done. */
export const holdersDuringWorkIn = (runs: Runs): Holders => {
  const holders = holdersIn(runs);
  // The check counts a report before the end of the lease as `early`, and one after it as `told`.
  const hasReportedLoss = runs?.some(
    ({ checks }) =>
      figureIn(checks, ['lost-signal', 'early']) || figureIn(checks, ['lost-signal', 'told']),
  );
  return holders.kind !== 'two' && hasReportedLoss ? { kind: 'gives-up' } : holders;
};

/** @param lease the one that these runs were given */
export const bugsIn = (runs: Runs = [], lease?: Millis): ComparedBug[] => {
  const all = runs.flatMap(({ checks, folder }) =>
    checks
      .flatMap(({ findings }) => findings)
      .flatMap(({ breach, counts }) => (breach && counts ? breach : []))
      .map(({ name, title = BREACHES[name].title }) => ({ title, folder })),
  );
  return [...grouped(all, ({ title }) => title).values()].map(([bug]) => ({
    ...bug,
    ...(lease !== undefined && { lease }),
  }));
};

export const missingIn = ({ locks }: Comparison) =>
  locks.flatMap((lock) =>
    [
      ...lock.leases.flatMap((figures) => [figures.work, ...LOSSES.map((loss) => figures[loss])]),
      ...HAZARDS.map((hazard) => lock[hazard]),
    ].flatMap((figure) =>
      figure.kind === 'open' || figure.kind === 'untested' ? { lock: lock.name, ...figure } : [],
    ),
  );

/** The questions that have no answer. */
export const openIn = (comparison: Comparison) =>
  missingIn(comparison).filter((figure) => figure.kind === 'open');
