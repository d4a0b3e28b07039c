/** The questions that a user has about a lock. */

/** By their ids, which are stable, and in the order of a report. Each follows "What if". */
export const QUESTIONS = {
  'long-work': 'the work outlasts the lease',
  'holder-dies': 'the holder dies',
  'holder-paused': 'the holder is paused',
  'holder-cut-off': 'the holder is cut off',
  'slow-request': 'a request is slow or lost',
  'server-restart': 'a server restarts',
  failover: 'the servers fail over',
  'clock-jump': 'a clock jumps',
  deploy: 'a deploy stops the holder',
  'work-fails': 'the work fails',
} as const;

export type QuestionId = keyof typeof QUESTIONS;
export const QUESTION_IDS = Object.keys(QUESTIONS) as readonly QuestionId[];

export interface Asked {
  readonly question: QuestionId;
  /**
   * The story has only a mild form of the fault, such as a cut that is shorter than the lease. A
   * failure answers the question, and a pass does not.
   */
  readonly mild?: true;
}
