/**
 * The types of the lines of a history. The judge reads nothing else. This is a stored format, and
 * `src/history/FORMAT.md` refers users to these declarations.
 *
 * The writers are the contenders, the conductor, the nemesis and the proxy, whose lines are in
 * conversation.ts. A typical turn of a contender is `invoke` and `ok` of an acquire, `enter`,
 * `exit`, and `invoke` and `ok` of a release.
 */

import type { ApplicationTraits } from './application.ts';
import type { Contract } from './contract.ts';
import type { ConversationLine } from './conversation.ts';
import type { DataLine } from './data.ts';
import type { Delivery, Safeguards } from './delivery.ts';
import type { Expectation, Reference } from './expectation.ts';
import type { FailoverId } from './failovers.ts';
import type { FoundLock } from './found-lock.ts';
import type { HealthLine } from './health-check.ts';
import type { JobTrial } from './job-trials.ts';
import type { Asked } from './question.ts';
import type { LeftLock, LoadLine, RefusalControl } from './recovery.ts';
import type { DependenciesLine } from './recovery-advice.ts';
import type { Witness } from './service.ts';
import type { EphemeralLine } from './session.ts';
import type { CodeLocation } from './stored/code-location.ts';
import type { Millis, Nanos, Origin } from './time.ts';
import type { QuorumRule, TopologyKind } from './topology.ts';
import type { CountLine } from './work-count.ts';

export const HISTORY_VERSION = 2;

/** The fields that every line has. */
export interface Stamp {
  /** `conductor`, `nemesis`, `tap` (the proxy) or a contender's name. */
  readonly writer: string;
  /** 1 for the first process of that name, 2 after it was restarted, … */
  readonly incarnation: number;
  /** 1, 2, 3, … within a writer's incarnation, without a hole. */
  readonly seq: number;
  /** The event's own time, also when the line was written later. */
  readonly at: Nanos;
}

