/** Decides from stored results whether a bug was found. */
import type { Find } from '../harness/observation.ts';
import type { FindResult, Result } from '../harness/results.ts';
import type { Bug } from './bugs.ts';

type Subject = Pick<Bug, 'name' | 'causes' | 'buggy' | 'fixed' | 'controlVariants'>;

export interface Outcome {
  /** `no answer`: the test of the buggy version or of its control has ended with an error. */
  readonly status: 'found' | 'also in the control' | 'no answer' | 'missed';
  readonly buggy: Result;
  /** Absent if the bug has neither a fix nor a workaround. */
  readonly control?: Result;
  /** The finding with the true cause, in the buggy version. */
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

const trueCauseIn = ({ causes }: Subject, { finds }: Result): Find | undefined =>
  finds.find(({ cause }) => causes.includes(cause));

const statusOf = (bug: Subject, buggy: Result, control: Result | undefined): Outcome['status'] => {
  if (buggy.error !== undefined) return 'no answer';
  if (control && trueCauseIn(bug, control)) return 'also in the control';
  if (!trueCauseIn(bug, buggy)) return 'missed';
  return control?.error === undefined ? 'found' : 'no answer';
};

/** Undefined until both the buggy version and its control have been measured. */
export const outcomeOf = (bug: Subject, stored: FindResult): Outcome | undefined => {
  const buggy = stored(subjectOf(bug, bug.buggy));
  const controlSubject = controlOf(bug);
  const control = controlSubject === undefined ? undefined : stored(controlSubject);
  if (!buggy || (controlSubject !== undefined && !control)) return undefined;
  const find = trueCauseIn(bug, buggy);
  return {
    status: statusOf(bug, buggy, control),
    buggy,
    ...(control && { control }),
    ...(find && { find }),
  };
};
