/**
 * Describes the queries and replies of one gRPC stream for the history, and pairs them. An HTTP
 * request to etcd's JSON gateway counts as a stream too. Most streams have one query and one reply,
 * but a watch or a lease's keep-alive has many. Each outcome is also passed to `EtcdWrites`, which
 * finds the query behind each change of a key.
 */
import type { Topic } from '../../../model/topic.ts';
import type { SentQuery } from '../../links/proxy/attribution.ts';
import type { LockKeys } from '../../links/proxy/lock-keys.ts';
import { withRefusal, withTraits } from '../../links/proxy/path-traits.ts';
import type { Query, Reply } from '../../links/proxy/protocol.ts';
import { type EtcdCall, etcdCallOf, isInRange } from './calls.ts';
import type { Fields } from './fields.ts';
import { actionOf, isRefusal } from './traits.ts';
import type { CallOutcome, EtcdWrites } from './writes.ts';

/** The names of gRPC's status codes, by number. */
const STATUS_NAMES = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
];

interface Pending {
  readonly call: EtcdCall;
  readonly query: Query;
  /** Tells `EtcdWrites` how the call has ended. */
  readonly settle: (outcome: CallOutcome) => void;
}

const topicOf = ({ name, lease, ranges = [] }: EtcdCall, keys: LockKeys): Topic => {
  if (name === 'LeaseKeepAlive') return 'heartbeat';
  const isAboutLock = ranges.some(
    (range) => keys.concerns(range.key) || keys.exact.some((key) => isInRange(range, key)),
  );
  // A call about a lease names no key, so any lease may be the lock's.
  return isAboutLock || lease !== undefined ? 'lock' : 'other';
};

/**
 * Whether a message is the reply to this call. On a watch's stream, events come between the
 * replies. On any other, the next message is the reply.
 */
const isReplyTo = ({ name }: EtcdCall, reply: () => Fields): boolean => {
  if (name === 'Watch') return reply().integer('created', 3) !== 0n;
  if (name === 'WatchCancel') return reply().integer('canceled', 4) !== 0n;
  return true;
};

export class EtcdStream {
  readonly #path: string;
  readonly #keys: LockKeys;
  readonly #writes: EtcdWrites;
  readonly #pending: Pending[] = [];
  #lastCall: EtcdCall | undefined;

  constructor(path: string, keys: LockKeys, writes: EtcdWrites) {
    this.#path = path;
    this.#keys = keys;
    this.#writes = writes;
  }

  /** `fields` parses the message. It is called only for calls that we interpret. */
  query(fields: () => Fields, sent: SentQuery): Query {
    const call = etcdCallOf(this.#path, fields);
    const { name, detail, variant, listens } = call;
    const topic = topicOf(call, this.#keys);
    // Unrelated calls may have the user's data, so only their name is recorded.
    const text = topic === 'other' ? name : `${name} ${detail}`.trim();
    const shape = topic === 'other' ? name : `${name} ${variant ?? ''}`.trim();
    const keys = [...new Set(call.ranges?.map(({ key }) => key))].filter(
      (key) => topic === 'lock' && this.#keys.concerns(key),
    );
    const query: Query = {
      id: sent.id,
      topic,
      text,
      shape,
      keys,
      ...(topic === 'lock' && listens && { listens }),
    };
    // A query for a watch's progress is not paired with a reply.
    if (name !== 'WatchProgress') {
      this.#pending.push({ call, query, settle: this.#writes.follow(call, sent) });
    }
    this.#lastCall = call;
    return withTraits(query, actionOf(call), this.#keys);
  }

  reply(fields: () => Fields): Reply {
    const index = this.#pending.findIndex(({ call }) => isReplyTo(call, fields));
    const [pending] = index < 0 ? [] : this.#pending.splice(index, 1);
    // A message that answers no query, such as an event of a watch.
    if (!pending) {
      return {
        text: this.#lastCall?.name.startsWith('Watch')
          ? this.#lastCall.replyText(fields())
          : 'message',
      };
    }
    const { call, query, settle } = pending;
    // `EtcdWrites` tracks nothing for such a call, so its reply is neither parsed nor passed on.
    const namesNoKeyOrLease = call.ranges === undefined && call.lease === undefined;
    if (namesNoKeyOrLease) {
      return { request: query.id, text: 'OK' };
    }
    const reply = fields();
    settle(reply);
    const text = query.topic === 'other' ? 'OK' : call.replyText(reply);
    const session = call.sessionIn?.(reply);
    const described = { request: query.id, text, ...(session && { session }) };
    return withRefusal(described, isRefusal(call, reply), this.#keys);
  }

  /**
   * Ends the stream with the server's error. The error's message may quote a query, so only etcd's
   * fixed messages are kept.
   */
  failure(code: number, message: string): Reply {
    const [first] = this.#pending;
    this.#endPendingCalls(code);
    const text =
      /^etcdserver: ([\w ,-]+)$/.exec(message)?.[1] ?? STATUS_NAMES[code] ?? `status ${code}`;
    return { ...(first && { request: first.query.id }), text, error: true };
  }

  /** Ends the stream without replies, because it was reset or its connection was closed. */
  abandon(): void {
    this.#endPendingCalls('abandoned');
  }

  #endPendingCalls(outcome: CallOutcome): void {
    for (const { settle } of this.#pending.splice(0)) settle(outcome);
  }
}