/** The first line of a file. It has all that the judge needs to know about the run. */
export interface Begin {
  readonly type: 'begin';
  readonly version: number;
  readonly scenario: string;
  /** The user has written the scenario, so messages may speak of its steps and their fields. */
  readonly isOwnScenario?: true;
  readonly lock: string;
  /** The arrangement of servers, by its name in scenarios. */
  readonly topology: string;
  /** How many servers must grant a lock there, and which must be up. */
  readonly deciding: QuorumRule;
  /** Where the servers ran: `docker`, `local` or `external`. */
  readonly infra: string;
  readonly seed: string;
  /** The user's question that the story answers, such as what happens if the holder dies. */
  readonly asked?: Asked;
  /** The run plays this kind of failover, and is judged only by whether each instance works again. */
  readonly failover?: FailoverId;
  /** The failover hits only this one of the program's servers. `nodes` has only its nodes. */
  readonly failingServer?: string;
  /** The topology of the server that fails over. Default: `topology`. */
  readonly failingTopology?: TopologyKind;
  /** Each instance must work this soon after the failover. */
  readonly recoverWithin?: Millis;
  readonly keys: readonly string[];
  /** Further keys of a lock with several holders. Their entries count as those of the first key. */
  readonly otherKeys?: readonly string[];
  /** What the lock promises. Absent for a mutex. */
  readonly contract?: Contract;
  /** The lease asked for; absent for a lock without one. */
  readonly ttl?: Millis;
  /**
   * For a lock without a ttl that ends with its owner's session: how long that session lasts
   * without a sign of life.
   */
  readonly session?: Millis;
  /**
   * How long the servers may keep the lock after its `session` has passed, if the preflight read
   * that from them.
   */
  readonly lockDelay?: Millis;
  /**
   * Only the holders' own lines show who has the lock, because no server shows it or its key has
   * several holders. `session` is then the longest time for which the lock outlived a killed or
   * stopped holder in the preflight, and is absent if the lock never ended.
   */
  readonly unseen?: true;
  /** The preflight could read the servers, and did not find the lock there. */
  readonly notFound?: true;
  /** The lock was measured to end with its holder's connection, even before its `session` does. */
  readonly endsWithConnection?: true;
  /** Holders renew the lock or its session by themselves. */
  readonly renewed?: true;
  /**
   * The resource checked fencing tokens, so that a lost update counts even if two holds overlapped.
   */
  readonly fenced?: true;
  /** Set if the protected data is in the lock's own database, and not in the ledger. */
  readonly stores?: StorageMode;
  readonly contenders: readonly string[];
  /**
   * The key stays on the servers when the lock is free, so its presence does not mean that somebody
   * has the lock.
   */
  readonly staysWhenFree?: true;
  /**
   * The contenders are instances of a self-driven program. Its log tells only who held which lock,
   * and not who asked for it.
   */
  readonly work?: true;
  /**
   * What a self-driven program locks on Redis, if its locks have a lease. `key`: each instance
   * chooses its keys. `job`: a queue hands out the jobs.
   */
  readonly lockPer?: 'key' | 'job';
  /**
   * Set if the program is a service. It names the evidence of its holds, such as its log. The times
   * of their lines then decide whether two holds overlap.
   */
  readonly witness?: Witness;
  /**
   * Set if the service is judged by its work alone. The field `session` then has its measured
   * lease.
   * - `leads`: its holder is a leader, and leaves only if it loses its lock.
   * - `unkept`: the test does not prolong any holder's work, as with the command `hunt`.
   */
  readonly application?: Pick<
    ApplicationTraits,
    'interval' | 'backOff' | 'isLeaseSeen' | 'hangsUpAfter'
  > & {
    readonly leads?: true;
    readonly unkept?: true;
  };
  /**
   * Each key of its work is a job. `deadline`: how long a job may wait for its next try. `trial`:
   * the run plays this scenario, and is judged only by what becomes of the jobs.
   */
  readonly jobs?: {
    readonly promise?: Delivery;
    readonly deadline: Millis;
    readonly trial?: JobTrial;
  };
  /**
   * The lock behind an application's holds. The judge then infers its attempts and releases from
   * its queries.
   */
  readonly foundLock?: FoundLock;
  /**
   * The run checks the user's invariants. `trials`: it tests the data, and records no holds.
   * `isApart`: the data has a server of its own. `roles`: the names of the application's roles.
   */
  readonly data?: {
    readonly trials?: true;
    readonly isApart?: true;
    readonly roles?: readonly string[];
  };
  /**
   * No key on the servers is named after the program's holds. Otherwise `observed` lines show the
   * lock of each open hold.
   */
  readonly unwatched?: true;
  /**
   * The history has a `gap` for every pause of a holder, including pauses of its program. Absent if
   * it has only those of contenders.
   */
  readonly allGaps?: true;
  /** There was no fault, and holders were to work for longer than their lease. */
  readonly longWork?: true;
  /**
   * The run waits this much longer when the lock misses a deadline, and a lock that comes in that
   * time is only slow. Absent if the deadlines are final.
   */
  readonly overtime?: Millis;
  /**
   * The lease that was requested from a lock whose key does not expire when the lease ends. The end
   * of the lease may be stored in the key's value instead.
   */
  readonly askedTtl?: Millis;
  /** The servers that hold the lock's keys. */
  readonly nodes: readonly string[];
  readonly expectation: Expectation;
  /** How the run would come out with the built-in lock of the same kind. */
  readonly reference?: Reference;
  readonly thresholds: readonly string[];
  /** What the run must have seen in order to count, beside contention and a grant. */
  readonly coverage: CoverageDemand;
  readonly origin: Origin;
  /** Wall-clock time at the origin, for people. ISO 8601. */
  readonly startedAt: string;
}

/**
 * How the protected data is written if it is in the lock's own database.
 * - `commit`: the lock and the holder's writes are one transaction. Its commit is the release, so
 *   only that confirms the writes, after `exit`.
 * - `compare`: optimistic concurrency without holders. A write is refused if the value has changed
 *   since it was read. An acquire is the whole attempt to store a change, from the read to the
 *   write.
 */
export type StorageMode = 'commit' | 'compare';

export interface CoverageDemand {
  /**
   * True if every fault must come while a lease is running. A list demands that only of the faults
   * of these steps.
   */
  readonly faultsMeetLiveLock: boolean | readonly string[];
}

export type OperationKind = 'acquire' | 'extend' | 'release' | 'read' | 'write';

/** One node's answer inside a lock operation. */
export interface NodeAnswer {
  readonly node: string;
  /**
   * acquire: `granted`, `refused`. release and extend: `1` took effect, `0` did not. Any: `timeout`
   * and `error` (may or may not have been applied), `unsent` (never left the client).
   */
  readonly said: 'granted' | 'refused' | '1' | '0' | 'timeout' | 'error' | 'unsent';
  /** When the answer was seen. */
  readonly at: Nanos;
  readonly detail?: string;
}

