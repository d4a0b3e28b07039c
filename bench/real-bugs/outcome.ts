/** Decides from stored results whether a bug was found. */
import { isDeepStrictEqual } from 'node:util';
import type { Find } from '../harness/observation.ts';
import type { Command, FindResult, Result } from '../harness/results.ts';
import type { Bug } from './bugs.ts';

type Subject = Pick<Bug, 'name' | 'causes' | 'buggy' | 'fixed' | 'controlVariants'>;

/** From best to worst. Only `found` counts. */
const STATUSES = ['found', 'no control', 'also in the fixed version', 'error', 'missed', 'not run'] as const;

export interface Outcome {
  readonly status: (typeof STATUSES)[number];
  /** The results on which the status rests. Those of the buggy version come first. */
  readonly results: readonly Result[];
  readonly find?: Find;
}

export const subjectOf = ({ name }: Subject, version: string): string => `${name}@${version}`;

/** The control is the fixed version, or else the buggy one with a workaround. Undefined if there is neither. */
export const controlOf = (bug: Subject): string | undefined => {
  const version = bug.fixed ?? (bug.controlVariants && [bug.buggy, ...bug.controlVariants].join('+'));
  return version && subjectOf(bug, version);
};

export const trueCauseIn = ({ causes }: Subject, { finds }: Result): Find | undefined => finds.find(({ cause }) => causes.includes(cause));

const outcomeOfCommand = (bug: Subject, command: Command, stored: FindResult): Outcome => {
  const buggy = stored(subjectOf(bug, bug.buggy), command);
  if (!buggy) return { status: 'not run', results: [] };
  const find = trueCauseIn(bug, buggy);
  if (!find) return { status: buggy.error === undefined ? 'missed' : 'error', results: [buggy] };
  const controlSubject = controlOf(bug);
  if (controlSubject === undefined) return { status: 'found', results: [buggy], find };
  const control = stored(controlSubject, command);
  const isComparable = control && control.error === undefined && isDeepStrictEqual(control.options, buggy.options);
  if (!isComparable) return { status: 'no control', results: [buggy], find };
  return { status: trueCauseIn(bug, control) ? 'also in the fixed version' : 'found', results: [buggy, control], find };
};

const outcomeOfParts = (bug: Subject, stored: FindResult): Outcome => {
  const outcomes = (['hunt', 'run'] as const).map((command) => outcomeOfCommand(bug, command, stored));
  const best = outcomes.reduce((one, other) => (STATUSES.indexOf(other.status) < STATUSES.indexOf(one.status) ? other : one));
  return best.find ? best : { ...best, results: outcomes.flatMap(({ results }) => results) };
};

/** Results of `hunt` and `run` count until that version has been measured with `test`. Their control counts only if they found the bug too. */
export const outcomeOf = (bug: Subject, stored: FindResult): Outcome => {
  const [ofTest, ofParts] = [outcomeOfCommand(bug, 'test', stored), outcomeOfParts(bug, stored)];
  if (ofTest.status === 'not run') return ofParts;
  if (ofTest.status !== 'no control' || ofParts.status !== 'found') return ofTest;
  return { ...ofTest, status: 'found', results: [...ofTest.results, ...ofParts.results.slice(1)] };
};
