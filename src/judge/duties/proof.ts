/**
 * Turns an accusation into a finding. The `…Line` functions word the events of its proof, such as
 * "c1 enters" or "orders expires", and `findingOf` adds the relevant faults and the advice.
 */

import type { Entry } from '../../history/entries.ts';
import type { FaultSpan } from '../../history/fault-spans.ts';
import { isRedis } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Change, Exchange, Purpose } from '../../history/traffic.ts';
import type { Turn } from '../../history/turn.ts';
import { namesKey } from '../../model/conversation.ts';
import { BREACHES, type BreachName, breachClassOf, checkOf } from '../../model/failures.ts';
import { processOf } from '../../model/incarnation.ts';
import { span } from '../../model/phrases.ts';
import { keyInWords } from '../../model/postgres-lock.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { ROUND_TRIP } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { replyInWords, scriptInWords } from '../evidence/exchange-in-words.ts';
import { sqlAdvice } from './sql-advice.ts';

const LATEST_FAULTS_SHOWN = 2;

/** Names the key that changed, or its part (`entry`), such as a field or a place in a queue. */
const nameOf = ({ key, entry }: Change): string =>
  entry === undefined ? keyInWords(key) : `${entry} in ${key}`;

const PURPOSES_IN_WORDS: Readonly<Record<Purpose, string>> = {
  ask: 'asks',
  renew: 'renews',
  release: 'releases',
  'clean-up': 'gives back',
};

/**
 * What the query is for, followed by its text. The digest of a script tells a reader nothing, so
 * only the `command` with which it changed the key is shown, as in `releases: DEL orders`.
 */
const queryInWords = (query: Exchange, command: string | undefined): string => {
  const { text, traits, meaning, keys = [] } = query;
  if (!meaning) return scriptInWords(command ? `${text}: ${command}` : text);
  const deed = PURPOSES_IN_WORDS[meaning.purpose];
  if (traits.verb !== 'script') return `${deed}: ${text}`;
  if (command !== undefined) return `${deed}, in a script: ${command}`;
  // A query that names the wrong key may be the whole bug.
  const key = namesKey(query, meaning.key) ? meaning.key : (keys[0] ?? meaning.key);
  return `${deed}${meaning.purpose === 'ask' ? ' for' : ''} ${keyInWords(key)}`;
};

/**
 * A query with its reply, and with its delay if it was slow. `remark` is appended to the outcome.
 */
export const exchangeLine = (query: Exchange, remark?: string, command?: string): ProofLine => {
  const {
    at,
    line,
    by,
    node,
    reply,
    changes: [change],
  } = query;
  // The change shows when the query reached the server. That separates a delay on the way there
  // from a delay on the way back.
  const lateArrival =
    change && change.at - at > ROUND_TRIP ? `arrived after ${span(at, change.at)}` : undefined;
  const lateReply =
    reply && reply.at - (change?.at ?? at) > ROUND_TRIP
      ? `answered after ${span(at, reply.at)}`
      : undefined;
  return {
    at,
    line,
    actor: by,
    node,
    text: queryInWords(query, command),
    outcome: [replyInWords(reply), lateArrival ?? lateReply, remark]
      .filter((part) => part !== undefined)
      .join(', '),
    ...(change && { arrivedAt: change.at }),
    ...(reply && { answeredAt: reply.at }),
  };
};

/** The first word of the error that a query got. */
export const errorInWords = ({ reply }: Exchange): string | undefined => reply?.text.split(' ')[0];

/** Highlights the write that breaks the rule. */
export const asDecidingWrite = (line: ProofLine): ProofLine => ({ ...line, decides: 'write' });

const CHANGES_IN_WORDS: Readonly<Record<Change['what'], string>> = {
  created: 'is created',
  overwritten: 'is overwritten',
  renewed: 'is renewed',
  deleted: 'is deleted',
  expired: 'expires',
  dropped: 'is dropped by the server',
};

/** The line of the query that made the change. If no query did, the line of the change itself. */
export const changeLine = (change: Change, remark?: string): ProofLine => {
  const { exchange, command, at, line, node = 'servers', what } = change;
  if (exchange) return exchangeLine(exchange, remark, command);
  return {
    at,
    line,
    actor: node,
    text: `${nameOf(change)} ${CHANGES_IN_WORDS[what]}`,
    ...(remark !== undefined && { outcome: remark }),
  };
};

export const faultLine = ({ injectAt, injectLine, words }: FaultSpan): ProofLine => ({
  at: injectAt,
  line: injectLine,
  actor: 'test',
  text: words,
});

/** Empty unless the fault was healed by the time `by`. */
export const healLine = ({ healedAt, healedLine, words }: FaultSpan, by: Nanos): ProofLine[] =>
  Number.isFinite(healedAt) && healedAt <= by
    ? [{ at: healedAt, line: healedLine, actor: 'test', text: `has undone "${words}"` }]
    : [];

export const askLine = ({ asker, asked }: Turn): ProofLine[] =>
  asked ? [{ ...asked, actor: asker, text: 'asks for the lock' }] : [];