/**
 * An operation begins. `op` numbers the operations of one incarnation; its outcome carries the same
 * number. Here and in the outcomes, a field's comment begins with the kinds of operation that have
 * it.
 */
export interface Invoke {
  readonly type: 'invoke';
  readonly op: number;
  /** The kind of operation. The name is Jepsen's. */
  readonly f: OperationKind;
  readonly key: string;
  /** extend and release: the token offered. */
  readonly token?: string;
  /** acquire: the contender is a reader of a read-write lock. */
  readonly shared?: true;
  /** extend: the lock did it by itself, and it was seen on the servers. */
  readonly seen?: true;
  /**
   * extend: the program has reported a renewal. That began at some time after its previous report,
   * and proves no lease.
   */
  readonly reported?: true;
  /** write: the value offered to the ledger. */
  readonly value?: string;
  /** write: the ledger value that this writer had read before. */
  readonly basis?: string;
}

/** An operation succeeded. */
export interface Ok {
  readonly type: 'ok';
  readonly op: number;
  readonly f: OperationKind;
  readonly key: string;
  readonly token?: string;
  /** acquire: start of the winning attempt, before its first query, where the lock tells. */
  readonly start?: Nanos;
  /** acquire and extend: until when the lock itself says the lease is safe to use. */
  readonly until?: Nanos;
  /** acquire: the fencing token, a non-negative integer in decimal. */
  readonly fencing?: string;
  readonly answers?: readonly NodeAnswer[];
  /** read: what the ledger held (`''` when it held nothing). */
  readonly value?: string;
  /** write: the ledger value that this write replaced. */
  readonly replaced?: string;
}

/** An operation certainly had no effect that counts: refused, or fenced off. */
export interface Fail {
  readonly type: 'fail';
  readonly op: number;
  readonly f: OperationKind;
  readonly key: string;
  readonly reason: string;
  readonly answers?: readonly NodeAnswer[];
  /**
   * acquire: it goes on waiting inside the lock, which may have set its key on some nodes already.
   */
  readonly waits?: true;
}

/** An operation's outcome is not known: it may have taken effect. */
export interface Info {
  readonly type: 'info';
  readonly op: number;
  readonly f: OperationKind;
  readonly key: string;
  readonly reason: string;
  /** acquire: when the program asked for the lock. Set if it enters although its lease is over. */
  readonly since?: Nanos;
  /** release: it was cancelled, and the program did not repeat it. */
  readonly cancelled?: true;
  readonly answers?: readonly NodeAnswer[];
}

/** Written after acquire has returned. `op` is the acquire's. */
export interface Enter extends Safeguards {
  readonly type: 'enter';
  readonly op: number;
  readonly key: string;
  /**
   * The holder is a separate program, which may leave while its contender runs. Only `inside`, or
   * an `exit` without `left`, proves that it stayed.
   */
  readonly program?: true;
  /** The holder is a reader. */
  readonly shared?: true;
  /** The line of a self-driven program was read late. It was written between this time and `at`. */
  readonly since?: Nanos;
  /** A self-driven program reports that this key is a semaphore with so many permits. */
  readonly permits?: number;
}

/** Written before release is sent, and after the ledger has answered. `op` is the acquire's. */
export interface Exit {
  readonly type: 'exit';
  readonly op: number;
  readonly key: string;
  /** The program had left by itself, and nobody knows when. */
  readonly left?: true;
  /**
   * The call to the work address took no effect. `failed`: a fault made it fail. `fenced`: its
   * token was too old.
   */
  readonly rejected?: 'failed' | 'fenced';
  /** The call to the work address took effect, and a fault kept its answer from the caller. */
  readonly unanswered?: true;
  /** As in `enter`: the line was read late. */
  readonly since?: Nanos;
  /** It left because its lock said that it was lost. */
  readonly lost?: true;
  /**
   * The latest possible end of its lease, as the servers showed it when the work was over. It is
   * set only if the work was longer than the ttl, and the lock shows its lease (custom locks, and
   * ours on ZooKeeper).
   */
  readonly leaseEnd?: Nanos;
}

/**
 * A program has reported nothing since it entered, so it is still in the critical section. Written
 * when it was stopped, or is about to be killed, together with its contender. For an application,
 * the code that observes its holds writes it. `op` is the acquire's.
 */
