/**
 * Brings the lines of a history of version 1 to the present version, while they are read. Many
 * releases wrote version 1, so each line may or may not have the newer fields. The first of them
 * described a Redis query or reply only by a text for people, such as `WAIT 2 100`. The patterns here
 * must go on matching that wording, whatever the proxy writes today.
 */

import { type EventOf, HISTORY_VERSION, type HistoryEvent } from '../model/event.ts';
import type { WorkHarm } from '../model/harm.ts';
import type { ClientClue, ErrorKind } from '../model/stored/conversation.ts';
import type { QueryTraits } from '../model/stored/query-traits.ts';
import type { UncountedReason } from '../model/stored/work-count.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import { BUSY_DELAY, STEADY_WORK } from '../model/tolerances.ts';
import { arrangementOf } from '../model/topology.ts';
import { classifySql, useOfVerb } from './queries/classify-sql.ts';
import { plainName } from './queries/sql-names.ts';

const WAIT = /^WAIT ([1-9]\d*)/i;
/** Errors of a Redis that cannot serve any client at the moment. */
const UNREADY = /^(LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|TRYAGAIN|OOM|MISCONF|BUSY)/;
/** Commands that change a part of a value, such as a count or a list, and do not replace it. */
const ADDING = /^(H?INCR|DECR|ZINCR|APPEND|SETRANGE|SETBIT|[LR]P(USH|OP)|LREM)/i;
/** A ZADD of one member. It captures the score. */
const SCORING = /^ZADD \S+ (?:[A-Z]{2} )*([\d.]+) \S+$/i;

/** Any word after the command may be a key. A word with a space stands in quotes. */
const wordsIn = (text: string): string[] =>
  (text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [])
    .slice(1)
    .map((word) => word.replace(/^"(.*)"$/, '$1').replaceAll('\\"', '"'));

const errorKindOf = (text: string): ErrorKind | undefined => {
  if (UNREADY.test(text)) return 'unready';
  return text.startsWith('NOSCRIPT') ? 'unknown-script' : undefined;
};

const queryFacts = ({ text }: EventOf<'request'>): Partial<EventOf<'request'>> => {
  const replicas = Number(WAIT.exec(text)?.[1]);
  return {
    keys: wordsIn(text),
    ...(replicas > 0 && { replicas }),
    ...(text === 'EXEC' && { commits: true }),
  };
};

const replyFacts = (
  { text, error }: EventOf<'reply'>,
  query: string,
): Partial<EventOf<'reply'>> => {
  const errorKind = error && errorKindOf(text);
  return {
    ...(errorKind && { errorKind }),
    ...((text === '0' || text === 'nil') && { refused: true }),
    ...(text === 'QUEUED' && { deferred: true }),
    ...(WAIT.test(query) && /^\d+$/.test(text) && { replicas: Number(text) }),
  };
};

const changeFacts = (command: string): Partial<EventOf<'change'>> => {
  const score = Number(SCORING.exec(command)?.[1]);
  return { ...(ADDING.test(command) && { adds: true }), ...(Number.isFinite(score) && { score }) };
};

/**
 * The shape of a statement that does work: its verb, its table or function, and a digest. A name in
 * quotes may have spaces.
 */
const STATEMENT = /^([A-Z]+) (?:(\S+|\S*".*"\S*) )?[\da-f]{6}$/;
const SQL_CONTROL = /^(?:BEGIN|START|SAVEPOINT|RELEASE|ROLLBACK|ABORT)\b/;

/**
 * The middle of a long text is missing, so the tables come from the line's `tables`, and `verb` and
 * `subject` from its shape.
 */
const traitsOfStatement = (
  { text, tables = [] }: EventOf<'request'>,
  verb: string,
  subject: string | undefined,
): QueryTraits => {
  const use = useOfVerb(verb, subject);
  const target = subject === undefined ? undefined : plainName(subject);
  const writes = use === 'write' && target !== undefined ? [target] : [];
  // The call of an advisory lock may have been in the missing middle, so append it again.
  const mayLackLockCall = text.includes('…') && target?.includes('advisory');
  const { traits } = classifySql(mayLackLockCall ? `${text}, ${target}()` : text);
  const { target: _, reads = [], hasUnknownEffects, ...traitsFromText } = traits;
  return {
    ...traitsFromText,
    use,
    verb,
    ...(target !== undefined && { target }),
    reads: (tables.length > 0 ? tables : reads).filter((table) => !writes.includes(table)),
    writes,
    ...(hasUnknownEffects && use !== 'chatter' && { hasUnknownEffects }),
  };
};

/**
 * Undefined unless the query is SQL. Its `use` must be what the history's profiles quote, in which
 * each WITH query is `unknown`.
 */
