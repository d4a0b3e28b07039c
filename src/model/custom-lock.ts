/**
 * Describes a custom lock. Its source says how to start it, and later runs are planned from its
 * traits.
 */

import { relative } from 'node:path';
import { type Application, decodeTakeover, takeoverLimitOf } from './application.ts';
import { hasPhases } from './found-lock.ts';
import { fixedLease, hasLease, type StoredLease } from './lease.ts';
import { list } from './phrases.ts';
import { lockNameOf } from './postgres-lock.ts';
import { type Role, roleOf, wordsOfCommand } from './roles.ts';
import type { ServiceOptions, ServiceTraits } from './service.ts';
import type { CallProfile } from './stored/call-profile.ts';
import type { Contract } from './stored/contract.ts';
import type { FoundLock } from './stored/found-lock.ts';
import type { Millis } from './time.ts';
import { type Endpoint, hasAbility, type NodeRole, type TopologyKind } from './topology.ts';

/**
 * A program in any language, or a module that a contender loads. Only a program that takes no
 * orders from the test has `service`.
 */
export type Source = (
  | {
      readonly kind: 'program';
      /**
       * With `roles`, this is the command of the first role, or only its name if it runs in
       * containers.
       */
      readonly command: readonly string[];
      readonly service?: ServiceOptions;
      /** The application's kinds of process, if it is not started by a single command. */
      readonly roles?: readonly Role[];
    }
  | { readonly kind: 'module'; readonly file: string }
) &
  SourceOptions;

/** The options that a program and a module both have. */
export interface SourceOptions {
  /** A shell command that prepares the servers of `--on` for it. */
  readonly setup?: string;
  /** The limit for any setup of its servers, also one that belongs to `--server` or `--stack`. */
  readonly setupTimeout?: Millis;
  /** The database of `--data`, such as `postgresql`, or the command that starts one. */
  readonly data?: string;
  /** The addresses of databases that it may use, although the test has not started them. */
  readonly allowDatabase?: readonly string[];
  /** The addresses of other servers that it and its commands may use. */
  readonly allowServer?: readonly string[];
  /** The folders in which it and its commands change the real files, and not the copy. */
  readonly allowWrite?: readonly string[];
  /** It may start although the test cannot keep it away from other servers and files. */
  readonly allowUnguarded?: true;
}

/** How long a setup may take. Without `--setup-timeout`, that is ten minutes. */
export const setupLimitOf = (source: Source | undefined): Millis => source?.setupTimeout ?? 600_000;

/** The command, the names of the roles, or the module's path from the working directory. */
export const sourceInWords = (source: Source): string => {
  if (source.kind === 'module') return relative(process.cwd(), source.file);
  return source.roles ? list(source.roles.map(({ name }) => name)) : source.command.join(' ');
};

/** The words that start an instance of a program, such as `c3`. */
export const commandOf = (
  source: Extract<Source, { readonly kind: 'program' }>,
  instance: string,
): readonly string[] => {
  const command = roleOf(source, instance)?.command;
  return command === undefined ? source.command : wordsOfCommand(command);
};

export const serviceOptionsOf = (source: Source): ServiceOptions =>
  (source.kind === 'program' && source.service) || {};

/**
 * The lease that the preflight asks for. It is a whole number of seconds, because some servers
 * count in seconds. It is also an unusual number, so a lock that shows this lease must have taken
 * it from LOCK_TTL_MS.
 */
export const PREFLIGHT_TTL: Millis = 7_000;

/**
 * The shortest lease with which the preflight looks for a renewal. A lock may renew too seldom for
 * a shorter one.
 */
export const RENEWAL_TTL: Millis = 2_000;

/**
 * The traits that the driver learns from the program or module itself, without looking at the
 * servers.
 */
export interface ReportedTraits {
  /** The program's name for its lock: `orders` if it prints `enter orders`. */
  readonly word: string;
  /** It prints `try` before each attempt, and waits until the test answers with a line on stdin. */
  readonly asks: boolean;
  /** It entered the critical section without waiting for that answer. */
  readonly entersUnasked?: true;
  /** A detail that it has reported with its grant and that is invalid, such as `fencing=none`. */
  readonly unreadable?: string;
  /** It extends its lease when the test asks it to. */
  readonly extends: boolean;
  /** What it promises, if it is no mutex. A driver reports only what the lock states by itself. */
  readonly contract?: Contract;
  /** How many threads or tasks share its client or its lock object, if there are several. */
  readonly askers?: number;
  /** It cancels an acquire or a release when the test asks it to. */
  readonly cancels?: true;
}

