/** The locks with a known bug that several scenarios expose in the same way. */
import { type Scenario, unavailable, violates } from '../src/index.ts';

type BrokenLock = NonNullable<Scenario['broken']>[number];

/** It shows that a scenario can fail at all. */
export const ALWAYS_GRANTED: BrokenLock = {
  lock: 'always-granted',
  expect: violates('mutual-exclusion:split-brain', 'it grants every request'),
};

/** For a story whose holder also outlasts its lease. */
export const ALWAYS_GRANTED_WITH_OVERRUN: BrokenLock = {
  lock: 'always-granted',
  expect: violates(
    'mutual-exclusion:split-brain',
    'it grants every request',
    'mutual-exclusion:overrun',
  ),
};

export const DEAD_OWNER: BrokenLock = {
  lock: 'postgres-owner',
  expect: unavailable('the row names a dead owner until an operator clears it'),
};

export const EARLY_UNLOCK: BrokenLock = {
  lock: 'postgres-row-autocommit',
  expect: violates(
    ['mutual-exclusion', 'ledger'],
    'the row is unlocked before the write',
    'release',
  ),
};

export const ONE_VOTE: BrokenLock = {
  lock: 'redlock-one-vote',
  expect: violates('mutual-exclusion:split-brain', 'one node without the key is enough'),
};

export const BLIND_TAKE_BACK: BrokenLock = {
  lock: 'redlock-blind-take-back',
  expect: violates(
    'mutual-exclusion',
    "undoing a failed attempt deletes the key, even if it is another instance's",
    'release',
  ),
};
