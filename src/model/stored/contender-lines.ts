/**
 * The lines that tell what a contender does. A typical turn is `invoke` and `ok` of an acquire,
 * `enter`, `exit`, and `invoke` and `ok` of a release.
 */

import { z } from 'zod';
import { count, flag, nanos, type Stored, unchecked } from './stored.ts';

const fencingToken = z.string().regex(/^\d+$/);

export type OperationKind = Stored<typeof operationKind>;
const operationKind = z.enum(['acquire', 'extend', 'release', 'read', 'write']);

/** The fields that an operation and its outcome share. */
const operation = z.object({
  op: count,
  /** The kind of operation. The name is Jepsen's. */
  f: operationKind,
  key: z.string(),
});

/** One node's answer inside a lock operation. */
export interface NodeAnswer extends Stored<typeof nodeAnswer> {}
const nodeAnswer = z.object({
  node: z.string(),
  /**
   * acquire: `granted`, `refused`. release and extend: `1` took effect, `0` did not. Any: `timeout`
   * and `error` (may or may not have been applied), `unsent` (never left the client).
   */
  said: z.enum(['granted', 'refused', '1', '0', 'timeout', 'error', 'unsent']),
  /** When the answer was seen. */
  at: nanos,
  detail: unchecked<string>().exactOptional(),
});

/**
 * An operation begins. `op` numbers the operations of one incarnation; its outcome carries the same
 * number. Here and in the outcomes, a field's comment begins with the kinds of operation that have
 * it.
 */
const invoke = operation.extend({
  type: z.literal('invoke'),
  /** extend and release: the token offered. */
  token: z.string().exactOptional(),
  /** acquire: the contender is a reader of a read-write lock. */
  shared: flag,
  /** extend: the lock did it by itself, and it was seen on the servers. */
  seen: flag,
  /**
   * extend: the program has reported a renewal. That began at some time after its previous report,
   * and proves no lease.
   */
  reported: flag,
  /** write: the value offered to the ledger. */
  value: z.string().exactOptional(),
  /** write: the ledger value that this writer had read before. */
  basis: z.string().exactOptional(),
});

/** An operation succeeded. */
const ok = operation.extend({
  type: z.literal('ok'),
  token: z.string().exactOptional(),
  /** acquire: start of the winning attempt, before its first query, where the lock tells. */
  start: nanos.exactOptional(),
  /** acquire and extend: until when the lock itself says the lease is safe to use. */
  until: nanos.exactOptional(),
  /** acquire: the fencing token, a non-negative integer in decimal. */
  fencing: fencingToken.exactOptional(),
  answers: z.array(nodeAnswer).exactOptional(),
  /** read: what the ledger held (`''` when it held nothing). */
  value: z.string().exactOptional(),
  /** write: the ledger value that this write replaced. */
  replaced: z.string().exactOptional(),
});

/** An operation certainly had no effect that counts: refused, or fenced off. */
const fail = operation.extend({
  type: z.literal('fail'),
  reason: z.string(),
  answers: z.array(nodeAnswer).exactOptional(),
  /**
   * acquire: it goes on waiting inside the lock, which may have set its key on some nodes already.
   */
  waits: flag,
});

/** An operation's outcome is not known: it may have taken effect. */
const info = operation.extend({
  type: z.literal('info'),
  reason: z.string(),
  /** acquire: when the program asked for the lock. Set if it enters although its lease is over. */
  since: nanos.exactOptional(),
  /** release: it was cancelled, and the program did not repeat it. */
  cancelled: flag,
  answers: z.array(nodeAnswer).exactOptional(),
});

/** The headers of a call that can make an overlap or a repeat harmless. */
export interface Safeguards extends Stored<typeof safeguards> {}
const safeguards = z.object({
  /** A digest of its `Idempotency-Key`. */
  idempotency: z.string().exactOptional(),
  /** Its `Fencing-Token`, a non-negative integer in decimal. */
  fencing: fencingToken.exactOptional(),
});

/** Written after acquire has returned. `op` is the acquire's. */
const enter = safeguards.extend({
  type: z.literal('enter'),
  op: count,
  key: z.string(),
  /**
   * The holder is a separate program, which may leave while its contender runs. Only `inside`, or
   * an `exit` without `left`, proves that it stayed.
   */
  program: flag,
  /** The holder is a reader. */
  shared: flag,
  /** The line of a self-driven program was read late. It was written between this time and `at`. */
  since: nanos.exactOptional(),
  /** A self-driven program reports that this key is a semaphore with so many permits. */
  permits: count.exactOptional(),
});

