/**
 * The calls of etcd's API that locks use: what each request is about, what it may write, and how
 * its reply reads.
 */
import type { Fields } from './fields.ts';

/** From `key` up to `end`. An empty `end` means only `key`, and `\0` means no limit. */
export interface KeyRange {
  readonly key: string;
  readonly end: string;
}

export const isInRange = ({ key, end }: KeyRange, other: string): boolean =>
  end === '' ? other === key : other >= key && (end === '\0' || other < end);

/** `isDoneBy` says whether a successful reply confirms the write. It is absent if no reply can. */
export type EtcdWrite = KeyRange & { readonly isDoneBy?: (reply: Fields) => boolean } & (
    | { readonly kind: 'put'; readonly lease?: bigint }
    | { readonly kind: 'delete' }
    /**
     * The server queues a key for a lease, and deletes it again if the call fails or is cancelled.
     */
    | { readonly kind: 'enqueue'; readonly lease: bigint }
  );

export interface EtcdCall {
  readonly name: string;
  /** The words after its name. */
  readonly detail: string;
  /** What distinguishes it from other calls of that name, whatever its keys. */
  readonly variant?: string;
  readonly ranges?: readonly KeyRange[];
  readonly writes?: readonly EtcdWrite[];
  /** The lease that it grants, renews, revokes or asks about. 0 lets the server choose. */
  readonly lease?: bigint;
  readonly listens?: true;
  replyText(reply: Fields): string;
}

export const inHex = (lease: bigint): string => lease.toString(16);
const counted = (count: number | bigint, noun: string): string =>
  `${count} ${noun}${Number(count) === 1 ? '' : 's'}`;
const ok = (): string => 'OK';
const single = (key: string): KeyRange => ({ key, end: '' });
const rangeIn = (fields: Fields): KeyRange => ({
  key: fields.text('key', 1),
  end: fields.text('range_end', 2),
});
const rangeText = ({ key, end }: KeyRange): string => (end === '' ? key : `${key}…`);
const ttlIn = (reply: Fields): string => `TTL ${reply.integer('TTL', 3)}`;

const range = (request: Fields): EtcdCall => ({
  name: 'Range',
  detail: rangeText(rangeIn(request)),
  ranges: [rangeIn(request)],
  // `count` ignores the request's filters.
  replyText: (reply) =>
    counted(
      request.integer('count_only', 9)
        ? reply.integer('count', 4)
        : reply.messages('kvs', 2).length,
      'key',
    ),
});

const put = (request: Fields): EtcdCall => {
  const key = single(request.text('key', 1));
  const lease = request.integer('lease', 3);
  const write = {
    kind: 'put',
    ...key,
    ...(!request.integer('ignore_lease', 6) && { lease }),
    isDoneBy: () => true,
  } as const;
  return { name: 'Put', detail: key.key, ranges: [key], writes: [write], replyText: ok };
};

const deleteRange = (request: Fields): EtcdCall => ({
  name: 'DeleteRange',
  detail: rangeText(rangeIn(request)),
  ranges: [rangeIn(request)],
  writes: [
    { kind: 'delete', ...rangeIn(request), isDoneBy: (reply) => reply.integer('deleted', 2) > 0n },
  ],
  replyText: (reply) => `${reply.integer('deleted', 2)} deleted`,
});

const hasSucceeded = (reply: Fields): boolean => reply.integer('succeeded', 2) !== 0n;

/**
 * The operations of one branch of a transaction. Their writes and their replies are read from the
 * transaction's reply.
 */
const branchOf = (operations: readonly Fields[], isSuccess: boolean): EtcdCall[] =>
  operations.flatMap((operation, index) =>
    Object.entries({ range, put, delete_range: deleteRange, txn }).flatMap(
      ([name, read], position) =>
        operation.messages(`request_${name}`, position + 1).map((request): EtcdCall => {
          const call = read(request);
          const own = (reply: Fields): readonly Fields[] =>
            hasSucceeded(reply) === isSuccess
              ? (reply
                  .messages('responses', 3)
                  [index]?.messages(`response_${name}`, position + 1) ?? [])
              : [];
          const writes = (call.writes ?? []).map((write) => ({
            ...write,
            isDoneBy: (reply: Fields) => own(reply).some((one) => write.isDoneBy?.(one)),
          }));
          return { ...call, writes, replyText: (reply) => own(reply).map(call.replyText).join() };
        }),
    ),
  );

