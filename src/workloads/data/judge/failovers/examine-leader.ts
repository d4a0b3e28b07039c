/** Judges the trial that takes its lock from a leader or a scheduled task. */

import type { Exchange } from '../../../../history/traffic.ts';
import { list, plural } from '../../../../model/phrases.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import type { Nanos } from '../../../../model/time.ts';
import { watchRound, writesSince } from '../../learn/requests/watch-tasks.ts';
import { Failover } from '../../play/failovers/failover.ts';
import { lostTask } from '../../play/failovers/failover-scripts.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import type { Round } from '../../play/rounds/round.ts';
import { type RepeatedWrite, repeatedWritesIn, type TaskWork } from '../account/task-account.ts';
import { PASSED, type SerialAnswer } from '../serial/serial-answer.ts';
import type { Examination } from './examination.ts';

const NO_ELECTION = "no instance asked for the leader's lock after the failover";
const TOO_LATE = 'the task had done the work of the request before the test could hold it back';

const failureOf = (repeated: readonly RepeatedWrite[]): SerialAnswer => {
  const tables = [...new Set(repeated.map(({ name }) => name))];
  const rows = repeated.map(({ name, usual, stored }) => ({
    what: name,
    inTurn: plural(usual, 'write'),
    atOnce: plural(stored, 'write'),
  }));
  const difference = { rows, hasFault: true as const, order: [], ignorable: [] };
  const output = `two instances have stored the work of one request in ${list(tables)}`;
  return { result: 'broken', output, difference, harm: tables, tables };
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
  const usualRound = await watchRound(bed, task, profile, calm.latest);
  if (!usualRound) return { round: calm };
  const usual = await workIn(calm);

  const loss = lostTask(task, usualRound);
  const round = await starter.start(step, loss, trial.data);
  const failover = new Failover({ bed, round, request });
  if (!(await playScript(loss, round, failover))) return { round };
  const { twin, election } = failover;
  const { first } = usualRound;
  round.failoverFacts = {
    leaderChange: {
      promotedAt: failover.promotedAt as Nanos,
      ...(election?.grant && { grant: election.grant.id }),
      ...(twin && { twin: twin.id }),
      ...(!first && { isIdle: true }),
    },
  };
  const work = await workIn(round);
  // Without a second holder, a false invariant could only come from a job that was forgotten.
  await (twin ? round.check('trial') : round.end('trial'));
  const repeated = twin ? repeatedWritesIn(usualRound.writes, work, usual) : [];
  const held = round.heldQuery as Exchange;
  const wasDone =
    held.shape === task.at.shape &&
    work.writes.some(({ shape, at }) => shape === first?.shape && at < held.at);
  const whyVain = wasDone ? TOO_LATE : undefined;
  return {
    round,
    serial: check && (repeated.length > 0 ? failureOf(repeated) : PASSED),
    whyUntested: election?.hasAnyAsked ? whyVain : NO_ELECTION,
  };
};