/** Written before release is sent, and after the ledger has answered. `op` is the acquire's. */
export interface Exit extends Stored<typeof exit> {}
const exit = z.object({
  type: z.literal('exit'),
  op: count,
  key: z.string(),
  /** The program had left the critical section by itself, at an unrecorded time. */
  left: flag,
  /**
   * The call to the work address took no effect. `failed`: a fault made it fail. `fenced`: its
   * token was too old.
   */
  rejected: z.enum(['failed', 'fenced']).exactOptional(),
  /** The call to the work address took effect, and a fault kept its answer from the caller. */
  unanswered: flag,
  /** As in `enter`: the line was read late. */
  since: nanos.exactOptional(),
  /** It left because its lock said that it was lost. */
  lost: flag,
  /**
   * The latest possible end of its lease, as the servers showed it when the work was over. It is
   * set only if the work was longer than the ttl, and the lock shows its lease (custom locks, and
   * ours on ZooKeeper).
   */
  leaseEnd: nanos.exactOptional(),
});

/**
 * A program has reported nothing since it entered, so it is still in the critical section. Written
 * when it was stopped, or is about to be killed, together with its contender. For an application,
 * the code that observes its holds writes it. `op` is the acquire's.
 */
const inside = z.object({ type: z.literal('inside'), op: count, key: z.string() });

/**
 * The story has chosen this hold of an application for its fault. Its call to the work address is
 * not answered until the story ends.
 */
const kept = z.object({ type: z.literal('kept'), op: count, key: z.string() });

/**
 * A service has connected to a sentinel for the first time. The proxy does not see these
 * connections.
 */
const discovery = z.object({ type: z.literal('discovery') });

/** An instance that its scenario starts late begins to connect, or its program is started. */
const launch = z.object({ type: z.literal('launch') });

/** The command of an application has ended, and its contender starts it again. */
const rerun = z.object({
  type: z.literal('rerun'),
  /** Its exit code. Absent if it is unknown, as after a signal. */
  code: count.exactOptional(),
});

/**
 * A program has reported a loss or a renewal after its release had returned, and before its next
 * attempt.
 */
const lateReport = z.object({
  type: z.literal('late-report'),
  key: z.string(),
  said: z.enum(['lost', 'renewed']),
});

export type Cancellable = Extract<OperationKind, 'acquire' | 'release'>;

/** Written before a contender, or one of its threads, is asked to cancel its operation. */
const cancel = z.object({
  type: z.literal('cancel'),
  f: operationKind.extract(['acquire', 'release']),
  key: z.string(),
});

/**
 * `acquire`: before an attempt, holding nothing. `exit`: inside the critical section, before the
 * ledger is written.
 */
export type GateName = Stored<typeof gateName>;
const gateName = z.enum(['acquire', 'exit']);

/** A contender came to a closed gate, or went on through it. */
export interface GateLine extends Stored<typeof gateLine> {}
const gateLine = z.object({
  type: z.literal('gate'),
  gate: gateName,
  state: z.enum(['waiting', 'passed']),
  /** The program left by itself, or says that it has lost the lock: nobody opened the gate. */
  early: flag,
});

/** The event loop of a contender did not run, or its lock's program did not. */
export interface Gap extends Stored<typeof gap> {}
const gap = z.object({
  type: z.literal('gap'),
  from: nanos,
  to: nanos,
  /**
   * CPU time used during the gap. Close to the gap's length: the loop was blocked. Close to zero:
   * the process was stopped.
   */
  cpu: nanos,
  /**
   * The program was stopped, or ready to run while others had the processor. Its contender may have
   * run.
   */
  program: flag,
});

/** A contender has made all its connections. */
const started = z.object({ type: z.literal('started'), pid: count });

/** A contender has shut down in order. */
const stopped = z.object({ type: z.literal('stopped'), pid: count });

/** A contender met an error outside any operation, or is about to die of one. */
const contenderError = z.object({
  type: z.literal('error'),
  message: z.string(),
  /** The user's program has ended by itself. `code` is its exit code, if it has exited. */
  programEnd: z.object({ code: count.exactOptional() }).exactOptional(),
});

export type ContenderLine = Stored<(typeof contenderLines)[number]>;
export const contenderLines = [
  invoke,
  ok,
  fail,
  info,
  enter,
  exit,
  inside,
  kept,
  discovery,
  launch,
  rerun,
  lateReport,
  cancel,
  gateLine,
  gap,
  started,
  stopped,
  contenderError,
];
