/**
 * The situations that a user asks about, such as "What if the holder dies?". Reports group their
 * results by them.
 */

/**
 * Each text follows "What if". They are in the order of a report, and subject.ts rewords them for
 * an application without a lock.
 */
export const QUESTIONS = {
  'long-work': 'the work outlasts the lease',
  'holder-dies': 'the holder dies',
  'holder-paused': 'the holder is paused',
  'holder-cut-off': 'the holder is cut off',
  'slow-request': 'a query is slow or lost',
  'server-restart': 'a server restarts',
  failover: 'the servers fail over',
  'clock-jump': 'a clock jumps',
  deploy: 'a deploy stops the holder',
  'work-fails': 'the work fails',
  eviction: 'Redis evicts keys',
} as const;

export type QuestionId = keyof typeof QUESTIONS;

/** One instance of a role, as the subject of a sentence: `a worker`, or `an api instance`. */
export const anInstanceOf = (role: string): string =>
  `${/^[aeiou]/i.test(role) ? 'an' : 'a'} ${role}${/worker$/i.test(role) ? '' : ' instance'}`;

/**
 * The questions that each role of an application answers by itself. `subject` is an instance of
 * that role, such as `a worker`.
 */
const QUESTIONS_OF_ROLE: Readonly<Partial<Record<QuestionId, (subject: string) => string>>> = {
  'holder-dies': (subject) => `${subject} dies`,
  'holder-paused': (subject) => `${subject} is paused`,
  'holder-cut-off': (subject) => `${subject} is cut off`,
  deploy: (subject) => `a deploy stops ${subject}`,
};

/** Such as `a worker dies`. Undefined if the question is not about one instance. */
export const questionOfRole = (id: QuestionId, role: string): string | undefined =>
  QUESTIONS_OF_ROLE[id]?.(anInstanceOf(role));

export const QUESTION_IDS = Object.keys(QUESTIONS) as readonly QuestionId[];

/**
 * What `--require` and `--only` take. Only `test` asks about `recovery`, in runs of its own, so no
 * scenario has it as its question.
 */
export type SituationId = QuestionId | 'recovery';
export const SITUATION_IDS: readonly SituationId[] = [...QUESTION_IDS, 'recovery'];

/** @param only the value of `--only`. Work that belongs to no situation is left out by it. */
export const isChosen = (
  id: SituationId | undefined,
  only: readonly string[] | undefined,
): boolean => only === undefined || (id !== undefined && only.includes(id));

/** A failover may lose a lock or data, and it may leave an instance stuck. */
export const FAILOVER_SITUATIONS: readonly string[] = ['failover', 'recovery'];

export const isOnlyFailovers = (only: readonly string[] | undefined): boolean =>
  only?.every((id) => FAILOVER_SITUATIONS.includes(id)) === true;

export const isOnlyRecovery = (only: readonly string[] | undefined): boolean =>
  only?.every((id) => id === 'recovery') === true;

/** The question that one run answers. */
export interface Asked {
  readonly question: QuestionId;
  /**
   * The run has only a mild form of the fault, such as a cut that is shorter than the lease. A
   * failure answers the question, but a pass does not.
   */
  readonly mild?: true;
  /** The role of the worker that the fault hits. Absent for any other instance. */
  readonly worker?: string;
}
