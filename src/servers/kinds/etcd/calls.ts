/**
 * Interprets the calls of etcd's API for the proxy. For each call that locks use, it says which
 * keys it names, what it may write, and how to summarise its reply. For example, a transaction that
 * creates a lock reads `Txn Put orders`, and its reply `succeeded` or `comparison failed`.
 *
 * A call may come as gRPC or as JSON, so each field is read by both its name and its number in
 * etcd's protobuf definitions, as in `query.integer('lease', 3)`.
 */
import type { Session } from '../../../model/stored/session.ts';
import type { Fields } from './fields.ts';

/** From `key` up to `end`. An empty `end` means only `key`, and `\0` means no limit. */
export interface KeyRange {
  readonly key: string;
  readonly end: string;
}

export const isInRange = ({ key, end }: KeyRange, candidate: string): boolean =>
  end === '' ? candidate === key : candidate >= key && (end === '\0' || candidate < end);

/**
 * A write that a call may make. `isDoneBy` tells from a successful reply whether it was made. It is
 * absent if no reply can confirm that.
 */
export type EtcdWrite = KeyRange & { readonly isDoneBy?: (reply: Fields) => boolean } & (
    | { readonly kind: 'put'; readonly lease?: bigint }
    | { readonly kind: 'delete' }
    /**
     * For `Lock` and `Campaign`: the server creates a key in a queue, and deletes it again if the
     * call fails or is cancelled.
     */
    | { readonly kind: 'enqueue'; readonly lease: bigint }
  );

export interface EtcdCall {
  readonly name: string;
  /** What follows the name in the call's description, such as its key. */
  readonly detail: string;
  /** What follows the name in the call's shape. Only a transaction has it. */
  readonly variant?: string;
  readonly ranges?: readonly KeyRange[];
  readonly writes?: readonly EtcdWrite[];
  /**
   * The lease that it grants, renews, revokes or asks about. In a grant, 0 lets the server choose
   * the id.
   */
  readonly lease?: bigint;
  /** True if the call waits for a change. */
  readonly listens?: true;
  replyText(reply: Fields): string;
  /** The lease that a reply grants or renews. */
  sessionIn?(reply: Fields): Session | undefined;
}

export const inHex = (lease: bigint): string => lease.toString(16);
const counted = (count: number | bigint, noun: string): string =>
  `${count} ${noun}${Number(count) === 1 ? '' : 's'}`;
const ok = (): string => 'OK';
const singleKey = (key: string): KeyRange => ({ key, end: '' });
const rangeIn = (fields: Fields): KeyRange => ({
  key: fields.text('key', 1),
  end: fields.text('range_end', 2),
});
const rangeText = ({ key, end }: KeyRange): string => (end === '' ? key : `${key}…`);
const ttlIn = (reply: Fields): string => `TTL ${reply.integer('TTL', 3)}`;

/** A lease that has expired is renewed with a TTL of 0. */
const sessionIn = (reply: Fields): Session | undefined => {
  const timeout = 1_000 * Number(reply.integer('TTL', 3));
  return timeout > 0 ? { id: inHex(reply.integer('ID', 2)), timeout } : undefined;
};

const range = (query: Fields): EtcdCall => ({
  name: 'Range',
  detail: rangeText(rangeIn(query)),
  ranges: [rangeIn(query)],
  // The reply's `count` ignores the query's filters, so the returned keys are counted instead.
  replyText: (reply) =>
    counted(
      query.integer('count_only', 9) ? reply.integer('count', 4) : reply.messages('kvs', 2).length,
      'key',
    ),
});

const put = (query: Fields): EtcdCall => {
  const key = singleKey(query.text('key', 1));
  const lease = query.integer('lease', 3);
  const write = {
    kind: 'put',
    ...key,
    ...(!query.integer('ignore_lease', 6) && { lease }),
    isDoneBy: () => true,
  } as const;
  return { name: 'Put', detail: key.key, ranges: [key], writes: [write], replyText: ok };
};

