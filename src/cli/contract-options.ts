/** Reads the options that state a lock's contract, such as `--permits 3` for a semaphore. */

import { type ContractFlags, isMutex } from '../model/contract.ts';
import { UsageError } from '../model/errors.ts';
import { parsePeriod } from '../model/period.ts';
import type { Contract } from '../model/stored/contract.ts';

/**
 * The contract that the options state, or undefined for a plain mutex.
 * @throws UsageError for promises that exclude each other
 */
export const contractIn = ({
  permits = 1,
  readWrite,
  reentrant,
  leader,
  oncePer,
}: ContractFlags): Contract | undefined => {
  if (permits < 1) {
    throw new UsageError(`--permits ${permits}: not a number of permits`, {
      hint: 'A mutex has 1, and a semaphore more.',
    });
  }
  const contract: Contract = {
    ...(permits > 1 && { permits }),
    ...(readWrite && { readWrite }),
    ...(oncePer !== undefined && { oncePer: parsePeriod(oncePer) }),
    ...(leader && { leader }),
    ...(reentrant && { reentrant }),
  };
  // A contract makes one promise at most. The exception is a read-write lock that is also
  // reentrant.
  const [first, second] = Object.keys(contract).filter(
    (promise) => !(promise === 'reentrant' && readWrite),
  );
  if (first !== undefined && second !== undefined) {
    throw new UsageError(`${flagOf(first)} and ${flagOf(second)} are different promises`, {
      hint: 'Test one at a time.',
    });
  }
  return isMutex(contract) ? undefined : contract;
};

const flagOf = (promise: string): string =>
  `--${promise.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
