/**
 * Finds the sign that a job was put into its queue twice. A client that loses its connection before
 * the reply to a command cannot know whether the server has applied it, so many clients send the
 * command again. If it was the one that adds a job, the queue then has the job twice, and two
 * workers may run it, even at once. That is no mistake of the queue's lock.
 *
 * The history has no payloads, so it cannot show which job a command has added. The sign is
 * therefore a reason not to accuse the lock, and no proof of anything.
 */

import { processOf } from '../model/incarnation.ts';
import type { Nanos } from '../model/time.ts';
import type { RunState } from './run-state.ts';
import type { Exchange } from './traffic.ts';

export interface ResentQuery {
  /** Its connection ended before the reply. */
  readonly unanswered: Exchange;
  readonly repeat: Exchange;
}

/**
 * Two kinds of query add no job: those about the lock, which claim or renew one, and blocking reads
 * (`listens`), which fetch one.
 */
const mayAddJob = ({ topic, listens }: Exchange): boolean => topic === 'other' && !listens;

/**
 * Finds a command that may have added a job twice. The two attempts at the job began at `firstAt`
 * and `secondAt`. The command was first sent before the first attempt, and again before the second.
 * Its connection must have ended since the latest fault began, so that one lost reply does not
 * explain all later jobs of a run with many faults.
 */
export const resentQueryBefore = (
  firstAt: Nanos,
  secondAt: Nanos,
  { begin, subject, faults, traffic }: RunState,
): ResentQuery | undefined => {
  const fault = faults.all.findLast(({ injectAt }) => injectAt <= secondAt);
  if (!subject.jobs || !fault) return undefined;
  const instances = [...new Set(begin.contenders.map(processOf))];
  const closings = instances
    .flatMap((instance) => traffic.connectionsOf(instance, fault.injectAt, secondAt))
    .filter(({ state }) => state === 'closed');
  for (const { by, connection, at: closedAt } of closings) {
    const sent = traffic.sentBy(by, 0, secondAt).filter(mayAddJob);
    const withoutReply = sent.filter(
      (query) => query.connection === connection && !query.reply && query.at < firstAt,
    );
    for (const unanswered of withoutReply) {
      const repeat = sent.find(({ shape, at }) => shape === unanswered.shape && at > closedAt);
      if (repeat) return { unanswered, repeat };
    }
  }
  return undefined;
};

/** A clause without a full stop, for use inside a sentence. */
export const resentInWords = ({ unanswered: { by, shape } }: ResentQuery): string =>
  `${by} sent its ${shape} again after it had lost the reply, so the job may have been in the queue twice`;
