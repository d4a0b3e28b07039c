/** Decides which scenarios of a test start before the others, whatever their usual length. */

import { effectsOf, type FaultSpec } from '../../model/fault-kinds.ts';
import { faultsOf, type Story } from '../../model/scenario.ts';

/** A restart of a server ends its connections too. */
const endsConnections = ({ kind }: FaultSpec): boolean => {
  const { closesConnections, losesKeys } = effectsOf(kind);
  return closesConnections === true || losesKeys === true;
};

/**
 * Two kinds of scenario start first:
 * - Scenarios without a fault, such as plain work or work that outlasts the lease. They find most
 *   bugs.
 * - Scenarios that end connections, after which an instance may hang. They usually take seconds,
 *   but proving a hung instance takes up to three minutes, which a late start would add to the
 *   test.
 */
export const startsFirst = (story: Story): boolean => {
  const faults = faultsOf(story);
  return faults.length === 0 || faults.some(endsConnections);
};
