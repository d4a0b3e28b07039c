/**
 * The public API, for writing a lock module, a scenario or a test. Every contender for a user's
 * lock loads this file. So the code that starts servers and processes is only imported when
 * `testLock` or `startServers` needs it.
 */
import type { ConnectOwnLock } from './model/lock-module.ts';
import type { Scenario } from './model/scenario.ts';

export type { Expectation, Violation } from './model/expectation.ts';
export { holds, mayViolate, unavailable, violates } from './model/expectation.ts';
export type { FaultKind } from './model/fault-kinds.ts';
export type {
  Behaviour as Role,
  ContenderSettings as Workload,
  FaultSpec,
  NodeSelector,
  Recovery,
  Scenario,
  Servers,
  Step,
  Story,
  Trigger,
} from './model/scenario.ts';
export { wherever } from './model/scenario.ts';

/** A scenario, checked by the compiler. It is plain data: it can be printed, kept and run again. */
export const defineScenario = (scenario: Scenario): Scenario => scenario;

export type {
  ConnectOwnLock,
  GrantDetails as ToldOfGrant,
  OwnLock,
  OwnLockContext,
} from './model/lock-module.ts';

/**
 * A lock of your own, for `run --lock ./lock.mjs`: a function that connects it. What `acquire`
 * returns goes to `release`.
 */
export const defineLock = <Grant>(connect: ConnectOwnLock<Grant>): ConnectOwnLock<Grant> => connect;

export { InconclusiveError, LockFailedError } from './cli/api/errors.ts';
export {
  type ServerSelector,
  type StartedServers,
  type StartServersOptions,
  startServers,
} from './cli/api/start-servers.ts';
export {
  type LockTest,
  type LockToTest,
  type SurvivesOptions,
  type TestOptions,
  testLock,
} from './cli/api/test-lock.ts';
export type { WrittenRequest as RequestToRace } from './cli/requests/written-requests.ts';
export type { ScenarioName } from './model/name-tree.ts';
export type { Ability, NodeRole, TopologyKind } from './model/topology.ts';
export type { RunResult } from './model/verdict.ts';
export type { Report, Reported } from './report/report.ts';
