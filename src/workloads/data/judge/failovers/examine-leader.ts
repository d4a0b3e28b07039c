/** Judges the trials that take its lock from a background loop or from a scheduled task. */

import { serverOf } from '../../../../history/traffic.ts';
import { list, plural } from '../../../../model/phrases.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { BackgroundLock } from '../../../../model/stored/interrupted-writes.ts';
import type { Nanos } from '../../../../model/time.ts';
import { learnWorkOfTask, writesSince } from '../../learn/requests/watch-tasks.ts';
import { Failover } from '../../play/failovers/failover.ts';
import { lostTask } from '../../play/failovers/failover-scripts.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import type { Round } from '../../play/rounds/round.ts';
import type { Script } from '../../play/rounds/steps.ts';
import { tableOfEffects } from '../../service/rows/work-calls.ts';
import { provedAmong } from '../account/account.ts';
import { type RepeatedWrite, repeatedWritesIn } from '../account/task-account.ts';
import { accountIn, type SerialAnswer } from '../serial/serial-answer.ts';
import { type Examination, failureOf, PASSED, readWork } from './examination.ts';

const NO_ELECTION = "no instance asked for the leader's lock after the failover";

const repeatInWords = (tables: readonly string[]): string =>
  `two instances have stored the work of one request in ${list(tables)}`;

/** @param judge reads the data, if a second holder has sent the held query too */
const loseLock = async (
  { bed, starter, step, trial, request, check }: Examination,
  script: Script,
  judge: (round: Round) => Promise<SerialAnswer | undefined>,
) => {
  const round = await starter.start(step, script, trial.data);
  const failover = new Failover({ bed, round, request });
  if (!(await playScript(script, round, failover))) return { round };

  const { twin, election } = failover;
  round.failoverFacts = {
    leaderChange: {
      promotedAt: failover.promotedAt as Nanos,
      ...(election?.grant && { grant: election.grant.id }),
      ...(twin && { twin: twin.id }),
    },
  };
  // Without a second write, a false invariant could only come from a job that was forgotten.
  await (twin ? round.check('trial') : round.end('trial'));
  return {
    round,
    serial: (twin && (await judge(round))) ?? (check && PASSED),
    whyUntested: election?.hasAnyAsked ? undefined : NO_ELECTION,
  };
};

export const examineLeader = (examination: Examination) =>
  loseLock(examination, examination.script, async (round) => {
    const reading = await readWork(examination, round);
    const tables = provedAmong(accountIn(reading).repeated);
    return reading && tables.length > 0 ? failureOf(repeatInWords(tables), reading) : undefined;
  });

const failureOfTask = (repeated: readonly RepeatedWrite[]): SerialAnswer => {
  const tables = [...new Set(repeated.map(({ name }) => name))];
  const rows = repeated.map(({ name, usual, stored }) => ({
    what: name,
    inTurn: plural(usual, 'write'),
    atOnce: plural(stored, 'write'),
  }));
  const difference = { rows, hasFault: true as const, order: [], ignorable: [] };
  return { result: 'broken', output: repeatInWords(tables), difference, harm: tables, tables };
};

const effectsIn = ({ workCalls }: Round): number => tableOfEffects(workCalls).length;

export const examineTask = async (examination: Examination) => {
  const { bed, starter, step, script, trial, request, check } = examination;
  const task = { lock: trial.data.taskLock as BackgroundLock, at: trial.data.at as CallQuery };
  const calm = await starter.start(`${step}-serial`, script, trial.data);
  await playScript(script, calm);
  const writes = await learnWorkOfTask(bed, task, request, calm.latest.from);
  if (!writes) return { round: calm };

  const usual = { writes, effects: effectsIn(calm) };
  const [first] = writes;
  const write = first && { node: serverOf(first), shape: first.shape, count: 1 };
  return await loseLock(examination, lostTask(task, write), async (round) => {
    // The former holder has only just been let go.
    await round.wait(bed.invariants.settle);
    const work = { writes: writesSince(bed, round.latest.from), effects: effectsIn(round) };
    const repeated = check ? repeatedWritesIn(work, usual) : [];
    return repeated.length > 0 ? failureOfTask(repeated) : undefined;
  });
};
