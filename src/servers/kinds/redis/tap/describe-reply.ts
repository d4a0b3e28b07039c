/**
 * Describes a reply of Redis for the history, and leaves out what its command does not disclose.
 */
import type { ErrorKind } from '../../../../model/conversation.ts';
import type { LockKeys } from '../../../links/tap/lock-keys.ts';
import type { Reply } from '../../../links/tap/protocol.ts';
import { type Command, type Disclosure, shortened } from './describe-command.ts';
import { isError, type RespValue, textsOf } from './resp-reader.ts';

const USUAL_STATUS = ['OK', 'QUEUED', 'PONG', 'RESET'];
const NUMBERS = ':,(#';
const MOST_ITEMS = 8;

/** `READONLY`, `NOSCRIPT`. A script may begin its own error with any text. */
export const errorCodeOf = ({ text = '' }: RespValue): string =>
  /^[A-Z]{2,20}(?= |$)/.exec(text)?.[0] ?? 'ERR';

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

export const errorFacts = (code: string): Pick<Reply, 'error' | 'errorKind'> => {
  const errorKind: ErrorKind | undefined = UNREADY.includes(code)
    ? 'unready'
    : code === 'NOSCRIPT'
      ? 'unknown-script'
      : undefined;
  return { error: true, ...(errorKind && { errorKind }) };
};

/** A number counts only if its command discloses it. */
export const replyFacts = (
  value: RespValue,
  { name, disclosure }: Pick<Command, 'name' | 'disclosure'>,
): Omit<Reply, 'text'> => {
  const { kind, text, items } = value;
  if (isError(value)) return errorFacts(errorCodeOf(value));
  if (kind === '+' && text === 'QUEUED') return { deferred: true };
  const number = kind === ':' && disclosure !== 'nothing' ? Number(text) : undefined;
  if (name === 'WAIT' && number !== undefined) return { replicas: number };
  return number === 0 || (text === undefined && !items) ? { refused: true } : {};
};

const listOf = (
  items: readonly RespValue[],
  describe: (item: RespValue, index: number) => string,
): string =>
  `[${[...items.slice(0, MOST_ITEMS).map(describe), ...(items.length > MOST_ITEMS ? ['…'] : [])].join(', ')}]`;

export const describeReply = (value: RespValue, disclosure: Disclosure): string => {
  const { kind, text, items } = value;
  if (items) {
    return disclosure === 'nothing'
      ? 'a list'
      : listOf(items, (item) => describeReply(item, disclosure));
  }
  if (text === undefined) return 'nil';
  if (isError(value)) return disclosure === 'values' ? text : errorCodeOf(value);
  if (NUMBERS.includes(kind)) return disclosure === 'nothing' ? 'a number' : text;
  if (kind === '+' && (disclosure === 'values' || USUAL_STATUS.includes(text))) return text;
  return disclosure === 'values' ? JSON.stringify(shortened(text)) : 'a string';
};

/** The reply to EXEC. `disclosures`: those of the transaction's commands. */
export const describeResults = (value: RespValue, disclosures: readonly Disclosure[]): string =>
  value.items
    ? listOf(value.items, (item, index) => describeReply(item, disclosures[index] ?? 'nothing'))
    : describeReply(value, 'nothing');

/**
 * A message of a channel, the confirmation of a subscription, or an invalidation: its type, and the
 * names that concern the lock.
 */
export const describePush = (value: RespValue, keys: LockKeys): string => {
  const [type = '', first = '', second = ''] = textsOf(value);
  if (!/^[a-z-]{1,24}$/.test(type)) return describeReply(value, 'nothing');
  // With RESP2, an invalidation is a message whose content is a list of keys.
  const invalidated = textsOf(value.items?.at(-1));
  const names = [type === 'pmessage' ? second : first, ...invalidated].filter(
    (name) => name !== '' && keys.concerns(name),
  );
  return [type, ...names.slice(0, MOST_ITEMS).map(shortened)].join(' ');
};
