/** Decides from stored results whether a bug was found. */
import { isDeepStrictEqual } from 'node:util';
import type { Find } from '../harness/observation.ts';
import type { FindResult, Result } from '../harness/results.ts';
import type { Bug } from './bugs.ts';

type Subject = Pick<Bug, 'name' | 'causes' | 'buggy' | 'fixed' | 'controlVariants'>;

export interface Outcome {
  readonly status:
    | 'found'
    | 'control not run'
    | 'also in the fixed version'
    | 'error'
    | 'missed'
    | 'not measured';
  /** The results on which the status rests. Those of the buggy version come first. */
  readonly results: readonly Result[];
  readonly find?: Find;
}

export const subjectOf = ({ name }: Subject, version: string): string => `${name}@${version}`;

/**
 * The control is the fixed version, or else the buggy one with a workaround. Undefined if there is
 * neither.
 */
export const controlOf = (bug: Subject): string | undefined => {
  const version =
    bug.fixed ?? (bug.controlVariants && [bug.buggy, ...bug.controlVariants].join('+'));
  return version && subjectOf(bug, version);
};

export const trueCauseIn = ({ causes }: Subject, { finds }: Result): Find | undefined =>
  finds.find(({ cause }) => causes.includes(cause));

export const outcomeOf = (bug: Subject, stored: FindResult): Outcome => {
  const buggy = stored(subjectOf(bug, bug.buggy));
  if (!buggy) return { status: 'not measured', results: [] };
  const find = trueCauseIn(bug, buggy);
  if (!find) return { status: buggy.error === undefined ? 'missed' : 'error', results: [buggy] };
  const controlSubject = controlOf(bug);
  if (controlSubject === undefined) return { status: 'found', results: [buggy], find };
  const control = stored(controlSubject);
  const isComparable =
    control && control.error === undefined && isDeepStrictEqual(control.options, buggy.options);
  if (!isComparable) return { status: 'control not run', results: [buggy], find };
  return {
    status: trueCauseIn(bug, control) ? 'also in the fixed version' : 'found',
    results: [buggy, control],
    find,
  };
};
