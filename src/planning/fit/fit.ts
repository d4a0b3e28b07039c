/**
 * Answers whether a scenario can run with a lock, once `chooseStory` has found servers that both support. `planRun` asks it before it adapts the
 * story to the lock. Whether this machine has what the run needs is another question, which `prepareRuns` asks.
 */
import { UsageError } from '../../model/errors.ts';
import { hasUnsupportedFault, supportedByServers } from './abilities.ts';
import { suitableForCustomLock } from './custom-lock.ts';
import { safeOnExternalServers } from './external-servers.ts';
import { suitableForLock } from './lock.ts';
import type { Candidate, Rule } from './objection.ts';
import { possibleWithServerCount } from './server-count.ts';
import { possibleOnUsersServers } from './users-servers.ts';

const RULES: readonly Rule[] = [
  safeOnExternalServers,
  possibleWithServerCount,
  possibleOnUsersServers,
  suitableForCustomLock,
  suitableForLock,
  supportedByServers,
];

/** The story cannot run on its own servers, whatever the lock. */
export class UnsupportedFaultError extends UsageError {}

/** @throws UsageError with the first objection */
export const checkFit = (scenario: string, candidate: Candidate): void => {
  for (const rule of RULES) {
    const objection = rule(candidate);
    if (!objection) continue;
    const Refusal = hasUnsupportedFault(candidate.story, candidate.topology) ? UnsupportedFaultError : UsageError;
    throw new Refusal(`${scenario} ${objection.why}`, objection.hint === undefined ? {} : { hint: objection.hint });
  }
};