export interface Inside {
  readonly type: 'inside';
  readonly op: number;
  readonly key: string;
}

/**
 * The story has chosen this hold of an application for its fault. Its call to the work address is
 * not answered until the story ends.
 */
export interface Kept {
  readonly type: 'kept';
  readonly op: number;
  readonly key: string;
}

/**
 * A service has connected to a sentinel for the first time. The proxy does not see these
 * connections.
 */
interface Discovery {
  readonly type: 'discovery';
}

/** An instance that its scenario starts late begins to connect, or its program is started. */
interface Launch {
  readonly type: 'launch';
}

/** `--load` has submitted this job, and has ended with code 0. */
export interface Submit {
  readonly type: 'submit';
  readonly job: string;
}

/** `--load` has been started for this job, or has ended with another code than 0. */
export interface Offer {
  readonly type: 'offer';
  readonly job: string;
  readonly state: 'begun' | 'failed';
}

/** The command of an application has ended, and its contender starts it again. */
export interface Rerun {
  readonly type: 'rerun';
  /** Its exit code. Absent if it is unknown, as after a signal. */
  readonly code?: number;
}

/**
 * What shows that an application has work left.
 * - `locked`: its instances keep asking for a lock that is taken, although nobody works.
 * - `failing`: its command fails at every start.
 * - `unstarted`: it has done nothing on new servers, where it worked before.
 */
export const SIGNS_OF_WORK = ['locked', 'failing', 'unstarted'] as const;

/** An application has work left and has stopped, without any fault. */
export interface Standstill {
  readonly type: 'standstill';
  readonly from: Nanos;
  readonly sign: (typeof SIGNS_OF_WORK)[number];
  /** The line that its instances printed most often. */
  readonly printed?: { readonly line: string; readonly times: number };
}

/** An instance has printed a line that reads like an error. It is evidence, and decides nothing. */
interface Printed {
  readonly type: 'printed';
  readonly instance: string;
  readonly text: string;
}

/**
 * A program has reported a loss or a renewal after its release had returned, and before its next
 * attempt.
 */
export interface LateReport {
  readonly type: 'late-report';
  readonly key: string;
  readonly said: 'lost' | 'renewed';
}

export type Cancellable = Extract<OperationKind, 'acquire' | 'release'>;

/** Written before a contender, or one of its threads, is asked to cancel its operation. */
export interface Cancel {
  readonly type: 'cancel';
  readonly f: Cancellable;
  readonly key: string;
}

/** A contender came to a closed gate, or went on through it. */
export interface GateLine {
  readonly type: 'gate';
  readonly gate: GateName;
  readonly state: 'waiting' | 'passed';
  /** The program left by itself, or says that it has lost the lock: nobody opened the gate. */
  readonly early?: true;
}

/**
 * `acquire`: before an attempt, holding nothing. `exit`: inside the critical section, before the
 * ledger is written.
 */
export type GateName = 'acquire' | 'exit';

/** The event loop of a contender did not run, or its lock's program did not. */
export interface Gap {
  readonly type: 'gap';
  readonly from: Nanos;
  readonly to: Nanos;
  /**
   * CPU time used during the gap. Close to the gap's length: the loop was blocked. Close to zero:
   * the process was stopped.
   */
  readonly cpu: Nanos;
  /**
   * The program was stopped, or ready to run while others had the processor. Its contender may have
   * run.
   */
  readonly program?: true;
}

/** A contender has made all its connections (`started`), or has shut down in order (`stopped`). */
export interface ContenderLifecycle<T extends 'started' | 'stopped'> {
  readonly type: T;
  readonly pid: number;
}

/** A contender met an error outside any operation, or is about to die of one. */
export interface ContenderError {
  readonly type: 'error';
  readonly message: string;
  /** The user's program has ended by itself. `code` is its exit code, if it has exited. */
  readonly programEnd?: { readonly code?: number };
}

/** Written before a contender is killed on purpose, by the nemesis or by the conductor. */
export interface Kill {
  readonly type: 'kill';
  readonly contender: string;
  /** The incarnation that is killed. */
  readonly of: number;
  readonly reason: string;
}

/** The conductor has seen a contender's process end without `stopped`. */
export interface Death {
  readonly type: 'death';
  readonly contender: string;
  /** The incarnation that died. */
  readonly of: number;
  readonly code: number | null;
  readonly signal: string | null;
}

