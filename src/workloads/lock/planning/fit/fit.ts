/**
 * Decides whether a story can run with a lock, before it is adapted to that lock. It applies the
 * rules of this folder in order, and throws the first objection, such as "needs a queue, and your
 * lock has none". Whether this machine has what the run needs is a separate question, which
 * `prepareRuns` asks.
 */

import { UnfitError } from '../../../../model/objection.ts';
import { hasUnsupportedFault, objectionOfServers } from '../../../../run/planning/abilities.ts';
import { suitableForContract } from './contract.ts';
import { suitableForLock, supportedByAskers } from './lock.ts';
import { needsMetByCustomLock } from './needs.ts';
import type { Candidate, Rule } from './rule.ts';
import {
  possibleInProduction,
  possibleOnUsersServers,
  possibleWithServerCount,
  safeOnExternalServers,
} from './servers.ts';

const RULES = [
  safeOnExternalServers,
  possibleWithServerCount,
  possibleOnUsersServers,
  possibleInProduction,
  suitableForContract,
  needsMetByCustomLock,
  suitableForLock,
  supportedByAskers,
  objectionOfServers,
];

/** The story has a fault that its servers do not support, so no lock can run it. */
export class UnsupportedFaultError extends UnfitError {}

/** @throws UnfitError with the first objection */
export const checkFit = (scenario: string, candidate: Candidate): void =>
  check(RULES, scenario, candidate);

/**
 * Checks only the servers. That is enough for a story that was written for its lock, such as an
 * application's own.
 * @throws UnfitError with the first objection
 */
export const checkServers = (scenario: string, candidate: Candidate): void =>
  check(
    [possibleOnUsersServers, safeOnExternalServers, possibleInProduction, objectionOfServers],
    scenario,
    candidate,
  );

const check = (rules: readonly Rule[], scenario: string, candidate: Candidate): void => {
  for (const rule of rules) {
    const objection = rule(candidate);
    if (!objection) continue;
    const ErrorClass = hasUnsupportedFault(candidate.story, candidate.topology)
      ? UnsupportedFaultError
      : UnfitError;
    throw new ErrorClass(scenario, objection);
  }
};
