/** A rule looks at a story and a lock, and may object to running them together. */

import type { Contract } from '../../../../model/contract.ts';
import type { LockDefinition } from '../../../../model/lock.ts';
import type { Objection } from '../../../../model/objection.ts';
import type { Story } from '../../../../model/scenario.ts';
import type { Millis } from '../../../../model/time.ts';
import type { TopologyKind } from '../../../../model/topology.ts';

/** A story and a lock that have these servers in common. Nothing is adapted to the lock yet. */
export interface Candidate {
  readonly story: Story;
  readonly topology: TopologyKind;
  readonly lock: LockDefinition;
  readonly contract?: Contract;
  /** How many servers the user named with `--own-redis`. */
  readonly externalServers?: number | undefined;
  /** How long `--work` has each holder work. */
  readonly holdTime?: Millis | undefined;
  /** The story was adapted to the lock before. */
  readonly isReplay?: boolean;
}

export type Rule = (candidate: Candidate) => Objection | undefined;
