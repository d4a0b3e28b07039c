/** Judges the trial `interrupted-write`, in which a request loses its server at one of its writes. */

import {
  effectOf,
  lastingWrites,
  mayWrite,
  transactionOf,
} from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { KEY_PREFIX } from '../../../../model/data-names.ts';
import { duration, list } from '../../../../model/phrases.ts';
import type { Interruption } from '../../../../model/stored/interrupted-writes.ts';
import type { Millis } from '../../../../model/time.ts';
import { Failover } from '../../play/failovers/failover.ts';
import { familyOfKey } from '../../play/failovers/forgotten-keys.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import type { Round } from '../../play/rounds/round.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import { type Account, namesOf, provedAmong } from '../account/account.ts';
import { isAmong } from '../account/usual-work.ts';
import {
  accountIn,
  failureOf,
  PASSED,
  type Reading,
  type SerialAnswer,
  withDifference,
} from '../serial/serial-answer.ts';
import { type Warning, warningFrom } from '../serial/warning.ts';
import { type Doubt, mayLogAttempts } from './attempt-logs.ts';
import { type Examination, readWork } from './examination.ts';

/** A queue usually pauses before it tries a failed job again. */
const JOB_RETRY_AFTER_FAILOVER: Millis = 10_000;
const LOOK_INTERVAL: Millis = 200;

const RETRY_FAILED = 'the request kept failing after the fault; see the group recovery';

interface Harm {
  readonly facts: Interruption;
  readonly answer: SerialAnswer;
  /** Set if it is no harm in case these tables turn out to log each attempt. */
  readonly doubt?: Doubt;
}

const namesWrittenBy = ({ keys = [], traits: { writes = [], target } }: Exchange): string[] =>
  [keys, writes, target ?? []].flat();

/** The tables and keys of the held write, or of the transaction that it commits. */
const namesOfHeldWrite = ({ heldQuery, latest }: Round): string[] => {
  const query = heldQuery as Exchange;
  const transaction = transactionOf(query, latest.sent());
  return lastingWrites(transaction, query)
    .filter((write) => effectOf(write, transaction) === query)
    .flatMap(namesWrittenBy);
};

const accountOf = (
  reading: Reading | undefined,
  { latest }: Round,
  noLogs: string[] = [],
): Account =>
  accountIn(reading, {
    hazard: 'interruption',
    attempted: latest.possibleQueries().filter(mayWrite).flatMap(namesWrittenBy),
    adapt: (part) =>
      isAmong(part.name, noLogs) ? { ...part, logsAttempts: part.logsAttempts ?? false } : part,
  });

const warningsOn = (
  reading: Reading | undefined,
  how: 'repeated' | 'missing',
  tables: readonly string[],
): Warning[] => {
  if (!reading?.mismatch || tables.length === 0) return [];
  const seen =
    how === 'repeated'
      ? `writes to ${list(tables)} again`
      : `succeeds without its write to ${list(tables)}`;
  const excuse =
    how === 'repeated'
      ? 'That is right for a log of attempts, so it proves no bug. If that table must be exact, name it with --count.'
      : 'That proves no bug, since its reply may not promise that write, the key expires anyway, or --count leaves it out.';
  const warning = {
    kind: 'half-done',
    title: `If a connection breaks, a request ${seen}`,
    text: `If its connection breaks at a write, a request ${seen}. ${excuse}`,
  } as const;
  return [withDifference(warning, reading.evidence, reading.mismatch)];
};

const warningOnLastingKey = (key: string): Warning => {
  const family = familyOfKey(key);
  const text = `If its connection breaks between two commands, a request leaves ${family} without its usual expiry. That kept no request out, but a rate limit would in the end refuse every one. Set the value and its expiry in one command, one MULTI or one script.`;
  const difference = { rows: [], order: [], ignorable: [], hasFault: true } as const;
  return warningFrom({ kind: 'no-expiry', text }, [KEY_PREFIX + family], difference);
};

const harmOfBlock = (facts: Interruption): Harm => {
  const { names = [] } = facts;
  const output = `${list(names)} has no expiry, and keeps later requests out`;
  const harm = names.map((key) => KEY_PREFIX + familyOfKey(key));
  return { facts, answer: { result: 'broken', output, harm } };
};

