/**
 * Turns a failure of a user's invariant, such as "the stock is not negative", into a finding: the
 * name of the bug, such as `data:race`, the advice, and a *proof*, which is a list of requests and
 * faults that fits one screen. data-check.ts decides which failures get one.
 *
 * A *call* is one unit of the application's work, and sends *requests* (each an `Exchange`) to the
 * servers. There is one exported function for each situation that can precede the failure:
 * - `inTurnFinding`: calls ran one after the other.
 * - `raceFinding`: a *trial*. The test held back one request of a first call (`held`), while
 *   another instance (the `rival`) made the same call.
 * - `scenarioFinding`: several instances worked while the test injected faults into their lock.
 */

import { withoutBackground } from '../../history/background.ts';
import {
  hasSucceeded,
  isWork,
  signatureOf,
  subjectOf,
  useOf,
} from '../../history/call-requests.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { Breach, ProofLine } from '../../model/duty.ts';
import type { EventOf } from '../../model/event.ts';
import { BREACHES, type BreachName, breachClassOf } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { grouped } from '../../model/grouped.ts';
import { list, plural, span } from '../../model/phrases.ts';
import { isContenderName } from '../../model/scenario.ts';
import type { Nanos } from '../../model/time.ts';
import type { CheckResult, Finding } from '../../model/verdict.ts';
import { changeLine, replyInWords } from '../duties/proof.ts';
import {
  type CallMistake,
  doneAt,
  type Interleaving,
  ignoredRefusal,
  isSurelyData,
  lateWrite,
  mistakeOfRace,
} from './mistakes-of-call.ts';

const REQUESTS_SHOWN = 16;
/** Which requests a proof keeps first. An unrelated read is one of data that no request writes. */
const RANK = { withRemark: 0, ordinary: 1, repeat: 2, unrelatedRead: 3 } as const;
const LONGEST_INVARIANT = 100;

/** The result of one check of an invariant, with the number of its line in the history. */
type Answer = EventOf<'verify'> & { readonly line: number };
/** The name of a bug in the handling of data. `BREACHES` has the usual advice for each name. */
type DataBreach = Extract<BreachName, `data:${string}`>;
/** Replaces the general title or advice of a bug. */
type Wording = Partial<Pick<Breach, 'title' | 'advice'>>;

const TOKEN_FROM_DATA =
  " Count the tokens in the data's own database: a counter beside the lock can repeat after this fault.";
const HEED_REFUSAL =
  'The store refused a stale write. Check how many rows that write has changed, and roll the whole call back if it is none.';

/** `happened` is the first sentence of the finding. The invariant's answer ends the proof. */
const findingFor = (
  name: DataBreach,
  answer: Answer,
  happened: string,
  lines: readonly ProofLine[],
  wording: Wording = {},
): Finding => {
  const { at, line, output } = answer;
  const whole = answer.invariant.replaceAll(/\s+/g, ' ');
  const invariant =
    whole.length > LONGEST_INVARIANT ? `${whole.slice(0, LONGEST_INVARIANT - 1)}…` : whole;
  const proof = [
    ...lines.toSorted((one, other) => one.at - other.at),
    { at, line, actor: 'test', text: invariant, outcome: output },
  ];
  const from = proof[0]?.at ?? at;
  return {
    check: 'data',
    class: breachClassOf(name),
    text: `${happened} Then the invariant failed: ${invariant} (${output}).`,
    contenders: [...new Set(proof.map(({ actor }) => actor).filter(isContenderName))],
    from,
    to: at,
    lines: [...new Set(proof.map((one) => one.line))].toSorted((one, other) => one - other),
    counts: true,
    // The report counts the times of the proof from `zero`.
    breach: { name, advice: BREACHES[name].advice, ...wording, proof, zero: from },
  };
};

/**
 * The lines of a proof for these requests. Repeated failed attempts are shown once, with their
 * number. If there are too many requests, those with the lowest rank are kept.
 */
const requestLines = (
  requests: readonly Exchange[],
  remarks: ReadonlyMap<Exchange, string> = new Map(),
): ProofLine[] => {
  // A signature is equal for requests that do the same thing with the same outcome.
  const groups = [
    ...grouped(requests, (one) =>
      hasSucceeded(one) || remarks.has(one) ? `${one.id}` : `${one.by} ${signatureOf(one)}`,
    ).values(),
  ];
  // The subject of a request is its table or key.
  const writtenSubjects = requests.filter((one) => useOf(one) === 'write').map(subjectOf);
  const rankOf = ([one]: readonly [Exchange, ...Exchange[]]): number => {
    if (remarks.has(one)) return RANK.withRemark;
    if (useOf(one) === 'read' && !writtenSubjects.includes(subjectOf(one))) {
      return RANK.unrelatedRead;
    }
    const isRepeat = requests.some(
      (other) =>
        other.line < one.line && other.by === one.by && signatureOf(other) === signatureOf(one),
    );
    return isRepeat ? RANK.repeat : RANK.ordinary;
  };
  const shown = groups
    .toSorted((one, other) => rankOf(one) - rankOf(other) || one[0].line - other[0].line)
    .slice(0, REQUESTS_SHOWN)
    .map(([request, ...repeats]) => {
      const { line, by, node, reply } = request;
      const outcome = [
        replyInWords(reply),
        repeats.length > 0 && `${repeats.length + 1} times`,
        remarks.get(request),
      ];
      return {
        at: doneAt(request),
        line,
        actor: by,
        node,
        text: requestInWords(request),
        outcome: outcome.filter(Boolean).join(', '),
      };
    });
  const last = shown.toSorted((one, other) => one.at - other.at).at(-1);
  const omitted = groups.length - shown.length;
  return last && omitted > 0
    ? [
        ...shown,
        {
          at: last.at,
          line: last.line,
          actor: 'test',
          text: `(${plural(omitted, 'other request')} not shown)`,
        },
      ]
    : shown;
};