export type FaultPhase = 'inject' | 'proved' | 'unproved' | 'heal' | 'healed' | 'unhealed';

/**
 * One phase of a fault. `inject` is written before it acts, and `heal` before it is undone. The
 * other phases say whether a check has shown the fault, or its healing, to have taken effect.
 */
export interface FaultLine {
  readonly type: 'fault';
  readonly step: string;
  readonly phase: FaultPhase;
  /** The fault's kind: `cut`, `kill`, … */
  readonly fault: string;
  /** Names of the nodes, links or contenders it acts on. */
  readonly targets: readonly string[];
  /** The nodes whose keys it can affect. The coverage check looks for a running lease on these. */
  readonly nodes: readonly string[];
  /** In words: what was done, or what the proof showed. */
  readonly detail: string;
  /** inject: how long the fault is to last, if the story says so. */
  readonly meantFor?: Millis;
  /** inject of a `cut`: it holds back queries (upstream), replies (downstream) or both. */
  readonly direction?: 'upstream' | 'downstream' | 'both';
}

/**
 * What a `milestone` line can report.
 * - `triggered`, `missed`: the event that a step waited for came, or did not come in time.
 * - `refused`: the lock refused all contenders, and the story goes on.
 * - `promoted`, `demoted`: a node became the primary, or the old primary follows the new one.
 * - `recovered`: the lock was granted again after the faults.
 * - A trial has `entered-phase`, then `left-phase` if it has no fault, and ends as `settled`,
 *   `stuck` or `missed`.
 * - `empty`: the servers run, and hold no data yet. Only for work that is due once per period.
 * - `ready`: the instances of an application have started.
 * - `probing`: a round of an experiment begins, and lasts until the next milestone.
 * - `drained`: the test waits for no more jobs.
 */
export const MILESTONES = [
  'triggered',
  'missed',
  'refused',
  'promoted',
  'demoted',
  'recovered',
  'entered-phase',
  'left-phase',
  'settled',
  'stuck',
  'empty',
  'ready',
  'probing',
  'drained',
] as const;

/** The nemesis waited for something. */
export interface Milestone {
  readonly type: 'milestone';
  readonly step: string;
  readonly what: (typeof MILESTONES)[number];
  readonly node?: string;
  /** For `promoted`: the former primary, if it is known. */
  readonly replaces?: string;
  readonly detail: string;
}

/** The lock has missed a deadline, and the test goes on waiting for it. */
interface OvertimeLine {
  readonly type: 'overtime';
}

/**
 * The steps of the roll call.
 * - `calm`: from now on, these instances show how they usually work.
 * - `aim`: that is over, and the test may hold their commands back until the fault meets them.
 * - `begin`: from now on, these instances must work or exit.
 * - `relapse`: these had seemed to work, but a former primary has rejected a write of theirs, or
 *   their ephemeral key has expired.
 * - `control`: a run without a fault has shown whether a refusal is usual.
 * - `no-replica`: these refuse their work while the new primary has no replica, so the test heals.
 * - `replica`: the test has stopped waiting for that replica.
 * - `unlock`: the wait is over, and these are idle. The test removes the `locks` that keep them out.
 * - `skipped`: the workload cannot be made to work again, for the reason in `why`.
 * - `experiment`: these are still idle. The following lines are evidence for the roll call only.
 * - `alone`: all other instances have been killed.
 * - `overdue`: the wait after a failover is over. These are idle although their servers work, or
 *   have a request that still hangs.
 * - `health`: the test runs the health check of these. That may heal them, so nothing that they do
 *   counts until `end`.
 * - `fresh`: a new process of this instance is started.
 * - `end`: the experiment is over, or is left out.
 * - `cut-short`: the test is ending early. What happens to the instances from now on is its doing.
 */
export const ROLL_CALL_STEPS = [
  'calm',
  'aim',
  'begin',
  'relapse',
  'control',
  'no-replica',
  'replica',
  'unlock',
  'skipped',
  'experiment',
  'alone',
  'overdue',
  'health',
  'fresh',
  'end',
  'cut-short',
] as const;

/**
 * What a roll call watches beyond the first sign of work.
 * - `routine`: it keeps up the load, and waits until each part of the work repeats, and until an
 *   instance writes again on a connection to the former primary.
 * - `outcome`: it plays a control for each new refusal, and waits for work that hangs.
 */
