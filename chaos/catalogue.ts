/**
 * The scenarios that come with redlock-chaos, in the order of the list. A file has one scenario, or
 * several variants.
 */
import type { Scenario } from '../src/index.ts';
import aftermath from './aftermath.ts';
import appendOnlyFile from './append-only-file.ts';
import baseline from './baseline.ts';
import clockJump from './clock-jump.ts';
import clockSkew from './clock-skew.ts';
import crashRestart from './crash-restart.ts';
import crashWhileAcquiring from './crash-while-acquiring.ts';
import cutOffHolder from './cut-off-holder.ts';
import deploy from './deploy.ts';
import eventLoopBlock from './event-loop-block.ts';
import eviction from './eviction.ts';
import failover from './failover.ts';
import failoverMinReplicas from './failover-min-replicas.ts';
import failoverRenewing from './failover-renewing.ts';
import failoverWait from './failover-wait.ts';
import fencedHolder from './fenced-holder.ts';
import frozenPrimary from './frozen-primary.ts';
import ghostAcquire from './ghost-acquire.ts';
import idleRestart from './idle-restart.ts';
import ignoreValidity from './ignore-validity.ts';
import impatientWaiter from './impatient-waiter.ts';
import inTurn from './in-turn.ts';
import killHolder from './kill-holder.ts';
import lateAnswers from './late-answers.ts';
import lateExtend from './late-extend.ts';
import lateRelease from './late-release.ts';
import lateTurn from './late-turn.ts';
import latency from './latency.ts';
import longWork from './long-work.ts';
import lostUpdate from './lost-update.ts';
import minorityExtend from './minority-extend.ts';
import nodeCrash from './node-crash.ts';
import partition from './partition.ts';
import pauseHolder from './pause-holder.ts';
import pauseNode from './pause-node.ts';
import plannedFailover from './planned-failover.ts';
import pooledConnections from './pooled-connections.ts';
import primaryIsolated from './primary-isolated.ts';
import random from './random.ts';
import reachableQuorum from './reachable-quorum.ts';
import retryStorm from './retry-storm.ts';
import rollingRestart from './rolling-restart.ts';
import splitBrain from './split-brain.ts';
import splitVote from './split-vote.ts';
import startWhileDown from './start-while-down.ts';
import waiterDies from './waiter-dies.ts';
import workFails from './work-fails.ts';

export const SCENARIOS: readonly Scenario[] = [
  baseline,
  longWork,
  lostUpdate,
  pooledConnections,
  latency,
  nodeCrash,
  crashRestart,
  appendOnlyFile,
  idleRestart,
  rollingRestart,
  minorityExtend,
  failover,
  failoverRenewing,
  failoverWait,
  failoverMinReplicas,
  plannedFailover,
  primaryIsolated,
  splitBrain,
  frozenPrimary,
  inTurn,
  startWhileDown,
  killHolder,
  deploy,
  workFails,
  pauseHolder,
  fencedHolder,
  cutOffHolder,
  lateTurn,
  impatientWaiter,
  waiterDies,
  pauseNode,
  splitVote,
  eviction,
  clockJump,
  clockSkew,
  lateAnswers,
  reachableQuorum,
  crashWhileAcquiring,
  partition,
  ghostAcquire,
  ignoreValidity,
  lateRelease,
  lateExtend,
  aftermath,
  eventLoopBlock,
  retryStorm,
  random,
].flat();