/** Removes quotes, table prefixes such as `"stock".`, and long lists of columns. */
const withoutOrmNoise = (sql: string): string =>
  sql.replaceAll(/"\w+"\.|"/g, '').replace(/^SELECT .{40,}? FROM /, 'SELECT … FROM ');

/**
 * Values are not recorded, so the text of a Redis command lacks its options. Its shape, such as
 * `SET NX`, has them.
 */
const requestInWords = ({ text, shape, keys = [] }: Exchange): string =>
  keys.length > 0 && /^[A-Z]+ [A-Z]+$/.test(shape)
    ? `${shape} ${keys.join(' ')}`
    : withoutOrmNoise(text);

const faultLines = ({ faults }: RunState, from: Nanos, to: Nanos): ProofLine[] =>
  faults.all
    .filter(({ injectAt }) => injectAt >= from && injectAt <= to)
    .map(({ injectAt, injectLine, words }) => ({
      at: injectAt,
      line: injectLine,
      actor: 'test',
      text: withoutOrmNoise(words),
    }));

/** The invariant failed although the calls, which began at `from`, ran one after the other. */
export const inTurnFinding = (
  answer: Answer,
  from: Nanos,
  { begin, traffic }: RunState,
): Finding => {
  const requests = begin.contenders
    .flatMap((copy) => traffic.sentBy(copy, from, answer.at))
    .filter(isWork);
  const lines = requestLines(
    requests.toSorted((one, other) => one.line - other.line).slice(0, REQUESTS_SHOWN),
  );
  return {
    ...findingFor(
      'data:in-turn',
      answer,
      'The calls ran one after the other, without a fault.',
      lines,
    ),
    withoutFault: true,
  };
};

/**
 * The requests with which the two calls of a trial may have read or changed data. The first call
 * began at `from`, and both had ended at `at`. The rival's commits of empty transactions are left
 * out.
 */
const interleavingOf = (
  { fault, from, at, rival }: EventOf<'race'>,
  held: Exchange,
  { traffic }: RunState,
): Interleaving => {
  // A request is selected by the time of its reply. In an application that works in a loop, the
  // first request of a call was already sent when the previous call ended.
  const requestsOf = (instance: string, since: Nanos): Exchange[] =>
    traffic
      .sentBy(instance, 0, at)
      .filter(
        (one) =>
          one === held || (isWork(one) && one.reply && one.reply.at >= since && one.reply.at <= at),
      );
  // If the instance was killed, its call ended with the held request.
  const first = requestsOf(held.by, from).filter(
    ({ line }) => fault !== 'kill' || line <= held.line,
  );
  return { first, rival: withoutBackground(requestsOf(rival, held.at)), held };
};

/** What went wrong in a trial. */
interface Diagnosis {
  readonly name: DataBreach;
  readonly happened: string;
  readonly remarks?: CallMistake['remarks'];
  readonly wording?: Wording;
}

/**
 * The first call went on after its lock had ended. `late` is its first write after the held request
 * was let through.
 */
const staleHolder = (
  { fault, rival }: EventOf<'race'>,
  calls: Interleaving,
  late: Exchange | undefined,
): Diagnosis => {
  const { held } = calls;
  // The late write may be only the release of a lock that is stored in a table.
  const writesData = late !== undefined && isSurelyData(late, calls);
  // A conditional write, such as one with a fencing token, that the database refused before `late`.
  const refused = writesData ? ignoredRefusal(calls, late) : undefined;
  return {
    name: 'data:stale-holder',
    happened: `${held.by} lost its lock at ${requestInWords(held)}, ${rival} made the same call, and ${held.by} went on.`,
    remarks: [
      ...(late ? [[late, 'its lock has ended'] as const] : []),
      ...(refused ? [[refused, 'refused, but the call goes on'] as const] : []),
    ],
    wording: {
      ...(writesData && { title: 'It writes after its lock has ended' }),
      ...(refused && { advice: HEED_REFUSAL }),
      ...((fault === 'restart' || fault === 'failover') && {
        advice: BREACHES['data:stale-holder'].advice + TOKEN_FROM_DATA,
      }),
    },
  };
};

/**
 * Names the bug that a trial has shown. `race.fault` is what the test did to the first call while
 * its request was held: the value `race` means that it injected no fault. `hasExpired` says that a
 * key of the first call expired in that time.
 */
const diagnosisOf = (
  race: EventOf<'race'>,
  calls: Interleaving,
  hasExpired: boolean,
): Diagnosis => {
  const { fault, rival, barrier, enteredAfter, isComplete: madeAllWrites } = race;
  const victim = calls.held.by;
  const request = requestInWords(calls.held);
  if (fault === 'kill') {
    return {
      name: 'data:half-done',
      happened: `${victim} was killed before ${request}, and ${rival} made the same call.`,
    };
  }
  // `barrier` is the server that refused the rival's first try. `enteredAfter` is set if a later
  // try got in while the request was still held.
  const wasRivalKeptOut = barrier !== undefined;
  const didRivalGetInLater = enteredAfter !== undefined;
  const lostLock = didRivalGetInLater || (hasExpired && (fault === 'race' || wasRivalKeptOut));
  const late = lateWrite(calls);
  if (lostLock && (late || madeAllWrites)) return staleHolder(race, calls, late);
  if (fault !== 'race' && !madeAllWrites) {
    return {
      name: 'data:half-done',
      happened: `${victim} was held up at ${request}, and did not finish its call.`,
    };
  }
  // The order of the requests may prove a particular mistake, such as a read before the lock.
  const { remarks = [], ...wording } = mistakeOfRace(calls) ?? {};
  return {
    name: 'data:race',
    happened: `${rival} made the same call while ${victim}'s ${request} was under way.`,
    remarks,
    wording,
  };
};

/** The finding of a trial. Undefined if the history lacks the held request. */
export const raceFinding = (
  answer: Answer,
  race: EventOf<'race'>,
  run: RunState,
): Finding | undefined => {
  const { fault, from, at, releasedAt } = race;
  const held = run.traffic.exchange(race.request);
  if (!held) return undefined;
  const calls = interleavingOf(race, held, run);
  const changesOfFirstCall = calls.first.flatMap(({ changes }) => changes);
  // The expiry of a key that the first call had created, before its held request was let through.
  const expiry = run.entries.all.find(
    ({ created, ended }) =>
      changesOfFirstCall.includes(created) && ended?.what === 'expired' && ended.at < releasedAt,
  )?.ended;
  const diagnosis = diagnosisOf(race, calls, expiry !== undefined);

  const remarks = new Map(diagnosis.remarks);
  const delay = fault === 'kill' ? 'never arrives' : `held back for ${span(held.at, releasedAt)}`;
  remarks.set(held, [delay, remarks.get(held)].filter(Boolean).join(', '));
  const lines = [
    ...requestLines([...calls.first, ...calls.rival], remarks),
    ...faultLines(run, from, at),
    ...(expiry ? [changeLine(expiry)] : []),
  ];
  return findingFor(diagnosis.name, answer, diagnosis.happened, lines, diagnosis.wording);
};

/**
 * The finding after a scenario of the lock. Its faults, and whether two holders overlapped, decide
 * the name of the bug. Undefined if the test made a server lose writes, which may explain the
 * failure.
 */
export const scenarioFinding = (
  answer: Answer,
  checks: readonly CheckResult[],
  run: RunState,
): Finding | undefined => {
  const overlap = checks.find(({ name }) => name === 'mutual-exclusion')?.findings[0];
  const effects = run.faults.all.map(({ kind }) => effectsOf(kind));
  const losesWrites = effects.some(
    ({ losesKeys, cutsReplication, movesNodeClock }) =>
      losesKeys || cutsReplication || movesNodeClock,
  );
  // With `isApart`, the data has a server of its own, which no fault hits.
  const isDataOutOfReach = run.begin.data?.isApart;
  if (losesWrites && !(overlap && isDataOutOfReach)) return undefined;
  const lines = faultLines(run, 0, answer.at);
  // A fault, or work that was made to outlast the lease, can end a lock while its holder works.
  const mayHaveLostLock = effects.length > 0 || run.begin.longWork;
  if (overlap && mayHaveLostLock) {
    const entry = {
      at: overlap.from ?? 0,
      line: overlap.lines.at(-1) ?? 0,
      actor: 'test',
      text: `${list(overlap.contenders)} work at the same time`,
    };
    return findingFor('data:stale-holder', answer, overlap.text, [...lines, entry]);
  }
  const interruptsWork = effects.some(
    ({ killsContender, losesRequests, closesConnections }) =>
      killsContender || losesRequests || closesConnections,
  );
  return interruptsWork
    ? findingFor('data:half-done', answer, 'A fault interrupted a copy at work.', lines)
    : findingFor('data:race', answer, 'Several copies worked, and none was interrupted.', lines);
};