export const ROLL_CALL_ASPECTS = ['routine', 'outcome'] as const;
export type RollCallAspect = (typeof ROLL_CALL_ASPECTS)[number];

export interface RollCallLine {
  readonly type: 'roll-call';
  readonly step: (typeof ROLL_CALL_STEPS)[number];
  readonly instances: readonly string[];
  readonly why?: string;
  /** skipped: the instances work, but without the server that was to fail. */
  readonly isUnused?: true;
  /** begin: the servers work again for the test itself, and the instances must follow. */
  readonly afterFailover?: true;
  /** calm: the longest period of a part of their work that the test will wait for. */
  readonly partPeriod?: Millis;
  /** calm: what the test will not watch, so that the judge must not ask for it. */
  readonly unwatched?: readonly RollCallAspect[];
  readonly control?: RefusalControl;
  readonly locks?: readonly LeftLock[];
}

/** A reading of the lock's key on every node, taken over the test's own connections. */
export interface Observed {
  readonly type: 'observed';
  /** What made the conductor look: `enter c1 4`, `cut proved`, `end`. */
  readonly on: string;
  readonly key: string;
  /** When the first query was sent; `at` is when the last answer came. */
  readonly from: Nanos;
  readonly nodes: Readonly<Record<string, ObservedKey>>;
  /** What dead contenders have left in the lock's queue. Only where a run looks for it. */
  readonly deadInQueue?: readonly QueueEntry[];
}

/** A contender's place in a lock's queue: a key, or a member or field of one. */
export interface QueueEntry {
  readonly contender: string;
  readonly node: string;
  readonly entry: string;
}

/** What PTTL says of a key without expiry. */
export const FOR_EVER = -1;

/**
 * The lock's key on one node, or `null` if the node has no such key.
 * - `pttl`: the time that is left. It is -1 without expiry, and absent if the node cannot tell now.
 * - `lease`: the full length of the lease, if the node tells it.
 * - `content`: all that a key of several parts stores, if `value` has only the parts that name its
 *   holder.
 * - `error`: the node did not answer.
 */
export type ObservedKey =
  | {
      readonly value: string;
      readonly pttl?: Millis;
      readonly lease?: Millis;
      readonly content?: string;
    }
  | { readonly error: string }
  | null;

/**
 * The wall clock of the conductor moved against its monotonic one by more than 50 ms (suspend,
 * step).
 */
export interface ClockMoved {
  readonly type: 'clock';
  readonly by: Millis;
}

/**
 * Last line: how many lines each writer's incarnation wrote, itself included. Keys are
 * `writer#incarnation`.
 */
export interface End {
  readonly type: 'end';
  readonly counts: Readonly<Record<string, number>>;
  /**
   * Set in an excerpt, which is saved from the history of a run that went on. It is kept as the
   * evidence of these steps, and the checks after other steps are not judged.
   */
  readonly about?: readonly string[];
  /**
   * The excerpt lacks this many lines of each writer, which belong to other steps. They are not
   * included in `seq` and `counts`.
   */
  readonly omitted?: Readonly<Record<string, number>>;
  /** An invariant failed in those steps, and no repeat had confirmed that yet. */
  readonly isUnconfirmed?: true;
  /** Where the application sends the marked query of the race in those steps. */
  readonly code?: CodeLocation;
}

/** A line without the fields of `Stamp`. */
export type Body =
  | Begin
  | Invoke
  | Ok
  | Fail
  | Info
  | Enter
  | Exit
  | Inside
  | Kept
  | Rerun
  | Discovery
  | Launch
  | Submit
  | Offer
  | Standstill
  | Printed
  | LateReport
  | Cancel
  | GateLine
  | Gap
  | ContenderLifecycle<'started'>
  | ContenderLifecycle<'stopped'>
  | ContenderError
  | Kill
  | Death
  | FaultLine
  | Milestone
  | OvertimeLine
  | RollCallLine
  | LoadLine
  | HealthLine
  | CountLine
  | DependenciesLine
  | EphemeralLine
  | Observed
  | ClockMoved
  | ConversationLine
  | DataLine
  | End;

export type HistoryEvent = Stamp & Body;

export type EventOf<T extends Body['type']> = Stamp & Extract<Body, { type: T }>;

/** The line that reports the outcome of an operation. */
export type Outcome = EventOf<'ok' | 'fail' | 'info'>;
