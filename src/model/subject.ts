/**
 * What a user has tested, and the words in which reports speak of it. A user with a job queue
 * should read of workers and jobs, and one with a web service of requests. A report mentions
 * locks, holders and leases only if the test has seen a lock.
 *
 * The judge decides the subject of each run from its history (`subjectOfHistory`), and a report
 * joins those of its runs into one (`subjectOfRuns`).
 */

import { profilesIn } from './call-profile.ts';
import { CHECKS, type Effect, VIOLATIONS } from './failures.ts';
import { QUESTIONS, type QuestionId } from './question.ts';
import type { RunSubject } from './run-subject.ts';
import type { CallProfile } from './stored/call-profile.ts';

/**
 * - `service`: the test sends it requests, and checks its data.
 * - `worker`: it takes jobs from a queue.
 * - `application`: it does work of its own, of no known kind.
 * - `lock`: a module or a small program, which takes its lock when the test tells it to.
 *
 * If the runs of one command have several subjects, the first in this list wins.
 */
export const SUBJECTS = [
  'scheduler',
  'leader',
  'service-with-lock',
  'service',
  'worker',
  'application-with-lock',
  'application',
  'lock',
] as const;
export type Subject = (typeof SUBJECTS)[number];

/** A failure as the title of a finding, and as its harm in a row of the "What if" table. */
interface FailureWords {
  readonly title: string;
  readonly harm: Effect;
}

export interface SubjectWords {
  /** What the user has started, as in "Your worker `node worker.js`". */
  readonly noun: string;
  /**
   * What passes or fails, as in "Your lock survives". It differs from `noun` if only the lock was
   * judged.
   */
  readonly judged: string;
  /** Completes "a correct … of this kind". */
  readonly peer: string;
  readonly hasLock: boolean;
  /** Each completes the question "What if …". */
  readonly situations: Readonly<Record<QuestionId, string>>;
  /** The situation without any fault, in which two pieces of work only overlap. */
  readonly race: string;
  /**
   * These situations do not normally apply to the subject, so a report omits them unless one was
   * tested.
   */
  readonly inapplicable: readonly QuestionId[];
  /**
   * What a pass leaves open because of the `inapplicable` situations, if a user could expect it to
   * be covered.
   */
  readonly blindSpot?: string;
  /** Follows `judged` in the headline of a failed check of safety. */
  readonly isUnsafe: string;
  /** Two instances did the same work at once. */
  readonly overlap: FailureWords;
  /** No instance did any work. */
  readonly standstill: FailureWords;
  /** The opposite of `overlap`. */
  readonly noOverlap: string;
}

/** The situations of something without a lock. `work` is one piece of it, such as `a job`. */
const situationsOf = (instance: string, work: string): SubjectWords['situations'] => ({
  ...QUESTIONS,
  'long-work': `${work} takes too long`,
  'holder-dies': `${instance} dies during ${work}`,
  'holder-paused': `${instance} is paused`,
  'holder-cut-off': `${instance} is cut off`,
  deploy: `a deploy stops ${instance}`,
  'work-fails': `${work} fails`,
});

const LOCK: SubjectWords = {
  noun: 'lock',
  judged: 'lock',
  peer: 'lock',
  hasLock: true,
  situations: QUESTIONS,
  race: 'two instances work at once',
  // The test itself does the work under a lock that takes orders, so no work of the user can fail.
  inapplicable: ['work-fails'],
  isUnsafe: 'is not safe',
  overlap: {
    title: VIOLATIONS['mutual-exclusion:split-brain'].title,
    harm: CHECKS['mutual-exclusion'].harm,
  },
  standstill: { title: VIOLATIONS.liveness.title, harm: CHECKS.liveness.harm },
  noOverlap: 'no work runs twice at once',
};

const APPLICATION: SubjectWords = {
  ...LOCK,
  noun: 'application',
  judged: 'application',
  peer: 'application',
  hasLock: false,
  situations: {
    ...situationsOf('an instance', 'the work'),
    'holder-dies': 'an instance dies during its work',
  },
  inapplicable: [],
  isUnsafe: 'can do the same work twice',
  standstill: { title: 'It stops working', harm: { text: 'the work stops', kind: 'blocked' } },
};

