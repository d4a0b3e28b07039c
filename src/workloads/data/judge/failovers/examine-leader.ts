/** Judges the trial that takes its lock from a background loop. */

import { list } from '../../../../model/phrases.ts';
import type { Nanos } from '../../../../model/time.ts';
import { Failover } from '../../play/failovers/failover.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import { provedAmong } from '../account/account.ts';
import { accountIn } from '../serial/serial-answer.ts';
import { type Examination, failureOf, PASSED, readWork } from './examination.ts';

const NO_ELECTION = "no instance asked for the leader's lock after the failover";

export const examineLeader = async (examination: Examination) => {
  const { bed, starter, step, script, trial, request, check } = examination;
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
  const reading = twin && (await readWork(examination, round));
  const tables = provedAmong(accountIn(reading).repeated);
  const output = `two instances have stored the work of one request in ${list(tables)}`;
  return {
    round,
    serial: reading && tables.length > 0 ? failureOf(output, reading) : check && PASSED,
    whyUntested: election?.hasAnyAsked ? undefined : NO_ELECTION,
  };
};