/**
 * The traits that a preflight has found. In their comments, "it" is the lock. They are stored with
 * each run, and lock-profile.ts draws the conclusions from them.
 */
export interface LockTraits
  extends StoredLease,
    Omit<ReportedTraits, 'asks' | 'entersUnasked' | 'unreadable'> {
  /** Its key on the servers. */
  readonly key: string;
  /** The test can read its servers, and has not found the lock there. */
  readonly unseen?: true;
  /** Further keys of a lock with several holders, such as that of its writer. */
  readonly otherKeys?: readonly string[];
  /** Another contender stayed blocked after its release, so nothing else can be tested. */
  readonly keepsLock?: true;
  /**
   * The end of its lease is stored in the key's value, and the next holder overwrites the key after
   * that time. Any time to live of the key is only there to clean up.
   */
  readonly leaseInValue?: true;
  /**
   * The value of LOCK_TTL_MS while the preflight measured its lease. It is set for an application,
   * on servers of an unknown protocol, and for a lock that computes its lease from `--ttl`.
   */
  readonly askedTtl?: Millis;
  /** The names of the user's servers, where no server shows the lock. */
  readonly serverNames?: readonly string[];
  /**
   * Its servers tell clients which address to use. So all contenders share one link to each server,
   * instead of having their own.
   */
  readonly sharesLinks?: true;
  /** It renews its lease or its session during a hold. */
  readonly renews?: true;
  /** The share of its lease after which it was seen to renew that. */
  readonly renewsAfter?: number;
  /** It was measured to end when its holder's connection closes. It may have a lease too. */
  readonly endsWithConnection?: true;
  /** How long its lock stays blocked after its session has ended. */
  readonly delay?: Millis;
  /** Its key stays on the servers when the lock is free. Only the value changes. */
  readonly staysWhenFree?: true;
  /** Every holder writes the same value, so the value does not identify the holder. */
  readonly sameValue: boolean;
  /** It reports fencing tokens. */
  readonly fenced: boolean;
  /** It gives up after a moment if another contender has the lock. */
  readonly givesUp?: true;
  /** Waiting contenders have entries in a queue on the servers. */
  readonly queues?: true;
  /** It sends WAIT or WAITAOF, so that replicas have its key before it enters. */
  readonly waitsForReplicas?: true;
  /** It sends WAITAOF, so that its key is on a disk before it enters. */
  readonly waitsForDisk?: true;
  /** Its Redis has a `maxmemory-policy` that evicts keys. */
  readonly mayBeEvicted?: true;
  /** How many independent servers it uses, if it uses fewer than it is given. */
  readonly servers?: number;
  /**
   * It uses exactly the key in LOCK_KEY, and no other. So it is safe to run on the user's own
   * servers.
   */
  readonly confined?: true;
  /** How long one job takes. Set only for a self-driven program, such as a job queue. */
  readonly jobDuration?: Millis;
  /**
   * The lock behind the holds of a self-driven program. Absent if the preflight has not found it.
   */
  readonly foundLock?: FoundLock;
  /**
   * Its servers hand out the jobs, so every instance that takes a job has competed for all of them.
   */
  readonly isQueue?: true;
  /** Set for a self-driven program whose log or queries show its holds. */
  readonly service?: ServiceTraits;
  /**
   * What the test has learnt from calling the service. Only if the user's invariants are checked.
   */
  readonly calls?: CallProfile;
}

/**
 * Whether the test can see on the servers who has the lock: it speaks their protocol, and the lock
 * shows there. The latter is assumed during the preflight, when `traits` is still undefined.
 */
export const isLockVisibleOnServers = (on: TopologyKind, traits: LockTraits | undefined): boolean =>
  hasAbility(on, 'protocol') && !traits?.unseen;

/**
 * The value for LOCK_TTL_MS in a run, given the lease that the story wants. A lock with a fixed
 * lease gets the value that it had in the preflight instead, since it may have computed its lease
 * from that.
 */
export const leaseToRequest = (traits: LockTraits, storyLease: Millis): Millis =>
  traits.askedTtl ?? (fixedLease(traits) === undefined ? storyLease : PREFLIGHT_TTL);