const WORKER: SubjectWords = {
  ...APPLICATION,
  noun: 'worker',
  judged: 'worker',
  peer: 'queue',
  situations: situationsOf('a worker', 'a job'),
  race: 'two workers run at once',
  isUnsafe: 'can run a job twice',
  overlap: {
    title: 'Two workers run the same job at once',
    harm: { text: 'a job can run twice at once', kind: 'overlap' },
  },
  standstill: {
    title: 'The workers stop taking jobs',
    harm: { text: 'no worker takes a job', kind: 'blocked' },
  },
  noOverlap: 'no job runs twice at once',
};

const SERVICE: SubjectWords = {
  ...APPLICATION,
  noun: 'service',
  judged: 'service',
  peer: 'service',
  situations: situationsOf('an instance', 'a request'),
  race: 'two requests run at once',
  // The test injects a fault into a server only if that server makes one request wait for another,
  // or refuses it.
  inapplicable: ['server-restart', 'failover', 'clock-jump', 'work-fails'],
  blindSpot:
    'a restart of a server, or a jump of its clock (the test tries those only if that server makes one request wait for another, or refuses it)',
};

export const SUBJECT_WORDS: Readonly<Record<Subject, SubjectWords>> = {
  lock: LOCK,
  'application-with-lock': { ...LOCK, noun: 'application', inapplicable: [] },
  application: APPLICATION,
  worker: WORKER,
  scheduler: {
    ...WORKER,
    noun: 'scheduler',
    judged: 'scheduler',
    peer: 'scheduler',
    situations: situationsOf('an instance', 'a job'),
    race: 'two instances run at once',
    isUnsafe: 'can run a job twice, or skip it',
    overlap: { ...WORKER.overlap, title: 'Two instances run the same job at once' },
    standstill: {
      title: 'It stops running its jobs',
      harm: { text: 'no instance runs the job', kind: 'blocked' },
    },
  },
  leader: {
    ...APPLICATION,
    noun: 'leader election',
    judged: 'leader election',
    peer: 'election',
    situations: {
      ...situationsOf('the leader', 'the work'),
      'long-work': 'the leader works for a long time',
      'holder-dies': 'the leader dies',
    },
    isUnsafe: 'is not safe',
    overlap: {
      title: 'Two instances are the leader at once',
      harm: { text: 'there can be two leaders at once', kind: 'overlap' },
    },
    standstill: {
      title: 'It stops electing a leader',
      harm: { text: 'no instance becomes the leader', kind: 'blocked' },
    },
    noOverlap: 'there is one leader at a time',
  },
  service: SERVICE,
  'service-with-lock': {
    ...LOCK,
    noun: 'service',
    situations: { ...SERVICE.situations, 'long-work': 'a request outlasts its lease' },
    race: SERVICE.race,
  },
};

const subjectOfData = (profile: CallProfile | undefined): Subject => {
  const hasLock = profile !== undefined && profilesIn(profile).some(({ locks }) => locks);
  // The test sends no requests to an application that works in a loop of its own.
  if (profile?.loop) return hasLock ? 'application-with-lock' : 'application';
  return hasLock ? 'service-with-lock' : 'service';
};

export const subjectOfHistory = (
  subject: RunSubject,
  profile: CallProfile | undefined,
): Subject => {
  if (subject.kind === 'data') return subjectOfData(profile);
  if (subject.isPeriodic) return 'scheduler';
  if (subject.leadership.isStated) return 'leader';
  if (subject.isQueueWorker) return 'worker';
  if (!subject.isSelfDriven) return 'lock';
  return subject.isLockNotFound ? 'application' : 'application-with-lock';
};

/** The part of a `RunResult` that tells its subject. A check of logs has none. */
interface JudgedRun {
  readonly subject?: Subject;
}

export const subjectOfRuns = (runs: readonly JudgedRun[]): Subject => {
  const subjects = runs.map(({ subject = 'lock' }) => subject);
  const first = SUBJECTS.find((subject) => subjects.includes(subject)) ?? 'application';
  // The scenarios may find a lock that the queries of a single request do not show.
  const hasLock = subjects.some((subject) => SUBJECT_WORDS[subject].hasLock);
  return first === 'service' && hasLock ? 'service-with-lock' : first;
};

export const wordsOfRuns = (runs: readonly JudgedRun[]): SubjectWords =>
  SUBJECT_WORDS[subjectOfRuns(runs)];
