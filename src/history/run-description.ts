/** Decodes the `begin` line once, so that no rule has to deduce the kind of run from its flags. */

import { type RunSubject, runSubjectOf, type SubjectFlag } from '../model/run-subject.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import { type LockFlag, type LockModel, lockModelOf } from './lock-model.ts';

/**
 * The fields of `begin` that need no decoding. All flags are optional, so only the lack of `type`
 * keeps this from being passed on as a `Begin`.
 */
export type RunSettings = Omit<Begin, SubjectFlag | LockFlag | 'type'>;

export interface RunDescription {
  readonly begin: RunSettings;
  readonly subject: RunSubject;
  readonly lock: LockModel;
}

/** Stands in for the first line of a history that lacks it. */
const UNKNOWN_RUN: Begin = {
  type: 'begin',
  version: 0,
  scenario: '',
  lock: '',
  topology: '',
  deciding: { grants: 'one', needs: 'one' },
  infra: '',
  seed: '',
  keys: [],
  contenders: [],
  nodes: [],
  expectation: { kind: 'violations', required: [], allowed: [] },
  thresholds: [],
  coverage: { faultsMeetLiveLock: false },
  origin: '0',
  startedAt: '',
};

export const decodeBegin = (begin: Begin = UNKNOWN_RUN): RunDescription => {
  const subject = runSubjectOf(begin);
  return { begin, subject, lock: lockModelOf(begin, subject) };
};
