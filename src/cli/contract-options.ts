/**
 * The options that say what a lock promises. `run` and `hunt` have them, and so do the
 * configuration and `testLock`.
 */
import type { Command } from 'commander';
import { type Contract, type ContractFlags, isMutex } from '../model/contract.ts';
import { UsageError } from '../model/errors.ts';
import { parsePeriod } from '../model/period.ts';
import { wholeNumber } from './options.ts';

const period = (text: string): string => {
  parsePeriod(text);
  return text;
};

export const addContractOptions = (command: Command): Command =>
  command
    .optionsGroup('What the lock promises (default: one holder at a time):')
    .option(
      '--permits <n>',
      'a semaphore: so many holders may be inside at once',
      wholeNumber('--permits'),
    )
    .option('--read-write', 'readers may be inside together, and a writer only alone')
    .option('--once-per <period>', 'the work is done once in each period, such as 2s or 1d', period)
    .option('--leader', 'an election: the leader need not release its record')
    .option(
      '--reentrant',
      'each holder takes the lock twice, and keeps it after the inner release',
    );

/**
 * Undefined for a mutex.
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
  // A read-write lock may be reentrant too.
  const [one, other] = Object.keys(contract).filter(
    (promise) => !(promise === 'reentrant' && readWrite),
  );
  if (one !== undefined && other !== undefined) {
    throw new UsageError(`${flagOf(one)} and ${flagOf(other)} are different promises`, {
      hint: 'Test one at a time.',
    });
  }
  return isMutex(contract) ? undefined : contract;
};

const flagOf = (promise: string): string =>
  `--${promise.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