const harmOfMissing = (
  names: string[],
  waited: Millis,
  reading: Reading,
  isByRetry: boolean,
): Harm => {
  const output = `the ${isByRetry ? 'retry' : 'request'} was confirmed, and its work in ${list(names)} was still missing after ${duration(waited)}`;
  const facts = { harm: 'missing', names, waited, ...(isByRetry && { isByRetry }) } as const;
  return { facts, answer: failureOf(output, reading) };
};

const harmOfRepeat = (names: string[], reading: Reading, isByRetry: boolean): Harm => {
  const output = isByRetry
    ? `a request and its retry have stored their work in ${list(names)} more often than they do without a fault`
    : `one request has stored its work in ${list(names)} more than once`;
  const facts = { harm: 'repeated', names, ...(isByRetry && { isByRetry }) } as const;
  return { facts, answer: failureOf(output, reading) };
};

/** The request is judged alone first, so that a proof needs no second request if it can do without. */
const auditWork = async (examination: Examination, round: Round, failover: Failover) => {
  const { bed, trial } = examination;
  const isByRetry = round.hasFollowUp;
  const hasLostReply = trial.data.beforeReply === true && !isByRetry;
  // A write whose reply was lost is the likeliest to be sent again, so it is taken for work.
  const resent = hasLostReply ? namesOfHeldWrite(round) : [];
  let reading: Reading | undefined;
  const read = async (): Promise<Account> => {
    reading = await readWork(examination, round);
    return accountOf(reading, round, resent);
  };
  if (hasLostReply && failover.isInJob) {
    const limit = bed.invariants.settle + (failover.promotedAt ? JOB_RETRY_AFTER_FAILOVER : 0);
    await bed.until(async () => (await read()).repeated.length > 0, limit, LOOK_INTERVAL);
    await round.finish();
  }
  const waited = await failover.awaitLate(async () => (await read()).state !== 'missing');
  const { state, missing, repeated } = accountOf(reading, round, resent);
  if (reading && waited !== undefined) {
    return { harm: harmOfMissing(provedAmong(missing), waited, reading, isByRetry) };
  }
  if (reading && state === 'repeated') {
    const doubt = { reading, isOnlyResent: accountOf(reading, round).state !== 'repeated' };
    return { harm: { ...harmOfRepeat(namesOf(repeated), reading, isByRetry), doubt } };
  }
  const warnings = [
    ...warningsOn(reading, 'repeated', namesOf(repeated)),
    ...warningsOn(reading, 'missing', namesOf(missing)),
  ];
  return { warnings: isByRetry ? [] : warnings };
};

export const examineInterruption = async (examination: Examination) => {
  const { bed, starter, step, script, trial, request, check } = examination;
  const round = await starter.start(step, script, trial.data);
  const warnings: Warning[] = [];
  let harm: Harm | undefined;
  const awaitWork = async (): Promise<boolean> => {
    const found = await auditWork(examination, round, failover);
    warnings.push(...(found.warnings ?? []));
    harm = found.harm;
    return harm === undefined;
  };
  const failover: Failover = new Failover({ bed, round, request, audit: { awaitWork } });
  if (!(await playScript(script, round, failover))) return { round };

  const { client, promotedAt, followUps, isInJob } = failover;
  harm ??= client.block && harmOfBlock(client.block);
  if (!harm) warnings.push(...(await client.keys.withoutExpiry()).map(warningOnLastingKey));
  round.failoverFacts = { interruption: { ...(promotedAt && { promotedAt }), ...harm?.facts } };
  const keepsFailing = followUps?.hasEnded === false;
  // The test has waited for the rows of an interrupted job, but not for the rest of its work.
  const checksInvariants = !harm && !keepsFailing && !isInJob;
  if (checksInvariants && promotedAt) {
    await failover.awaitLate(async () => !failureAmong(await bed.invariants.ask()));
  }
  await (checksInvariants ? round.check('trial') : round.end('trial'));

  const { names = [] } = harm?.facts ?? {};
  if (harm?.doubt && (await mayLogAttempts(names, harm.doubt, examination))) {
    return {
      round,
      serial: { ...PASSED, warnings: warningsOn(harm.doubt.reading, 'repeated', names) },
    };
  }
  const serial = harm?.answer ?? (check && { ...PASSED, warnings });
  return { round, serial, whyUntested: keepsFailing ? RETRY_FAILED : undefined };
};