export const enterLine = ({ asker, entered }: Turn): ProofLine[] =>
  entered ? [{ ...entered, actor: asker, text: 'enters the critical section' }] : [];

const EXITS_IN_WORDS = {
  done: 'leaves',
  failed: 'gets an error from its work',
  left: 'has left',
  lost: 'reports that it has lost the lock',
  died: 'dies',
} as const;

/** How the turn's hold ended. For a turn without a hold: its death, if that came by `before`. */
export const endLine = (
  { asker, exited, died, confirmedAt }: Turn,
  before: Nanos = Number.POSITIVE_INFINITY,
): ProofLine[] => {
  // A holder with the exit `left` went at an unknown time. Show when it was last seen inside
  // instead.
  if (exited?.how === 'left' && confirmedAt) {
    return [{ at: confirmedAt, line: exited.line, actor: asker, text: 'is still inside' }];
  }
  if (exited) {
    return [{ at: exited.at, line: exited.line, actor: asker, text: EXITS_IN_WORDS[exited.how] }];
  }
  return died && died.at <= before ? [{ ...died, actor: asker, text: EXITS_IN_WORDS.died }] : [];
};

/**
 * Whether this process shares a session with the owner of the entry. A place in a queue is named
 * after its owner's session. So the two share a session if this process has sent a query of the
 * same shape for a place of the same name.
 */
export const sharesSession = (
  process: string,
  { created: { queued, entry: placeName = '', exchange } }: Entry,
  before: Nanos,
  { traffic }: RunState,
): boolean => {
  const place = queued && exchange?.keys?.find((key) => key.endsWith(placeName));
  return (
    !!place &&
    traffic
      .lockQueriesOf(process, 0, before)
      .some(({ shape, keys }) => shape === exchange?.shape && keys?.includes(place))
  );
};

/** The advice for holders that the server cannot tell apart. */
export const OWN_IDENTITY =
  'Give each holder its own identity on the server: a unique token, or a session or connection that no other holder uses.';

/** A breach, as a rule states it. */
export interface Accusation {
  readonly name: BreachName;
  /** The contender at fault, followed by its victims. */
  readonly contenders: readonly [string, ...string[]];
  readonly key: string;
  /** What happened, in a sentence. */
  readonly text: string;
  /** These replace the breach's usual title and advice where the proof shows a specific cause. */
  readonly title?: string;
  readonly advice?: string | undefined;
  readonly proof: readonly ProofLine[];
  /**
   * Earlier events that explain how it came to the bug, such as the end of the culprit's own lease.
   * The proof shows them, but they are no part of the finding's time span.
   */
  readonly background?: readonly ProofLine[];
  /**
   * Faults that disturbed the culprit from this time on are added to the proof. The default is the
   * time of the proof's first line.
   */
  readonly faultsSince?: Nanos;
  /** The breach counts even if a fault has moved the culprit's clock. */
  readonly isWrongByAnyClock?: boolean;
}

/** If the line is a query in a transaction: the line of its commit, whose reply has the result. */
const commitLineOf = ({ actor, at, line }: ProofLine, run: RunState): ProofLine[] => {
  const sent = run.traffic.lockQueriesOf(actor, at, run.entries.end);
  const query = sent.find((exchange) => exchange.line === line);
  const isInTransaction = query?.reply?.deferred;
  if (!query || !isInTransaction) return [];
  const commit = sent.find(
    (exchange) =>
      exchange.commits && exchange.connection === query.connection && exchange.line > line,
  );
  return commit ? [exchangeLine(commit)] : [];
};

/**
 * The advice from the table of all breaches. Some of it depends on the kind and number of servers.
 */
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

/** Completes the proof, sorts it by time without duplicate lines, and chooses the advice. */
export const findingOf = (accusation: Accusation, run: RunState): Finding => {
  const { name, contenders, key, text, title, advice, faultsSince } = accusation;
  const { proof: lines, background = [] } = accusation;
  const times = lines.map(({ at }) => at);
  const from = Math.min(...times);
  const to = Math.max(...times);
  const faults = run.faults
    .disturbing(processOf(contenders[0]), 'servers', faultsSince ?? from, to)
    .slice(-LATEST_FAULTS_SHOWN)
    .map(faultLine);
  const unsortedProof = [
    ...background,
    ...faults,
    ...lines.flatMap((line) => commitLineOf(line, run)),
    ...lines,
  ];
  const proof = [...new Map(unsortedProof.map((line) => [line.line, line])).values()].toSorted(
    (one, other) => one.at - other.at,
  );
  return {
    // A name such as `release:foreign-delete` consists of the check that fails, and a class.
    check: checkOf(name),
    class: breachClassOf(name),
    text,
    key,
    contenders,
    from,
    to,
    lines: proof.map(({ line }) => line).toSorted((one, other) => one - other),
    counts: true,
    breach: {
      name,
      ...(title && { title }),
      advice: advice ?? sqlAdvice(name, key) ?? usualAdvice(name, run),
      proof,
    },
  };
};
