/** Makes the finding of a broken duty, with the lines that prove it. */

import type { Entry } from '../../history/entries.ts';
import type { FaultSpan } from '../../history/fault-spans.ts';
import { isRedis } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Change, Exchange } from '../../history/traffic.ts';
import type { Turn } from '../../history/turns.ts';
import type { ProofLine } from '../../model/duty.ts';
import { BREACHES, type BreachName, breachClassOf, checkOf } from '../../model/failures.ts';
import { processOf } from '../../model/life.ts';
import { span } from '../../model/phrases.ts';
import { keyInWords } from '../../model/postgres-lock.ts';
import type { Nanos } from '../../model/time.ts';
import { ROUND_TRIP } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { sqlAdvice } from './sql-advice.ts';

const FAULTS_SHOWN = 2;

const nameOf = ({ key, entry }: Change): string =>
  entry === undefined ? keyInWords(key) : `${entry} in ${key}`;

export const exchangeLine = (
  { at, line, by, node, text, reply, changes: [change] }: Exchange,
  remark?: string,
): ProofLine => {
  const arrival =
    change && change.at - at > ROUND_TRIP ? `arrived after ${span(at, change.at)}` : undefined;
  const delivery =
    reply && reply.at - (change?.at ?? at) > ROUND_TRIP
      ? `answered after ${span(at, reply.at)}`
      : undefined;
  return {
    at,
    line,
    actor: by,
    node,
    text,
    outcome: [replyInWords(reply), arrival ?? delivery, remark]
      .filter((part) => part !== undefined)
      .join(', '),
    ...(change && { arrivedAt: change.at }),
    ...(reply && { answeredAt: reply.at }),
  };
};

/** The first word of the error that a request got. */
export const errorInWords = ({ reply }: Exchange): string | undefined => reply?.text.split(' ')[0];

/** The tap records only the type of a reply that may hold the user's data. */
const WITHHELD = /^a (?:number|string|list)$/;

export const replyInWords = (reply: Exchange['reply']): string =>
  reply?.text.replace(WITHHELD, 'answered') ?? 'no reply';

const HAPPENINGS: Readonly<Record<Change['what'], string>> = {
  created: 'is created',
  overwritten: 'is overwritten',
  renewed: 'is renewed',
  deleted: 'is deleted',
  expired: 'expires',
  dropped: 'is dropped by the server',
};

/** The request that made the change, or else the change itself. */
export const changeLine = (change: Change, remark?: string): ProofLine => {
  const { exchange, command, at, line, node = 'servers', what } = change;
  if (exchange) {
    return exchangeLine(
      { ...exchange, text: command ? `${exchange.text}: ${command}` : exchange.text },
      remark,
    );
  }
  return {
    at,
    line,
    actor: node,
    text: `${nameOf(change)} ${HAPPENINGS[what]}`,
    ...(remark !== undefined && { outcome: remark }),
  };
};

export const faultLine = ({ injectAt, injectLine, words }: FaultSpan): ProofLine => ({
  at: injectAt,
  line: injectLine,
  actor: 'test',
  text: words,
});

export const askLine = ({ asker, asked }: Turn): ProofLine[] =>
  asked ? [{ ...asked, actor: asker, text: 'asks for the lock' }] : [];

export const enterLine = ({ asker, entered }: Turn): ProofLine[] =>
  entered ? [{ ...entered, actor: asker, text: 'enters' }] : [];

const EXITS = {
  done: 'leaves',
  failed: 'gets an error from its work',
  left: 'has left',
  lost: 'reports that it has lost the lock',
  died: 'dies',
} as const;

/** How its hold ended, or its death. */
export const endLine = (
  { asker, exited, died, confirmedAt }: Turn,
  before: Nanos = Number.POSITIVE_INFINITY,
): ProofLine[] => {
  if (exited?.how === 'left' && confirmedAt) {
    return [{ at: confirmedAt, line: exited.line, actor: asker, text: 'is still inside' }];
  }
  if (exited) return [{ at: exited.at, line: exited.line, actor: asker, text: EXITS[exited.how] }];
  return died && died.at <= before ? [{ ...died, actor: asker, text: EXITS.died }] : [];
};

/**
 * A place in a queue is named after its owner's session. This process has asked for a place of the
 * same name.
 */
export const sharesSession = (
  process: string,
  { created: { queued, entry = '', exchange } }: Entry,
  before: Nanos,
  { traffic }: RunState,
): boolean => {
  const place = queued && exchange?.keys?.find((key) => key.endsWith(entry));
  return (
    !!place &&
    traffic
      .lockRequestsOf(process, 0, before)
      .some(({ shape, keys }) => shape === exchange?.shape && keys?.includes(place))
  );
};

export const OWN_IDENTITY =
  'Give each holder its own identity on the server: a unique token, or a session or connection that no other holder uses.';

export interface Accusation {
  readonly name: BreachName;
  /** The contender at fault, followed by its victims. */
  readonly contenders: readonly [string, ...string[]];
  readonly key: string;
  /** What happened, in a sentence. */
  readonly text: string;
  /** Replaces the breach's usual advice where the proof shows a more specific cause. */
  readonly advice?: string | undefined;
  readonly proof: readonly ProofLine[];
  /**
   * Faults of the culprit from this time on are part of the proof. Default: from its first line.
   */
  readonly faultsSince?: Nanos;
}

/** The results of a transaction's requests are in the reply to its commit. */
const resultsOf = ({ actor, at, line }: ProofLine, run: RunState): ProofLine[] => {
  const sent = run.traffic.lockRequestsOf(actor, at, run.entries.end);
  const request = sent.find((one) => one.line === line);
  if (!request?.reply?.deferred) return [];
  const commit = sent.find(
    (one) => one.commits && one.connection === request.connection && one.line > line,
  );
  return commit ? [exchangeLine(commit)] : [];
};

const usualAdvice = (name: BreachName, { servers, entries, begin }: RunState): string => {
  const { advice } = BREACHES[name];
  return typeof advice === 'string'
    ? advice
    : advice({
        quorum: servers.grantsNeeded,
        count: entries.stores.length,
        isRedis: isRedis(begin),
      });
};

export const findingOf = (
  { name, contenders, key, text, advice, proof: lines, faultsSince }: Accusation,
  run: RunState,
): Finding => {
  const times = lines.map(({ at }) => at);
  const from = Math.min(...times);
  const to = Math.max(...times);
  const faults = run.faults
    .disturbing(processOf(contenders[0]), 'servers', faultsSince ?? from, to)
    .slice(-FAULTS_SHOWN)
    .map(faultLine);
  const all = [...faults, ...lines.flatMap((line) => resultsOf(line, run)), ...lines];
  const proof = [...new Map(all.map((line) => [line.line, line])).values()].toSorted(
    (one, other) => one.at - other.at,
  );
  return {
    check: checkOf(name),
    class: breachClassOf(name),
    text,
    key,
    contenders,
    from,
    to,
    lines: proof.map(({ line }) => line).toSorted((one, other) => one - other),
    counts: true,
    breach: { name, advice: advice ?? sqlAdvice(name, key) ?? usualAdvice(name, run), proof },
  };
};