const traitsOfSql = (line: EventOf<'request'>): QueryTraits | undefined => {
  const { shape, text, commits } = line;
  const [, verb, subject] = STATEMENT.exec(shape) ?? [];
  if (verb !== undefined) return traitsOfStatement(line, verb, subject);
  if (!SQL_CONTROL.test(shape) || commits) return undefined;
  return { ...classifySql(text).traits, use: 'control', verb: shape };
};

/** The field `queue` did not tell Bull from BullMQ. */
const withLayer = ({ queue, ...clue }: ClientClue & { queue?: string }): ClientClue => ({
  ...(queue === 'bullmq' && { layer: 'bull-or-bullmq' }),
  ...(queue === 'celery' && { layer: 'celery' }),
  ...clue,
});

const migratedQuery = (stored: EventOf<'request'>): EventOf<'request'> => {
  const query = stored.keys ? stored : { ...queryFacts(stored), ...stored };
  const traits = query.traits ?? traitsOfSql(query);
  const client = query.client && withLayer(query.client);
  return { ...query, ...(traits && { traits }), ...(client && { client }) };
};

const migratedEffect = (event: EventOf<'reply'> | EventOf<'change'>, query = ''): HistoryEvent =>
  event.type === 'reply'
    ? { ...replyFacts(event, query), ...event }
    : { ...changeFacts(event.command ?? query), ...event };

/** A race without `first` meant the sender of its held query. */
const migratedRace = (race: EventOf<'race'>, sender = ''): HistoryEvent => ({
  ...race,
  first: race.first ?? sender,
  cause: race.cause ?? 'unknown',
});

/** A count that was not made had only a sentence on why. */
export const reasonOfUncounted = (why: string): UncountedReason => {
  if (/^no request changes the data|^the test submits no jobs/.test(why)) return 'nothing-to-count';
  return why.startsWith('the test ended') ? 'out-of-time' : 'failed';
};

const migratedCount = (line: EventOf<'count'>): HistoryEvent =>
  line.work.kind === 'uncounted'
    ? { ...line, work: { ...line.work, reason: reasonOfUncounted(line.work.why) } }
    : line;

/** The warning of a failover had only a title on what became of the confirmed work. */
export const harmOfWarning = (title: string): WorkHarm | undefined => {
  if (title.startsWith('A failover loses confirmed work')) return 'lost';
  return /is not done .* after a failover$/.test(title) ? 'not-done' : undefined;
};

const migratedCheck = ({ warning, ...line }: EventOf<'verify'>): HistoryEvent => {
  const harm = warning && harmOfWarning(warning.title);
  return { ...line, ...(warning && { warning: { ...warning, ...(harm && { harm }) } }) };
};

/** With this period, the longest pause of a part is the two seconds that such a test has waited. */
const UNSTATED_PART_PERIOD: Millis = nanosToMillis(STEADY_WORK - BUSY_DELAY);

/** A roll call that stated no period, or lacked `judgesOutcome`, has watched less. */
const migratedCalm = ({
  judgesOutcome,
  ...line
}: EventOf<'roll-call'> & { judgesOutcome?: true }): HistoryEvent => ({
  partPeriod: UNSTATED_PART_PERIOD,
  ...line,
  unwatched: [
    ...(line.partPeriod === undefined ? (['routine'] as const) : []),
    ...(judgesOutcome ? [] : (['outcome'] as const)),
  ],
});

const migratedByItself = (event: HistoryEvent): HistoryEvent => {
  if (event.type === 'roll-call' && event.step === 'calm') return migratedCalm(event);
  if (event.type === 'count') return migratedCount(event);
  return event.type === 'verify' ? migratedCheck(event) : event;
};

/** It takes the line before its validation, which demands the present fields. */
export const migratedBegin = ({ hiddenTtl, ...begin }: Readonly<Record<string, unknown>>) => {
  const rule = arrangementOf(String(begin['topology']));
  return {
    ...(rule && { deciding: { grants: rule.grants, needs: rule.needs } }),
    ...(hiddenTtl !== undefined && { askedTtl: hiddenTtl }),
    ...begin,
    version: HISTORY_VERSION,
  };
};

/** Call the result for each further line in order, since it remembers the queries for their replies. */
export const createMigration = (): ((event: HistoryEvent) => HistoryEvent) => {
  const sendersByQueryId = new Map<number | undefined, string>();
  const textsByQueryId = new Map<number | undefined, string>();
  return (event) => {
    if (event.type === 'race') return migratedRace(event, sendersByQueryId.get(event.request));
    if (event.type === 'request') {
      sendersByQueryId.set(event.id, event.by);
      if (!event.keys) textsByQueryId.set(event.id, event.text);
      return migratedQuery(event);
    }
    if (event.type !== 'reply' && event.type !== 'change') return migratedByItself(event);
    return textsByQueryId.size > 0
      ? migratedEffect(event, textsByQueryId.get(event.request))
      : event;
  };
};
