/**
 * Makes the finding of a broken invariant: its name, its remedy, and a proof that fits one screen.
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
  ignoredRefusal,
  isSurelyData,
  lateWrite,
  mistakeOfRace,
} from './mistakes-of-call.ts';

const REQUESTS_SHOWN = 16;
const LONGEST_INVARIANT = 100;

type Answer = EventOf<'verify'> & { readonly line: number };
type DataBreach = Extract<BreachName, `data:${string}`>;

const TOKEN_FROM_DATA =
  " Count the tokens in the data's own database: a counter beside the lock can repeat after this fault.";
const HEED_REFUSAL =
  'The store refused a stale write. Check how many rows that write has changed, and roll the whole call back if it is none.';

const findingFor = (
  name: DataBreach,
  answer: Answer,
  happened: string,
  lines: readonly ProofLine[],
  more: Partial<Pick<Breach, 'title' | 'advice'>> = {},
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
    breach: { name, advice: BREACHES[name].advice, ...more, proof, zero: from },
  };
};

/**
 * Repeated attempts show once. Of a long call, the remarked requests stay, then the writes, and the
 * reads of what is written.
 */
const requestLines = (
  requests: readonly Exchange[],
  remarks: ReadonlyMap<Exchange, string> = new Map(),
): ProofLine[] => {
  const kinds = [
    ...grouped(requests, (one) =>
      hasSucceeded(one) || remarks.has(one) ? `${one.id}` : `${one.by} ${signatureOf(one)}`,
    ).values(),
  ];
  const written = requests.filter((one) => useOf(one) === 'write').map(subjectOf);
  const rankOf = ([one]: readonly [Exchange, ...Exchange[]]): number => {
    const isRepeat = requests.some(
      (other) =>
        other.line < one.line && other.by === one.by && signatureOf(other) === signatureOf(one),
    );
    return remarks.has(one)
      ? 0
      : useOf(one) === 'read' && !written.includes(subjectOf(one))
        ? 3
        : isRepeat
          ? 2
          : 1;
  };
  const shown = kinds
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
  const omitted = kinds.length - shown.length;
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

const withoutOrmNoise = (sql: string): string =>
  sql.replaceAll(/"\w+"\.|"/g, '').replace(/^SELECT .{40,}? FROM /, 'SELECT … FROM ');

/** Without values, the text of a Redis command lacks its options. */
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

/** Undefined if the history lacks the held request. */
export const raceFinding = (
  answer: Answer,
  race: EventOf<'race'>,
  run: RunState,
): Finding | undefined => {
  const { fault, from, at, releasedAt, rival: name, barrier, enteredAfter, isComplete } = race;
  const held = run.traffic.exchange(race.request);
  if (!held) return undefined;
  // The first request of a loop's round was sent when the round before it ended.
  const requestsOf = (copy: string, since: Nanos): Exchange[] =>
    run.traffic
      .sentBy(copy, 0, at)
      .filter(
        (one) =>
          one === held || (isWork(one) && one.reply && one.reply.at >= since && one.reply.at <= at),
      );
  const first = requestsOf(held.by, from).filter(
    ({ line }) => fault !== 'kill' || line <= held.line,
  );
  const calls = { first, rival: withoutBackground(requestsOf(name, held.at)), held };
  const ofHolder = first.flatMap(({ changes }) => changes);
  const expiry = run.entries.all.find(
    ({ created, ended }) =>
      ofHolder.includes(created) && ended?.what === 'expired' && ended.at < releasedAt,
  )?.ended;
  const lostLock =
    enteredAfter !== undefined ||
    (expiry !== undefined && (fault === 'race' || barrier !== undefined));
  const late = lateWrite(calls);
  const refused = late && isSurelyData(late, calls) ? ignoredRefusal(calls, late) : undefined;
  const mistake = mistakeOfRace(calls);
  const request = requestInWords(held);

  const conclude = (
    breach: DataBreach,
    happened: string,
    remarks: CallMistake['remarks'],
    more?: Parameters<typeof findingFor>[4],
  ): Finding => {
    const ofHeld =
      fault === 'kill' ? 'never arrives' : `held back for ${span(held.at, releasedAt)}`;
    const all = new Map([
      ...remarks,
      [held, [ofHeld, new Map(remarks).get(held)].filter(Boolean).join(', ')],
    ]);
    const events = [...faultLines(run, from, at), ...(expiry ? [changeLine(expiry)] : [])];
    return findingFor(
      breach,
      answer,
      happened,
      [...requestLines([...first, ...calls.rival], all), ...events],
      more,
    );
  };
  if (fault === 'kill') {
    return conclude(
      'data:half-done',
      `${held.by} was killed before ${request}, and ${name} made the same call.`,
      [],
    );
  }
  if (lostLock && (late || isComplete)) {
    return conclude(
      'data:stale-holder',
      `${held.by} lost its lock at ${request}, ${name} made the same call, and ${held.by} went on.`,
      late
        ? [
            [late, 'its lock has ended'],
            ...(refused ? [[refused, 'refused, but the call goes on'] as const] : []),
          ]
        : [],
      {
        ...(late && isSurelyData(late, calls) && { title: 'It writes after its lock has ended' }),
        ...(refused && { advice: HEED_REFUSAL }),
        ...((fault === 'restart' || fault === 'failover') && {
          advice: BREACHES['data:stale-holder'].advice + TOKEN_FROM_DATA,
        }),
      },
    );
  }
  if (fault !== 'race' && !isComplete) {
    return conclude(
      'data:half-done',
      `${held.by} was held up at ${request}, and did not finish its call.`,
      [],
    );
  }
  const { remarks = [], ...remedy } = mistake ?? {};
  return conclude(
    'data:race',
    `${name} made the same call while ${held.by}'s ${request} was under way.`,
    remarks,
    remedy,
  );
};

/**
 * After a scenario, its faults and its overlaps name the failure. Undefined if a server's loss of
 * writes may explain it.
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
  if (losesWrites && !(overlap && run.begin.data?.isApart)) return undefined;
  const lines = faultLines(run, 0, answer.at);
  if (overlap && (effects.length > 0 || run.begin.longWork)) {
    const entry = {
      at: overlap.from ?? 0,
      line: overlap.lines.at(-1) ?? 0,
      actor: 'test',
      text: `${list(overlap.contenders)} work at the same time`,
    };
    return findingFor('data:stale-holder', answer, overlap.text, [...lines, entry]);
  }
  return effects.some(
    ({ killsContender, losesRequests, closesConnections }) =>
      killsContender || losesRequests || closesConnections,
  )
    ? findingFor('data:half-done', answer, 'A fault interrupted a copy at work.', lines)
    : findingFor('data:race', answer, 'Several copies worked, and none was interrupted.', lines);
};