const deleteRange = (query: Fields): EtcdCall => ({
  name: 'DeleteRange',
  detail: rangeText(rangeIn(query)),
  ranges: [rangeIn(query)],
  writes: [
    { kind: 'delete', ...rangeIn(query), isDoneBy: (reply) => reply.integer('deleted', 2) > 0n },
  ],
  replyText: (reply) => `${reply.integer('deleted', 2)} deleted`,
});

const hasSucceeded = (reply: Fields): boolean => reply.integer('succeeded', 2) !== 0n;

/**
 * Interprets the operations of one branch of a transaction. `isSuccess` selects the branch that
 * runs if the comparisons hold. An operation's reply is at the same index in the transaction's
 * `responses`, provided that this branch ran.
 */
const branchOf = (operations: readonly Fields[], isSuccess: boolean): EtcdCall[] =>
  operations.flatMap((operation, index) =>
    // An operation has one of four fields, from `request_range` to `request_txn`. They are listed
    // in the order of their protobuf numbers, 1 to 4.
    Object.entries({ range, put, delete_range: deleteRange, txn }).flatMap(
      ([name, interpret], fieldIndex) =>
        operation.messages(`request_${name}`, fieldIndex + 1).map((query): EtcdCall => {
          const call = interpret(query);
          const ownReplies = (reply: Fields): readonly Fields[] =>
            hasSucceeded(reply) === isSuccess
              ? (reply
                  .messages('responses', 3)
                  [index]?.messages(`response_${name}`, fieldIndex + 1) ?? [])
              : [];
          const writes = (call.writes ?? []).map((write) => ({
            ...write,
            isDoneBy: (reply: Fields) =>
              ownReplies(reply).some((ownReply) => write.isDoneBy?.(ownReply)),
          }));
          return {
            ...call,
            writes,
            replyText: (reply) => ownReplies(reply).map(call.replyText).join(),
          };
        }),
    ),
  );

const txn = (query: Fields): EtcdCall => {
  const compared = query
    .messages('compare', 1)
    .map((compare) => ({ key: compare.text('key', 3), end: compare.text('range_end', 64) }));
  const success = branchOf(query.messages('success', 2), true);
  const failure = branchOf(query.messages('failure', 3), false);
  const operations = [...success, ...failure];
  const ranges = [...compared, ...operations.flatMap((call) => call.ranges ?? [])];
  // A transaction is named after its success branch, such as `Put` or `Put+Range`.
  const variant = success.map(({ name }) => name).join('+');
  return {
    name: 'Txn',
    detail: [variant, rangeText(success[0]?.ranges?.[0] ?? ranges[0] ?? singleKey(''))]
      .join(' ')
      .trim(),
    variant,
    ranges,
    writes: operations.flatMap((call) => call.writes ?? []),
    replyText: (reply) => (hasSucceeded(reply) ? 'succeeded' : 'comparison failed'),
  };
};

const leaseCall =
  (name: string, replyText: EtcdCall['replyText']) =>
  (query: Fields): EtcdCall => ({
    name,
    detail: inHex(query.integer('ID', 1)),
    lease: query.integer('ID', 1),
    replyText,
  });

const grant = (query: Fields): EtcdCall => ({
  name: 'LeaseGrant',
  detail: `${query.integer('TTL', 1)} s`,
  lease: query.integer('ID', 2),
  replyText: (reply) => `${inHex(reply.integer('ID', 2))}, ${ttlIn(reply)}`,
  sessionIn,
});

const watchReply = (reply: Fields): string => {
  const events = reply.messages('events', 11).flatMap((event) => event.messages('kv', 2));
  // A deleted key has no version.
  if (events.length > 0) {
    return events.map((kv) => (kv.integer('version', 4) === 0n ? 'deleted' : 'put')).join(', ');
  }
  if (reply.integer('canceled', 4)) return 'cancelled';
  return reply.integer('created', 3) ? 'watching' : 'progress';
};