/**
 * Whether the lock may have a lease that the server does not enforce. A key that never expires and
 * belongs to no session may have one in its value, even in a form that the preflight cannot read.
 */
export const hasHiddenLease = ({ on, traits }: CustomLock): boolean => {
  if (traits.leaseInValue === true) return true;
  // Without a lease, a Redis key is such a key. So is a `record` on PostgreSQL, which is a row that
  // has no column for the end of a lease.
  const isPlainValue = hasAbility(on, 'redis') || lockNameOf(traits.key)?.form === 'record';
  return isPlainValue && !hasLease(traits) && !traits.renews;
};

/** Summarises the traits of an application. Undefined for any other custom lock. */
export const applicationOf = (traits: LockTraits | undefined): Application | undefined => {
  if (!traits?.service?.application) return undefined;
  const { application, log, callsWork = false } = traits.service;
  // If the lock was not found, assume that it is released after each piece of work.
  const mayReleaseAfterWork = !traits.foundLock || hasPhases(traits.foundLock);
  // The test can prolong work that calls the work address, and a leader stays until it is deposed.
  const canStayInside = callsWork || log?.leader;
  const takeover = decodeTakeover(application);
  return {
    ...application,
    takeover,
    callsWork,
    lease: fixedLease(traits),
    takeoverLimit: Math.max(
      takeoverLimitOf(fixedLease(traits) ?? traits.askedTtl),
      application.jobs?.deadline ?? 0,
    ),
    // Whether the same work passes from one instance to the next. That rules out a job, which is
    // done only once, and a leader, which keeps its lock.
    handsOver:
      application.takesTurns === true &&
      !application.jobs &&
      !traits.contract?.leader &&
      mayReleaseAfterWork,
    renews: traits.renews === true,
    ...(traits.waitsForDisk && { waitsForDisk: true }),
    longestHold: canStayInside ? Number.POSITIVE_INFINITY : (traits.jobDuration ?? 0),
    isQueueWithoutLock:
      application.jobs !== undefined && takeover.kind === 'never' && !traits.foundLock,
    isLeader: log?.leader !== undefined || traits.contract?.leader === true,
    period: traits.contract?.oncePer?.length,
  };
};

export interface CustomLock {
  readonly source: Source;
  readonly on: TopologyKind;
  readonly traits: LockTraits;
}

/** The direct address of a server that keeps keys. It is only used to read them. */
export interface OpenServer {
  readonly name: string;
  readonly role: NodeRole;
  readonly endpoint: Endpoint;
}

/**
 * The `--env` variables whose values may have placeholders, and the files that other variables
 * name.
 */
export interface Templates {
  readonly variables: Readonly<Record<string, string>>;
  readonly files: Readonly<
    Record<
      string,
      {
        readonly name: string;
        readonly text: string;
        readonly mode: number;
        readonly encoding?: 'latin1';
      }
    >
  >;
}

/** What one instance needs to fill in its placeholders, beside the addresses of its servers. */
export interface InstanceAssignment extends Templates {
  /** Its folder and its free ports, by the names of their placeholders. */
  readonly values: Readonly<Record<string, string>>;
  /** Where its filled-in files go. */
  readonly fileFolder: string;
  /**
   * The words that put a command under the guard (native/guard.c). Absent if it cannot run on this machine.
   */
  readonly guard?: readonly [program: string, ...words: string[]];
}

export interface CustomLockAssignment {
  readonly source: Source;
  readonly on: TopologyKind;
  /** The name in LOCK_KEY. */
  readonly lockName: string;
  /** Absent in a preflight. */
  readonly traits?: LockTraits;
  /** The program's whole environment, except for the variables of the contender. */
  readonly environment: Readonly<Record<string, string>>;
  readonly resources: InstanceAssignment;
  /** The file in REDLOCK_CHAOS_EVENTS, in which a self-driven program reports its holds. */
  readonly workLog: string;
  /**
   * The story has only trials. These neither count attempts nor classify overlaps, so a contender
   * may check on its program less often.
   */
  readonly mayBackOff?: boolean;
  /** The test calls the program itself, so the contender only has to keep it running. */
  readonly onlyKeepsRunning?: true;
  /** Its pauses are not measured, since they have no bearing on a race or on a stream of requests. */
  readonly ignoresPauses?: true;
  /** How many servers must have its key. */
  readonly quorum: number;
  readonly servers: readonly OpenServer[];
}
