/** The parts of a `RunState` that the lines fill directly. Its other parts are derived from these. */

import type { Contract } from '../model/stored/contract.ts';
import type { Entries } from './entries.ts';
import type { FaultSpans } from './fault-spans.ts';
import type { Grants } from './grants.ts';
import type { Holds } from './holds.ts';
import type { RunDescription } from './run-description.ts';
import type { ServerState } from './server-state.ts';
import type { Traffic } from './traffic.ts';
import type { Turns } from './turns.ts';

export interface Timeline extends RunDescription {
  readonly contract: Contract;
  readonly turns: Turns;
  readonly grants: Grants;
  readonly holds: Holds;
  readonly entries: Entries;
  readonly traffic: Traffic;
  readonly faults: FaultSpans;
  readonly servers: ServerState;
}
