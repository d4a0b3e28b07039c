/**
 * The form of the rules in this folder. A rule looks at a story and at a lock, and may object to
 * running them together. The scenario is then skipped or refused, with the objection as the reason.
 */

import type { LockDefinition } from '../../../../model/lock.ts';
import type { Objection } from '../../../../model/objection.ts';
import type { Story } from '../../../../model/scenario.ts';
import type { Contract } from '../../../../model/stored/contract.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TopologyKind } from '../../../../model/topology.ts';

/** A story and a lock that have these servers in common. Nothing is adapted to the lock yet. */
export interface Candidate {
  readonly story: Story;
  readonly topology: TopologyKind;
  readonly lock: LockDefinition;
  /** Default: a mutex. */
  readonly contract?: Contract;
  /** How many servers the user named with `--own-redis`. */
  readonly externalServers?: number | undefined;
  /** How long `--work` has each holder work. */
  readonly holdTime?: Millis | undefined;
  readonly wantsEviction?: true | undefined;
  /** The story comes from a stored run, and was adapted to the lock then. */
  readonly isReplay?: boolean;
}

/** Returns undefined if it has no objection. */
export type Rule = (candidate: Candidate) => Objection | undefined;
