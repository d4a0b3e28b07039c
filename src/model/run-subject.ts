/**
 * Decodes what a run tests from the first line of its history. That line stores it in optional
 * flags, which must stay as they were released. All other code reads the result of `runSubjectOf`.
 */

import type { ApplicationTraits, LeaseTiming } from './application.ts';
import { hasPhases } from './found-lock.ts';
import type { Witness } from './service.ts';
import type { Begin } from './stored/begin-line.ts';
import type { FoundLock } from './stored/found-lock.ts';

/** A lock that takes orders from the test, so that all its attempts are recorded. */
interface DirectedLock {
  readonly kind: 'lock';
}

/** A program that reports its holds in the events file. Its lease is read from the servers. */
interface ReportingProgram {
  readonly kind: 'reporting-program';
}

/** A service whose lease is read from the servers. */
interface ObservedService {
  readonly kind: 'observed-service';
}

/** An application that is judged by its work alone. The preflight has measured its lease. */
interface MeasuredApplication {
  readonly kind: 'measured-application';
  readonly timing: LeaseTiming & Pick<ApplicationTraits, 'hangsUpAfter'>;
  /** The test prolongs the work of some holder in this run. */
  readonly isKeptInside: boolean;
}

/** The data of a service. The test sends the requests itself, and judges no holds. */
interface ServiceData {
  readonly kind: 'data';
}

type Kind =
  | MeasuredApplication
  | ((DirectedLock | ReportingProgram | ObservedService | ServiceData) & {
      readonly timing?: never;
    });

/** The senses in which a holder is a leader. Each rule needs its own evidence of that. */
interface Leadership {
  /** Its log says when it becomes the leader, and it leaves only if it loses its lock. */
  readonly isLogged: boolean;
  /** Its holds come from that log, which reports its election and nothing more while it leads. */
  readonly showsOnlyElections: boolean;
  /** Its log or its contract calls it a leader. */
  readonly isStated: boolean;
  /** It is stated to lead, and was also seen to keep its lock between its pieces of work. */
  readonly isConfirmed: boolean;
  /**
   * It is stated to lead or was seen to keep its lock, and it can begin new work at any time. That
   * rules out a lock that takes orders, and work that is due once in each period.
   */
  readonly mustStepDown: boolean;
}

/** Where the data is whose invariants the run checks. No fault hits a server of its own. */
type CheckedData = 'none' | 'beside-lock' | 'on-own-server';

export type RunSubject = Kind & {
  /** It takes its locks by itself, as every kind but `lock` does. */
  readonly isSelfDriven: boolean;
  /** What shows the holds of an observed service or a measured application. */
  readonly witness: Witness | undefined;
  /** Each hold is a call to the work address, which the test itself records and can prolong. */
  readonly holdsAreCalls: boolean;
  readonly leadership: Leadership;
  /** The lock behind the holds of a self-driven program, if the preflight has found it. */
  readonly foundLock: FoundLock | undefined;
  /** The preflight has looked for the lock on the servers in vain. */
  readonly isLockNotFound: boolean;
  /** Its found lock is acquired and released for each piece of work. */
  readonly locksEachPieceOfWork: boolean;
  /** Each instance decides which key it locks. */
  readonly choosesKeys: boolean;
  /** A queue hands out its work. */
  readonly isQueueWorker: boolean;
  /** Set if each key of its work is a job, which the run follows until it is done. */
  readonly jobs: Begin['jobs'];
  /** Its work is due once in each period. */
  readonly isPeriodic: boolean;
  readonly checkedData: CheckedData;
  /** The names of the application's roles. The list is empty if a single command starts it. */
  readonly roles: readonly string[];
};

/** The fields of `Begin` that `RunSubject` replaces. */
export type SubjectFlag =
  'work' | 'witness' | 'application' | 'jobs' | 'data' | 'lockPer' | 'foundLock' | 'notFound';

type StoredSubject = Pick<Begin, SubjectFlag | 'contract' | 'session'>;

const kindOf = ({ data, application, witness, work, session }: StoredSubject): Kind => {
  if (data?.trials) return { kind: 'data' };
  if (application) {
    const { leads: _, unkept, ...timing } = application;
    return {
      kind: 'measured-application',
      timing: { ...timing, lease: session },
      isKeptInside: !unkept,
    };
  }
  if (witness) return { kind: 'observed-service' };
  return { kind: work ? 'reporting-program' : 'lock' };
};

const leadershipOf = (stored: StoredSubject): Leadership => {
  const { application, contract, foundLock, witness, work } = stored;
  const isLogged = application?.leads === true;
  const isStated = isLogged || contract?.leader === true;
  const keepsLock = foundLock?.tenure === 'term';
  return {
    isLogged,
    showsOnlyElections: isLogged && witness !== 'work',
    isStated,
    isConfirmed: isStated && keepsLock,
    mustStepDown: (isStated || keepsLock) && work === true && !contract?.oncePer,
  };
};

const checkedDataOf = ({ data }: StoredSubject): CheckedData => {
  if (!data) return 'none';
  return data.isApart ? 'on-own-server' : 'beside-lock';
};

export const runSubjectOf = (stored: StoredSubject): RunSubject => {
  const { work, witness, foundLock, notFound, lockPer, jobs, contract, data } = stored;
  return {
    ...kindOf(stored),
    isSelfDriven: work === true,
    witness,
    holdsAreCalls: witness === 'work',
    leadership: leadershipOf(stored),
    foundLock,
    isLockNotFound: notFound === true,
    locksEachPieceOfWork: hasPhases(foundLock),
    choosesKeys: lockPer === 'key',
    isQueueWorker: jobs !== undefined || lockPer === 'job' || foundLock?.isQueue === true,
    jobs,
    isPeriodic: contract?.oncePer !== undefined,
    checkedData: checkedDataOf(stored),
    roles: data?.roles ?? [],
  };
};

/**
 * What shows the holds, if they are pieces of work and not the lock's own reports. For a
 * self-driven program whose lock was not found, that is the events file.
 */
export const witnessOfWork = (subject: RunSubject): Witness | undefined =>
  subject.witness ?? (subject.isSelfDriven && subject.isLockNotFound ? 'events' : undefined);
