import { expect, it } from 'vitest';
import { breachedRun, FOREIGN_DELETE } from '../breach.fixture.ts';
import { failed, passed } from '../custom-lock.fixture.ts';
import { renderConclusion } from './conclusion.ts';

const compare = (first: string, second: string, width: number): string => {
  const runs = [
    passed('baseline', { lock: first }),
    passed('baseline', { lock: second }),
    passed('late-release', { lock: first }),
    failed('late-release', { ...breachedRun('late-release', FOREIGN_DELETE), lock: second }),
    failed('failover', { lock: second, topology: 'sentinel', mistakes: [] }),
  ];
  const skipped = [{ scenario: 'fenced-holder', lock: first, reason: 'it has no fencing token' }];
  return renderConclusion(
    { runs, skipped },
    {},
    { width, color: false, unicode: true, docs: 'docs' },
  );
};

it('gives each custom lock a column, and names its problems and its gaps', () => {
  expect(compare('a.mjs', 'b.mjs', 90)).toMatchInlineSnapshot(`
    "
     COMPARISON
       scenario       a.mjs    b.mjs
       baseline       SAFE     SAFE
       late-release   SAFE     NOT SAFE
       failover       -        NOT SAFE
       fenced-holder  skipped  -

       Not tested on a.mjs: what happens if the work outlasts the lease, the holder dies, the
       holder is paused, the holder is cut off, a query is slow or lost, a server restarts,
       the servers fail over, a clock jumps or a deploy stops the holder.

       Not tested on b.mjs: what happens if the work outlasts the lease, the holder dies, the
       holder is cut off, a query is slow or lost, a server restarts, a clock jumps or a
       deploy stops the holder.

     ✗ 1  b.mjs: It deletes another holder's key (bug, release:foreign-delete)
          c1 deleted c2's key.
          It shows in late-release.
          c1       GET orders  "c1-7f3a", held back by the test for 3.1 s
          redis-1  orders expires
          c2       SET orders c2-91be NX PX 3000  OK
          c1       DEL orders  1, and the key was c2's
          To fix: Compare and delete in one request: a script, or DELEX … IFEQ.
     ✗ 2  b.mjs: Work can run twice at once if the servers fail over
          c1 and c3 were both inside lock:orders for 1.6 s: both leases were running.
          It shows in failover.
     c1 and c2 are instances of your program.

     2 of 5 runs failed.

    "
  `);
});

it('numbers the locks if their names do not fit', () => {
  const text = compare(
    'candidates/with-a-script/lock.mjs',
    'candidates/with-plain-del/lock.mjs',
    70,
  );
  expect(text).toMatch(/scenario +\(1\) +\(2\)\n/);
  expect(text).toContain('(2) candidates/with-plain-del/lock.mjs\n');
});
