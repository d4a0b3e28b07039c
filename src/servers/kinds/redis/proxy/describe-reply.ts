/**
 * Describes a Redis reply for the history. The user's data must stay out of the history, so each
 * command has a `Disclosure` that says how much of its reply may be shown. The same reply reads
 * `"c1-7f3a"` with the disclosure `values`, and `a string` with `numbers` or `nothing`.
 */
import type { ErrorKind } from '../../../../model/stored/conversation.ts';
import type { LockKeys } from '../../../links/proxy/lock-keys.ts';
import type { Reply } from '../../../links/proxy/protocol.ts';
import { type Command, type Disclosure, shortened } from './describe-command.ts';
import { isError, type RespValue, textsOf } from './resp-reader.ts';

const USUAL_STATUS = ['OK', 'QUEUED', 'PONG', 'RESET'];
/** The type characters of integers, doubles, big numbers and booleans in Redis's protocol. */
const NUMBER_KINDS = ':,(#';
const INTEGER_KIND = ':';
const STATUS_KIND = '+';
const MAX_ITEMS = 8;
/** The end of an error in which Redis repeats what it was sent. */
const QUOTED_ARGUMENTS = /, with args beginning with.*|(?<=Unsupported option) .*/s;

/**
 * The code of an error, such as `READONLY` or `NOSCRIPT`. A script may begin its own error with any
 * text, which is reported as `ERR`.
 */
export const errorCodeOf = ({ text = '' }: RespValue): string =>
  /^[A-Z]{2,20}(?= |$)/.exec(text)?.[0] ?? 'ERR';

/** The errors of a server that cannot grant a lock to anybody at the moment. */
const UNREADY = [
  'LOADING',
  'MASTERDOWN',
  'CLUSTERDOWN',
  'NOREPLICAS',
  'TRYAGAIN',
  'OOM',
  'MISCONF',
  'BUSY',
];

const errorKindOf = (code: string): ErrorKind | undefined => {
  if (UNREADY.includes(code)) return 'unready';
  return code === 'NOSCRIPT' ? 'unknown-script' : undefined;
};

export const errorFacts = (code: string): Pick<Reply, 'error' | 'errorKind'> => {
  const errorKind = errorKindOf(code);
  return { error: true, ...(errorKind && { errorKind }) };
};

const FAILOVER_CODE =
  /\b(?:READONLY|NOSCRIPT|MOVED|CLUSTERDOWN|UNBLOCKED|LOADING|MASTERDOWN|NOREPLICAS)\b/;

/**
 * Finds an error that a failover causes, wherever it stands in a reply. Redis may wrap it in the
 * error of a script or of EXEC, or list it among the results of a transaction.
 */
export const failoverErrorIn = (value: RespValue): Reply | undefined => {
  for (const { text = '' } of (value.items ?? [value]).filter(isError)) {
    const [code] = FAILOVER_CODE.exec(text) ?? [];
    if (code !== undefined) return { text: code, ...errorFacts(code) };
  }
  return undefined;
};

/**
 * The fields of a reply that the checks of the history read.
 * - `deferred`: the command is queued in a transaction.
 * - `replicas`: how many replicas have confirmed a WAIT.
 * - `refused`: the reply is nil or 0, which is how a conditional command says that it did nothing.
 *
 * With the disclosure `nothing`, a number sets no field, since even `refused` would reveal that it
 * is 0.
 */
export const replyFacts = (
  value: RespValue,
  { name, disclosure }: Pick<Command, 'name' | 'disclosure'>,
): Omit<Reply, 'text'> => {
  const { kind, text, items } = value;
  if (isError(value)) return errorFacts(errorCodeOf(value));
  if (kind === STATUS_KIND && text === 'QUEUED') return { deferred: true };
  const number = kind === INTEGER_KIND && disclosure !== 'nothing' ? Number(text) : undefined;
  if (name === 'WAIT' && number !== undefined) return { replicas: number };
  const isNil = text === undefined && !items;
  return number === 0 || isNil ? { refused: true } : {};
};

const listOf = (
  items: readonly RespValue[],
  describe: (item: RespValue, index: number) => string,
): string =>
  `[${[...items.slice(0, MAX_ITEMS).map(describe), ...(items.length > MAX_ITEMS ? ['…'] : [])].join(', ')}]`;

export const describeReply = (value: RespValue, disclosure: Disclosure): string => {
  const { kind, text, items } = value;
  if (items) {
    return disclosure === 'nothing'
      ? 'a list'
      : listOf(items, (item) => describeReply(item, disclosure));
  }
  if (text === undefined) return 'nil';
  if (isError(value))
    return disclosure === 'values' ? text.replace(QUOTED_ARGUMENTS, '') : errorCodeOf(value);
  if (NUMBER_KINDS.includes(kind)) return disclosure === 'nothing' ? 'a number' : text;
  if (kind === STATUS_KIND && (disclosure === 'values' || USUAL_STATUS.includes(text))) return text;
  return disclosure === 'values' ? JSON.stringify(shortened(text)) : 'a string';
};

/** Describes the reply to EXEC. `disclosures` are those of the transaction's commands. */
export const describeResults = (value: RespValue, disclosures: readonly Disclosure[]): string =>
  value.items
    ? listOf(value.items, (item, index) => describeReply(item, disclosures[index] ?? 'nothing'))
    : describeReply(value, 'nothing');

/**
 * Describes what the server pushes by itself: a message of a channel, the confirmation of a
 * subscription, or an invalidation. The text has its type, and the names that concern the lock.
 */
export const describePush = (value: RespValue, keys: LockKeys): string => {
  const [type = '', first = '', second = ''] = textsOf(value);
  if (!/^[a-z-]{1,24}$/.test(type)) return describeReply(value, 'nothing');
  // An invalidation tells a caching client which keys have changed. Its last item is the list of
  // those keys, also with RESP2, where it comes as an ordinary message.
  const invalidated = textsOf(value.items?.at(-1));
  // A `pmessage` has the pattern first and the channel second. Other pushes begin with the channel.
  const names = [type === 'pmessage' ? second : first, ...invalidated].filter(
    (name) => name !== '' && keys.concerns(name),
  );
  return [type, ...names.slice(0, MAX_ITEMS).map(shortened)].join(' ');
};
