/** Judges the trial that takes its lock from a leader or a scheduled task. */

import type { Exchange } from '../../../../history/traffic.ts';
import { list, plural } from '../../../../model/phrases.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { BackgroundLock, LeaderChange } from '../../../../model/stored/interrupted-writes.ts';
import type { Nanos } from '../../../../model/time.ts';
import type { Task } from '../../learn/requests/background-locks.ts';
import { type UsualRound, watchRound, writesSince } from '../../learn/requests/watch-tasks.ts';
import { Failover } from '../../play/failovers/failover.ts';
import { forgottenLock, lostTask } from '../../play/failovers/failover-scripts.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import type { Round } from '../../play/rounds/round.ts';
import type { Script } from '../../play/rounds/steps.ts';
import { type RepeatedWrite, repeatedWritesIn, type TaskWork } from '../account/task-account.ts';
import { PASSED, type SerialAnswer } from '../serial/serial-answer.ts';
import { warningFrom } from '../serial/warning.ts';
import type { Examination } from './examination.ts';

const NO_ELECTION = "no instance asked for the leader's lock after the failover";
const TOO_LATE = 'the task had done the work of the request before the test could hold it back';

const provedIn = (repeated: readonly RepeatedWrite[]) => repeated.filter((one) => !one.isExcused);

const answerOn = (repeated: readonly RepeatedWrite[]): SerialAnswer => {
  if (repeated.length === 0) return PASSED;
  const proved = provedIn(repeated);
  const shown = proved.length > 0 ? proved : repeated;
  const tables = [...new Set(shown.map(({ name }) => name))];
  const rows = shown.map(({ name, usual, stored }) => ({
    what: name,
    inTurn: plural(usual, 'write'),
    atOnce: plural(stored, 'write'),
  }));
  const difference = { rows, hasFault: true as const, order: [], ignorable: [] };
  if (proved.length === 0) {
    const text = `After a failover, two leaders both write to ${list(tables)} for one request, and repeat no other work. That is right for a log or a count of attempts, so it proves no bug.`;
    const warning = warningFrom({ kind: 'bookkeeping', text }, tables, difference);
    return { ...PASSED, warnings: [warning] };
  }
  const output = `two instances have stored the work of one request in ${list(tables)}`;
  return { result: 'broken', output, difference, harm: tables, tables };
};

/** A round in which the task has lost its lock. `work` is undefined if nothing was held back. */
interface Loss {
  readonly round: Round;
  readonly failover: Failover;
  readonly work: TaskWork | undefined;
  readonly repeated: readonly RepeatedWrite[];
}

/**
 * The failover has taken the lock, but may have outlasted the timeout of the held write. A round
 * with much work outlasts a failover too, and then goes on. So that pass would prove nothing.
 */
const mayHaveGivenUp = ({ round, failover, work, repeated }: Loss, { first }: UsualRound) => {
  const held = round.heldQuery as Exchange;
  const hasLostWrite = held.shape === first?.shape && !work?.writes.includes(held);
  return hasLostWrite && failover.election?.grant !== undefined && provedIn(repeated).length === 0;
};

const whyUntestedIn = ({ round, failover, work }: Loss, { at }: Task, { first }: UsualRound) => {
  if (!failover.election?.hasAnyAsked) return NO_ELECTION;
  const held = round.heldQuery as Exchange;
  const isDone = (write: Exchange): boolean => write.shape === first?.shape && write.at < held.at;
  return held.shape === at.shape && work?.writes.some(isDone) ? TOO_LATE : undefined;
};

const changeIn = ({ failover, work, repeated }: Loss, promotedAt: Nanos): LeaderChange => {
  const { twin, deletedAt, election } = failover;
  const harmful = provedIn(repeated).map(({ shape }) => shape);
  const writes = work?.writes.filter(({ shape }) => shape === harmful[0]) ?? [];
  return {
    promotedAt,
    ...(deletedAt && { deletedAt }),
    ...(election?.grant && { grant: election.grant.id }),
    ...(twin && { twin: twin.id }),
    ...(twin &&
      !harmful.includes(twin.shape) &&
      writes.length > 0 && { repeats: writes.map(({ id }) => id) }),
  };
};

export const examineLeader = async (examination: Examination) => {
  const { bed, starter, step, script, trial, profile, request, check } = examination;
  const lock = (trial.data.taskLock ?? request.leader) as BackgroundLock;
  const task = { lock, at: trial.data.at as CallQuery };
  const workIn = async (played: Round): Promise<TaskWork> => ({
    writes: writesSince(bed, profile, played.latest.from),
    changes: (await played.observe()).changes,
  });

  const calm = await starter.start(`${step}-serial`, script, trial.data);
  await playScript(script, calm, new Failover({ bed, round: calm, request }));
  const usual = await watchRound(bed, task, profile, calm.latest);
  if (!usual) return { round: calm };
  const usualWork = await workIn(calm);
  const play = async (loss: Script): Promise<Loss> => {
    const round = await starter.start(step, loss, trial.data);
    const failover = new Failover({ bed, round, request });
    const work = (await playScript(loss, round, failover)) ? await workIn(round) : undefined;
    const repeated = work && failover.twin ? repeatedWritesIn(usual.writes, work, usualWork) : [];
    return { round, failover, work, repeated };
  };

  const real = await play(lostTask(task, usual));
  if (!real.work) return { round: real.round };
  const canPlayAgain = lock.key !== undefined && lock.isPerRound && !starter.isCold;
  const playsAgain = canPlayAgain && mayHaveGivenUp(real, usual);
  const quick = playsAgain ? await play(forgottenLock(task, usual)) : undefined;
  const loss = quick?.failover.election?.grant ? quick : real;
  const { round, failover, repeated } = loss;
  const change = changeIn(loss, real.failover.promotedAt as Nanos);
  round.failoverFacts = { leaderChange: usual.first ? change : { ...change, isIdle: true } };
  // Without a second holder, a false invariant could only come from a job that was forgotten.
  await (failover.twin ? round.check('trial') : round.end('trial'));
  return {
    round,
    serial: check && answerOn(repeated),
    whyUntested: whyUntestedIn(real, task, usual),
  };
};
