/**
 * The interface of a driver. It hides whether the user's lock is a program, which prints what it
 * does (program-driver.ts), or a JavaScript module, whose functions are called (module-driver.ts).
 */

import type { StatedClaim } from '../../model/contract.ts';
import type { ReportedTraits } from '../../model/custom-lock.ts';
import type { HolderStatus, Lock } from '../../model/lock.ts';
import type { Millis } from '../../model/time.ts';

/**
 * The driver has the lock. Every detail is optional. `StatedClaim` adds `permits` for a semaphore,
 * and `shared` for a reader.
 */
export interface DriverGrant extends StatedClaim {
  /** The value that the lock has written on the servers. */
  readonly token?: string;
  /** Its fencing token, as a non-negative integer in decimal. */
  readonly fencing?: string;
  /** For how long the lease is safe to use, as the lock itself computes it. */
  readonly validity?: Millis;
  /** Tells whether the holder has left, or has been told that the lock is lost. */
  readonly holder?: HolderStatus;
}

export interface DriverRefusal {
  /** The reason. */
  readonly refused: string;
}

/** Drives one asker. `cancel` asks it to cancel the operation. */
export interface AskerDriver {
  /** Resolves when it asks for the lock. Rejects when the program has ended. */
  wantsLock(signal: AbortSignal): Promise<void>;
  /** One attempt. It may wait until the lock is free. */
  acquire(cancel?: AbortSignal): Promise<DriverGrant | DriverRefusal>;
  /**
   * Ends the hold, and resolves when the driver reports the lock released. The result is
   * `cancelled` if the release was cancelled, and the lock has not tried it again.
   */
  release(cancel?: AbortSignal): Promise<'released' | 'cancelled'>;
  readonly timeItself?: Lock['timeItself'];
  /** Extends the lease. Absent where the lock does not support it. */
  readonly extend?: () => Promise<void>;
}

export interface LockDriver extends AsyncDisposable {
  /** Askers are numbered from 1. */
  asker(number: number): AskerDriver;
  /** What the lock has shown of its abilities so far. */
  readonly traits: Omit<ReportedTraits, 'extends'>;
}

/** A lock's program has ended by itself. */
export class EndedError extends Error {
  /**
   * The program had asked for the lock and not got it: it was still waiting, or had been refused.
   */
  readonly wasAcquiring: boolean;

  /** Undefined unless the program has exited. */
  readonly code: number | undefined;

  /** The end of the program's output. */
  readonly lastLines: readonly string[];

  constructor(
    message: string,
    wasAcquiring: boolean,
    lastLines: readonly string[] = [],
    code?: number,
  ) {
    super(message);
    this.name = 'EndedError';
    this.lastLines = lastLines;
    this.code = code;
    this.wasAcquiring = wasAcquiring;
  }
}
