/**
 * Several contenders change one row of a database. Unless the transaction locks the row, updates
 * are lost.
 */
import { defineScenario, holds, violates } from '../src/index.ts';
import { EARLY_UNLOCK } from './broken-locks.ts';
import { withoutFault } from './story-parts.ts';

export default defineScenario({
  name: 'lost-update',
  sentence: 'Four instances read, change and write back one row of a database.',
  story:
    'There is no fault, and every update must build on the previous one. ' +
    'A transaction that locks the row it changes needs no other lock. ' +
    'Outside a transaction, the same SELECT … FOR UPDATE blocks nothing. ' +
    'A version column can replace the lock, if the update checks it.',
  sources: ['https://www.postgresql.org/docs/current/explicit-locking.html#LOCKING-ROWS'],
  locks: ['postgres-row', 'postgres-version'],
  stories: {
    'postgresql-single': withoutFault('the row stays locked from the read until the commit'),
  },
  expect: {
    'postgres-version': holds('an update is rejected if the row has changed since it was read'),
  },
  broken: [
    EARLY_UNLOCK,
    {
      lock: 'postgres-version-unchecked',
      expect: violates('ledger', 'the last write wins, whichever version it has read'),
    },
  ],
});