/** A message on a watch stream creates a watch, cancels one, or asks for progress. */
const watch = (query: Fields): EtcdCall => {
  const [watched] = query.messages('create_request', 1).map(rangeIn);
  if (watched) {
    return {
      name: 'Watch',
      detail: rangeText(watched),
      ranges: [watched],
      listens: true,
      replyText: watchReply,
    };
  }
  return {
    name: query.messages('cancel_request', 2).length > 0 ? 'WatchCancel' : 'WatchProgress',
    detail: '',
    replyText: watchReply,
  };
};

/**
 * Interprets `Lock` or `Campaign`. The server answers when the client's key is first in the queue.
 */
const enqueue =
  (name: string) =>
  (query: Fields): EtcdCall => {
    const queue = query.text('name', 1);
    const lease = query.integer('lease', 2);
    // The key is named after the lease. Without a lease the server grants one, so any key in the
    // queue may be meant. (`0` is the character after `/`.)
    const queueKeys =
      lease === 0n ? { key: `${queue}/`, end: `${queue}0` } : singleKey(`${queue}/${inHex(lease)}`);
    return {
      name,
      detail: queue,
      ranges: [queueKeys],
      writes: [{ kind: 'enqueue', ...queueKeys, lease }],
      listens: true,
      replyText: ok,
    };
  };

const keyCall = (name: string, kind: 'put' | 'delete', key: string): EtcdCall => ({
  name,
  detail: key,
  ranges: [singleKey(key)],
  writes: [{ kind, ...singleKey(key) }],
  replyText: ok,
});
const leaderKeyIn = (query: Fields): string => query.messages('leader', 1)[0]?.text('key', 2) ?? '';

const electionCall = (name: string, query: Fields): EtcdCall => ({
  name,
  detail: query.text('name', 1),
  ranges: [singleKey(query.text('name', 1))],
  replyText: ok,
});

/** The interpreter for each call, by its name in lower case and without the prefix `lease`. */
const CALLS = new Map<string, (query: Fields) => EtcdCall>(
  Object.entries({
    range,
    put,
    deleterange: deleteRange,
    txn,
    watch,
    grant,
    revoke: leaseCall('LeaseRevoke', ok),
    keepalive: (query: Fields) => ({ ...leaseCall('LeaseKeepAlive', ttlIn)(query), sessionIn }),
    timetolive: leaseCall('LeaseTimeToLive', ttlIn),
    lock: enqueue('Lock'),
    unlock: (query: Fields) => keyCall('Unlock', 'delete', query.text('key', 1)),
    campaign: enqueue('Campaign'),
    proclaim: (query: Fields) => keyCall('Proclaim', 'put', leaderKeyIn(query)),
    resign: (query: Fields) => keyCall('Resign', 'delete', leaderKeyIn(query)),
    leader: (query: Fields) => electionCall('Leader', query),
    observe: (query: Fields): EtcdCall => ({
      ...electionCall('Observe', query),
      listens: true,
    }),
  }),
);

/**
 * Interprets a call. `path` is gRPC's, such as `/etcdserverpb.Lease/LeaseGrant`, or the gateway's,
 * such as `/v3/lease/grant`. The fields of a call that is not in `CALLS`, or that belongs to the
 * auth API, are not read, since they may have a password.
 */
export const etcdCallOf = (path: string, query: () => Fields): EtcdCall => {
  const name = /([^/?]*)(?:\?.*)?$/.exec(path)?.[1] ?? '';
  const interpret = /^\/v3\w*\/auth\//.test(path)
    ? undefined
    : CALLS.get(name.toLowerCase().replace(/^lease/, ''));
  // A path of the old v2 API ends in a key, and not in the name of a call.
  return interpret
    ? interpret(query())
    : { name: path.startsWith('/v2/') ? 'v2' : name, detail: '', replyText: ok };
};