const txn = (request: Fields): EtcdCall => {
  const compared = request
    .messages('compare', 1)
    .map((compare) => ({ key: compare.text('key', 3), end: compare.text('range_end', 64) }));
  const success = branchOf(request.messages('success', 2), true);
  const failure = branchOf(request.messages('failure', 3), false);
  const all = [...success, ...failure];
  const ranges = [...compared, ...all.flatMap((call) => call.ranges ?? [])];
  const variant = success.map(({ name }) => name).join('+');
  return {
    name: 'Txn',
    detail: [variant, rangeText(success[0]?.ranges?.[0] ?? ranges[0] ?? single(''))]
      .join(' ')
      .trim(),
    variant,
    ranges,
    writes: all.flatMap((call) => call.writes ?? []),
    replyText: (reply) => (hasSucceeded(reply) ? 'succeeded' : 'comparison failed'),
  };
};

const onLease =
  (name: string, replyText: EtcdCall['replyText']) =>
  (request: Fields): EtcdCall => ({
    name,
    detail: inHex(request.integer('ID', 1)),
    lease: request.integer('ID', 1),
    replyText,
  });

const grant = (request: Fields): EtcdCall => ({
  name: 'LeaseGrant',
  detail: `${request.integer('TTL', 1)} s`,
  lease: request.integer('ID', 2),
  replyText: (reply) => `${inHex(reply.integer('ID', 2))}, ${ttlIn(reply)}`,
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

const watch = (request: Fields): EtcdCall => {
  const [watched] = request.messages('create_request', 1).map(rangeIn);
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
    name: request.messages('cancel_request', 2).length > 0 ? 'WatchCancel' : 'WatchProgress',
    detail: '',
    replyText: watchReply,
  };
};

/** The server answers when the key is first in its queue. */
const enqueue =
  (name: string) =>
  (request: Fields): EtcdCall => {
    const queue = request.text('name', 1);
    const lease = request.integer('lease', 2);
    // Without a lease, the server grants one.
    const place =
      lease === 0n ? { key: `${queue}/`, end: `${queue}0` } : single(`${queue}/${inHex(lease)}`);
    return {
      name,
      detail: queue,
      ranges: [place],
      writes: [{ kind: 'enqueue', ...place, lease }],
      listens: true,
      replyText: ok,
    };
  };

const onKey = (name: string, kind: 'put' | 'delete', key: string): EtcdCall => ({
  name,
  detail: key,
  ranges: [single(key)],
  writes: [{ kind, ...single(key) }],
  replyText: ok,
});
const leaderKeyIn = (request: Fields): string =>
  request.messages('leader', 1)[0]?.text('key', 2) ?? '';

const onElection = (name: string, request: Fields): EtcdCall => ({
  name,
  detail: request.text('name', 1),
  ranges: [single(request.text('name', 1))],
  replyText: ok,
});

const CALLS = new Map<string, (request: Fields) => EtcdCall>(
  Object.entries({
    range,
    put,
    deleterange: deleteRange,
    txn,
    watch,
    grant,
    revoke: onLease('LeaseRevoke', ok),
    keepalive: onLease('LeaseKeepAlive', ttlIn),
    timetolive: onLease('LeaseTimeToLive', ttlIn),
    lock: enqueue('Lock'),
    unlock: (request: Fields) => onKey('Unlock', 'delete', request.text('key', 1)),
    campaign: enqueue('Campaign'),
    proclaim: (request: Fields) => onKey('Proclaim', 'put', leaderKeyIn(request)),
    resign: (request: Fields) => onKey('Resign', 'delete', leaderKeyIn(request)),
    leader: (request: Fields) => onElection('Leader', request),
    observe: (request: Fields): EtcdCall => ({ ...onElection('Observe', request), listens: true }),
  }),
);

/**
 * `path` is gRPC's, such as `/etcdserverpb.Lease/LeaseGrant`, or the gateway's, such as
 * `/v3/lease/grant`. The request of any other call is not read, since it may have a password.
 */
export const etcdCallOf = (path: string, request: () => Fields): EtcdCall => {
  const name = /([^/?]*)(?:\?.*)?$/.exec(path)?.[1] ?? '';
  const read = /^\/v3\w*\/auth\//.test(path)
    ? undefined
    : CALLS.get(name.toLowerCase().replace(/^lease/, ''));
  return read
    ? read(request())
    : { name: path.startsWith('/v2/') ? 'v2' : name, detail: '', replyText: ok };
};
